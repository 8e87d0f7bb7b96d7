import { type Clock, sleep, type Timer } from '@samsa/base'
import { BalancerError } from '../balancer-error.ts'
import type { SharedState } from './shared-state.ts'

export interface LeaseOptions {
  readonly state: Pick<SharedState, 'list' | 'write' | 'reset'>
  readonly clock: Clock
  /** Differs for each start of a balancer. */
  readonly holderId: string
  readonly leaseMs: number
}

const PREFIX = 'lease/'

const listOthers = ({ state, holderId }: LeaseOptions) =>
  [...state.list<number>(PREFIX)].filter(([id]) => id !== holderId)

const isTaken = (options: LeaseOptions, atMs: number): boolean =>
  listOthers(options).some(([, { value, readAtMs }]) => readAtMs + value > atMs)

/**
 * The right to execute, which one balancer of a cluster has at a time. Each balancer writes a key of its own, so that
 * compaction cannot replace the winner's record with a loser's. The holder counts its lease from before it writes, and
 * the others from after they read, so their clocks need not agree.
 */
export class Lease {
  readonly #options: LeaseOptions
  readonly #ended = new AbortController()
  #untilMs = 0
  /** The monotonic clock may stand still while a machine is suspended. */
  #untilWallMs = 0
  #expiry: Timer | undefined

  private constructor(options: LeaseOptions, sinceMs: number) {
    this.#options = options
    this.#extend(sinceMs)
    void this.#renew()
  }

  /** Resolves with undefined if another balancer has the lease or is taking it. */
  static async acquire(options: LeaseOptions): Promise<Lease | undefined> {
    const { state, clock, holderId, leaseMs } = options
    const sinceMs = clock.monotonicMs()
    if (isTaken(options, sinceMs)) return undefined
    const expired = listOthers(options).map(([id]) => [PREFIX + id, null] as const)
    await state.write([[PREFIX + holderId, leaseMs]])
    if (isTaken(options, sinceMs) || clock.monotonicMs() >= sinceMs + leaseMs) {
      await state.write([[PREFIX + holderId, null]])
      return undefined
    }
    const lease = new Lease(options, sinceMs)
    // If this fails, the next holder deletes them.
    state.write(expired).catch(() => {})
    return lease
  }

  /** Aborted once the lease is lost or released. */
  get signal(): AbortSignal {
    return this.#ended.signal
  }

  /** Throws if the lease has ended, even if a paused process has not run its timers yet. */
  check(): void {
    const { clock } = this.#options
    if (clock.monotonicMs() >= this.#untilMs || clock.wallMs() >= this.#untilWallMs) this.lose()
    this.signal.throwIfAborted()
  }

  /** Never rejects, because a lease that cannot be released expires. */
  async release(): Promise<void> {
    if (this.signal.aborted) return
    this.#expiry?.cancel()
    this.#ended.abort(new BalancerError('other', 'The lease was released.'))
    await this.#options.state.write([[PREFIX + this.#options.holderId, null]]).catch(() => {})
  }

  async #renew(): Promise<void> {
    const { state, clock, holderId, leaseMs } = this.#options
    try {
      for (;;) {
        await sleep(clock, leaseMs / 4, this.signal)
        this.check()
        const sinceMs = clock.monotonicMs()
        await state.write([[PREFIX + holderId, leaseMs]])
        // Another balancer finds no lease if the topic was deleted meanwhile.
        if (isTaken(this.#options, sinceMs)) this.lose()
        this.check()
        this.#extend(sinceMs)
      }
    } catch {
      this.lose()
    }
  }

  #extend(sinceMs: number): void {
    const { clock, leaseMs } = this.#options
    this.#untilMs = sinceMs + leaseMs
    this.#untilWallMs = clock.wallMs() + this.#untilMs - clock.monotonicMs()
    this.#expiry?.cancel()
    this.#expiry = clock.setTimer(Math.max(0, Math.ceil(this.#untilMs - clock.monotonicMs())), () =>
      this.lose(),
    )
  }

  /** Ends the lease without a write, after one has failed or the topic has changed unexpectedly. */
  lose(): void {
    if (this.signal.aborted) return
    this.#expiry?.cancel()
    this.#ended.abort(
      new BalancerError('other', 'The balancer could not renew the lease in its topic.'),
    )
    // A write that is still being retried must not overwrite the next holder's.
    this.#options.state.reset()
  }
}
