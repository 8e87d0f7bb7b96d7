import { assert } from '@samsa/base'

import { type EventOwner, EventQueue, Phase, type SimEvent } from './event-queue.ts'
import { catchRejections, guardGlobals, runTurns } from './node-globals.ts'
import { Prng } from './prng.ts'
import { SimHost } from './sim-host.ts'
import { SimNetwork } from './sim-network.ts'
import type { SimWorld } from './sim-world.ts'
import { defaultSettings, type SimulationSettings } from './simulation-options.ts'
import { Trace } from './trace.ts'

export interface SimulationOptions {
  /** 32-bit seed that determines every random decision of the simulation. */
  readonly seed: number
  readonly settings?: Partial<SimulationSettings>
  /** Whether to keep the simulation's full event trace. Otherwise only its hash is kept. */
  readonly keepsTrace?: boolean
}

export interface RunLimits {
  /** A stop condition that is checked after every event; the run ends when it returns true. */
  readonly until?: () => boolean
  /** Virtual time to end at, in ms since the simulation began. */
  readonly untilMs?: number
  /** Ends the run after this many events, which limits how much real time it takes. Default 10 million. */
  readonly eventsMax?: number
}

export interface RunEnd {
  /** Why the simulation run ended; `idle` means that no events are left. */
  readonly reason: 'until' | 'time' | 'events' | 'idle'
  readonly events: number
  readonly nowMs: number
}

const EVENTS_MAX = 10_000_000

/** A simulation failed. The message includes the seed that reproduces the failure. */
export class SimulationError extends Error {
  override readonly name = 'SimulationError'
}

/**
 * A deterministic simulation of several hosts in virtual time, in one process. Events are ordered by time, and each
 * one runs with all its microtasks before the next. Time advances only between events, and by one microsecond per
 * clock read, so that busy-wait loops terminate.
 *
 * While events run, code that bypasses the injected I/O interfaces (with `Date.now`, `setTimeout`, `fs`, …) fails
 * the run.
 */
export class Simulation implements SimWorld {
  readonly seed: number
  readonly settings: SimulationSettings
  readonly trace: Trace
  readonly network: SimNetwork
  readonly #queue: EventQueue
  readonly #hosts = new Map<string, SimHost>()
  #nowUs = 0
  #nextSeq = 0
  #failure: { readonly error: unknown } | undefined = undefined
  #isRunning = false

  constructor(options: SimulationOptions) {
    this.seed = options.seed >>> 0
    this.settings = { ...defaultSettings, ...options.settings }
    this.trace = new Trace(options.keepsTrace ?? false)
    this.#queue = new EventQueue()
    this.network = new SimNetwork(this, () => this.hosts)
  }

  /** Virtual time since the simulation began. */
  get nowMs(): number {
    return this.#nowUs / 1000
  }

  get nowUs(): number {
    return this.#nowUs
  }

