import type { Clock } from '@samsa/base'
import type { Simulation } from '@samsa/testkit'
import { turn } from '@samsa/testkit/by-hand'

/**
 * Connects the operator to a deterministic simulation: it runs between simulated events, on the simulated clock. It
 * cannot run inside the simulation, because generating cryptographic keys needs real randomness. Runs stay
 * deterministic, because the keys' bytes affect no decision.
 */
export class SimulationBridge {
  readonly clock: Clock
  readonly #simulation: Simulation
  readonly #due: (() => void)[] = []

  constructor(simulation: Simulation, inner: Clock) {
    this.#simulation = simulation
    this.clock = {
      wallMs: () => inner.wallMs(),
      monotonicMs: () => inner.monotonicMs(),
      endOfTurn: (callback) => void this.#due.push(callback),
      afterIo: (callback) => void this.#due.push(callback),
      setTimer: (delayMs, callback) => {
        let isCancelled = false
        inner.setTimer(delayMs, () => this.#due.push(() => isCancelled || callback()))
        return { cancel: () => void (isCancelled = true) }
      },
    }
  }

  /** Wraps a promise from inside the simulation in one that settles outside it. */
  out<Value>(work: Promise<Value>): Promise<Value> {
    return new Promise((resolve) => {
      void Promise.allSettled([work]).then(() => this.#due.push(() => resolve(work)))
    })
  }

  /** Wraps a client that runs inside the simulation so that the promises it returns settle outside the simulation. */
  client<Client extends object>(client: Client): Client {
    return new Proxy(client, {
      get:
        (target, method) =>
        (...args: unknown[]) => {
          const member = Reflect.get(target, method) as (...args: unknown[]) => unknown
          const result = member.apply(target, args)
          return result instanceof Promise ? this.out(result) : result
        },
    })
  }

  /** Runs the simulation until the given work settles or the simulated time limit is reached. */
  async complete(work: Promise<void>, withinMs: number): Promise<void> {
    const run = { isOver: false }
    void Promise.allSettled([work]).then(() => (run.isOver = true))
    for (await turn(); !run.isOver; await turn()) {
      const until = (): boolean => this.#due.length > 0
      const { reason } = await this.#simulation.run({ until, untilMs: withinMs })
      if (reason !== 'until') throw this.#simulation.error(`the work did not complete (${reason})`)
      for (const callback of this.#due.splice(0)) callback()
    }
    return work
  }
}
