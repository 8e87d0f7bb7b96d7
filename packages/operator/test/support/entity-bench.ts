import { type Admin, ClientError } from '@samsa/client'
import { ManualClock, turn } from '@samsa/testkit/by-hand'
import type { KubeApi } from '../../src/kube/api.ts'
import { httpStatus, KubeError } from '../../src/kube/kube-error.ts'
import type { Controller, OperatorContext } from '../../src/runtime/context.ts'
import { memoryContext } from './context.ts'
import type { MemoryApi } from './memory-api.ts'

export const RESYNC_MS = 120_000

/** Stands between the operator and each of its calls: it may carry the call out, fail it, or answer by itself. */
export type Interception = (method: string, call: () => Promise<unknown>) => Promise<unknown>

/** A Topic or User Operator between a real Kafka and an API server in memory, on a clock that the test moves. */
export class EntityBench {
  /** The methods that the operator has called of Kafka. */
  readonly requests: string[] = []
  readonly clock: ManualClock = new ManualClock()
  readonly api: MemoryApi
  intercept: Interception = (_, call) => call()
  /** Events of the watch wait here where it is a list. */
  #held: (() => void)[] | undefined
  readonly #context = memoryContext(this.clock)
  readonly #admin: Admin
  #operator: Controller | undefined
  #life = { isOver: false }
  #runningCalls = 0

  constructor(admin: Admin) {
    this.#admin = admin
    this.api = this.#context.api
  }

  protected async run(
    start: (context: OperatorContext, admin: Admin) => Controller,
  ): Promise<void> {
    this.#life = { isOver: false }
    const watch: KubeApi['watch'] = (kind, scope, version, onEvent) =>
      this.api.watch(kind, scope, version, (event) => {
        if (this.#held === undefined) onEvent(event)
        else this.#held.push(() => onEvent(event))
      })
    const away = new ClientError('CLIENT_CLOSED', 'killed')
    const api = this.#intercepted<KubeApi>(this.api, new KubeError(httpStatus.none, 'killed'), {
      watch,
    })
    this.#operator = start({ ...this.#context, api }, this.#intercepted(this.#admin, away, {}))
    await this.settle()
  }

  /** From now on none of its calls is carried out. */
  async kill(): Promise<void> {
    this.#life.isOver = true
    await this.#operator?.stop()
  }

  /** Until the operator waits for nothing but time. */
  async settle(): Promise<void> {
    for (let quietTurns = 0; quietTurns < 3;) {
      await turn()
      quietTurns = this.#runningCalls === 0 ? quietTurns + 1 : 0
    }
  }

  async pass(ms: number): Promise<void> {
    await this.clock.advance(ms)
    await this.settle()
  }

  resync(): Promise<void> {
    return this.pass(RESYNC_MS)
  }

  /** The watch is late until the returned function is called; or loses what happened meanwhile. */
  holdEvents(): (fate: 'delivered' | 'lost') => Promise<void> {
    const held: (() => void)[] = (this.#held = [])
    return async (fate) => {
      this.#held = undefined
      if (fate === 'lost') this.api.endWatches({ forgets: true })
      else for (const deliver of held) deliver()
      await this.settle()
      await this.pass(1000)
    }
  }

  #intercepted<Door extends object>(door: Door, killed: Error, spared: Partial<Door>): Door {
    const life = this.#life
    const methodOf =
      (method: string) =>
      async (...parameters: unknown[]) => {
        if (life.isOver) throw killed
        if (door === this.#admin) this.requests.push(method)
        const real = Reflect.get(door, method) as (...all: unknown[]) => Promise<unknown>
        this.#runningCalls++
        try {
          return await this.intercept(method, () => real.apply(door, parameters))
        } finally {
          this.#runningCalls--
        }
      }
    return new Proxy(door, {
      get: (_, method: string) => Reflect.get(spared, method) ?? methodOf(method),
    })
  }
}