  /** Returns the host with this name, creating it on first use. */
  host(name: string): SimHost {
    const known = this.#hosts.get(name)
    if (known !== undefined) return known
    const host = new SimHost(this, this.network, name, this.#hosts.size)
    this.#hosts.set(name, host)
    return host
  }

  get hosts(): readonly SimHost[] {
    return [...this.#hosts.values()]
  }

  /** Returns an independent random number stream with the given name. */
  random(name: string): Prng {
    return Prng.of(this.seed, name)
  }

  /** Advances virtual time within the current event, for example by a microsecond per clock read. */
  spendUs(us: number): void {
    this.#nowUs += us
  }

  /**
   * Schedules a callback after a delay in virtual time. It never runs synchronously, and is dropped if the
   * simulated process that owns it dies.
   */
  schedule(
    delayUs: number,
    phase: Phase,
    owner: EventOwner | undefined,
    run: () => void,
  ): SimEvent {
    const event: SimEvent = {
      atUs: this.#nowUs + delayUs,
      phase,
      seq: this.#nextSeq++,
      owner,
      run,
    }
    this.#queue.push(event)
    return event
  }

  /** Schedules an action for `delayMs` from now. It belongs to no node, so it runs even if nodes die. */
  after(delayMs: number, happen: () => void): void {
    this.schedule(Math.round(delayMs * 1000), Phase.io, undefined, happen)
  }

  /**
   * Ends the simulation run with this error. Use it for failures that the simulated code might swallow if they were
   * thrown.
   */
  fail(error: unknown): void {
    this.#failure ??= { error }
  }

  /** Runs events until a limit is reached. Rejects if an event throws or causes an unhandled rejection. */
  async run(limits: RunLimits = {}): Promise<RunEnd> {
    assert(!this.#isRunning, 'the simulation is already running')
    const releaseRejections = catchRejections((reason) => this.fail(reason))
    this.#isRunning = true
    let isTurn = false
    const removeGuards = guardGlobals(
      () => isTurn,
      (error) => this.fail(error),
    )
    try {
      return await this.#runEvents(limits, (isPaused) => {
        isTurn = !isPaused
      })
    } finally {
      releaseRejections()
      removeGuards()
      this.#isRunning = false
    }
  }

  /**
   * Runs the simulation until the given async function settles, and returns its result. Rejects with
   * `SimulationError` if that takes longer than `withinMs` of virtual time (default ten minutes).
   */
  async complete<Value>(work: () => Promise<Value>, withinMs = 600_000): Promise<Value> {
    const outcome: { result?: PromiseSettledResult<Value> } = {}
    this.schedule(0, Phase.io, undefined, () => {
      void Promise.allSettled([work()]).then(([result]) => {
        outcome.result = result
      })
    })
    const end = await this.run({
      until: () => outcome.result !== undefined,
      untilMs: this.nowMs + withinMs,
    })
    const { result } = outcome
    if (result === undefined) throw this.error(`the work did not complete (${end.reason})`)
    if (result.status === 'rejected') throw result.reason
    return result.value
  }

  error(message: string, options?: ErrorOptions): SimulationError {
    const at = `seed ${this.seed}, ${this.nowMs} ms, ${this.trace.count} calls`
    return new SimulationError(`${message} (${at})`, options)
  }

  async #runEvents(limits: RunLimits, onPause: (isPaused: boolean) => void): Promise<RunEnd> {
    const eventsMax = limits.eventsMax ?? EVENTS_MAX
    const untilUs = limits.untilMs === undefined ? Infinity : Math.round(limits.untilMs * 1000)
    let events = 0
    let reason = 'idle' as RunEnd['reason']
    const turn = (): boolean => {
      // Check only now whether the previous simulation event failed, because its microtasks had to finish first.
      if (this.#failure !== undefined) return false
      if (this.#holds(limits.until)) reason = 'until'
      else if (events === eventsMax) reason = 'events'
      else {
        const stop = this.#step(untilUs)
        if (stop === undefined) {
          events++
          return true
        }
        reason = stop
      }
      return false
    }
    await runTurns(turn, onPause)
    const failure = this.#failure
    if (failure !== undefined) {
      this.#failure = undefined
      throw failure.error
    }
    const isWaitedOut = reason === 'time' || reason === 'idle'
    if (isWaitedOut && untilUs < Infinity) this.#nowUs = Math.max(this.#nowUs, untilUs)
    return { reason, events, nowMs: this.nowMs }
  }

  #holds(until: (() => boolean) | undefined): boolean {
    try {
      return until?.() ?? false
    } catch (error) {
      this.fail(error)
      return false
    }
  }

  /** Runs the next simulation event, or returns the reason why there is none. */
  #step(untilUs: number): 'time' | 'idle' | undefined {
    for (;;) {
      const next = this.#queue.peek()
      if (next === undefined) return 'idle'
      if (next.atUs > untilUs) return 'time'
      this.#queue.pop()
      const { owner, run } = next
      if (run === undefined || owner?.isAlive === false) continue
      if (owner !== undefined && owner.frozenUntilUs > Math.max(next.atUs, this.#nowUs)) {
        next.atUs = owner.frozenUntilUs
        this.#queue.push(next)
        continue
      }
      this.#nowUs = Math.max(this.#nowUs, next.atUs)
      try {
        run()
      } catch (error) {
        this.fail(error)
      }
      return undefined
    }
  }
}
