import { type Admin, ClientError } from '@samsa/client'
import { ManualClock, turn } from '@samsa/testkit/by-hand'
import type { KubeApi } from '../../src/kube/api.ts'
import { httpStatus, KubeError } from '../../src/kube/kube-error.ts'
import type { ResourceController, OperatorContext } from '../../src/runtime/context.ts'
import { memoryContext } from './context.ts'
import type { MemoryApi } from './memory-api.ts'

export const RESYNC_MS = 120_000

/**
 * A test hook that intercepts each of the operator's calls. It may perform the call, fail it, or return its own
 * result.
 */
export type Interception = (method: string, call: () => Promise<unknown>) => Promise<unknown>

/** Runs a Topic or User Operator against a real Kafka and an in-memory API server, with a manual clock. */
export class EntityBench {
  /** The Kafka admin methods that the operator has called. */
  readonly requests: string[] = []
  readonly clock: ManualClock = new ManualClock()
  readonly api: MemoryApi
  intercept: Interception = (_, call) => call()
  /** Buffered watch events; undefined while events are delivered normally. */
  #held: (() => void)[] | undefined
  readonly context: ReturnType<typeof memoryContext> = memoryContext(this.clock)
  readonly #admin: Admin
  #operator: ResourceController | undefined
  #incarnation = { isOver: false }
  #runningCalls = 0

  constructor(admin: Admin) {
    this.#admin = admin
    this.api = this.context.api
  }

  protected async run(
    start: (context: OperatorContext, admin: Admin) => ResourceController,
  ): Promise<void> {
    this.#incarnation = { isOver: false }
    const watch: KubeApi['watch'] = (kind, scope, version, onEvent) =>
      this.api.watch(kind, scope, version, (event) => {
        if (this.#held === undefined) onEvent(event)
        else this.#held.push(() => onEvent(event))
      })
    const away = new ClientError('CLIENT_CLOSED', 'killed')
    const api = this.#intercepted<KubeApi>(this.api, new KubeError(httpStatus.none, 'killed'), {
      watch,
    })
    this.#operator = start({ ...this.context, api }, this.#intercepted(this.#admin, away, {}))
    await this.settle()
  }

  /** Simulates a crash of the operator: its later API calls are not performed. */
  async kill(): Promise<void> {
    this.#incarnation.isOver = true
    await this.#operator?.stop()
  }

  /** Waits until the operator is idle except for timers. */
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

  /** Buffers watch events until the returned function is called, which delivers or drops them. */
  holdEvents(): (outcome: 'delivered' | 'lost') => Promise<void> {
    const held: (() => void)[] = (this.#held = [])
    return async (outcome) => {
      this.#held = undefined
      if (outcome === 'lost') this.api.endWatches({ forgets: true })
      else for (const deliver of held) deliver()
      await this.settle()
      await this.pass(1000)
    }
  }

  #intercepted<Door extends object>(door: Door, killed: Error, spared: Partial<Door>): Door {
    const life = this.#incarnation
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
