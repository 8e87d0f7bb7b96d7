import { type Clock, sleep, type Timer } from '@samsa/base'
import { BalancerError } from '../balancer-error.ts'
import type { SharedState } from './shared-state.ts'

export interface LeaseOptions {
  readonly state: Pick<SharedState, 'list' | 'write' | 'reset'>
  readonly clock: Clock
  /** Identifies this process as a lease holder. A balancer gets a new ID each time it starts. */
  readonly holderId: string
  readonly leaseMs: number
}

const PREFIX = 'lease/'

const listOthers = ({ state, holderId }: LeaseOptions) =>
  [...state.list<number>(PREFIX)].filter(([id]) => id !== holderId)

const isTaken = (options: LeaseOptions, atMs: number): boolean =>
  listOthers(options).some(([, { value, readAtMs }]) => readAtMs + value > atMs)

/**
 * A time-limited lock in the state topic, which lets only one balancer of a cluster execute proposals at a time.
 *
 * Each balancer claims the lease under its own record key, so that compaction cannot replace the successful claim with
 * a failed one. The holder starts timing the lease before it writes its claim, and the other balancers only after they
 * read that claim. The lease therefore expires for the holder first, even if the clocks show different times.
 */
export class Lease {
  readonly #options: LeaseOptions
  readonly #ended = new AbortController()
  #untilMs = 0
  /** The lease also expires by the wall clock, because the monotonic clock may pause while a machine is suspended. */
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
    // Deleting other balancers' expired lease records may fail harmlessly: the next lease holder tries again.
    state.write(expired).catch(() => {})
    return lease
  }

  /** A signal that is aborted once this balancer loses or releases its lease to execute proposals. */
  get signal(): AbortSignal {
    return this.#ended.signal
  }

  /** Throws if the lease has ended. Reads the clocks, because the expiry timer fires late if the process was paused. */
  check(): void {
    const { clock } = this.#options
    if (clock.monotonicMs() >= this.#untilMs || clock.wallMs() >= this.#untilWallMs) this.lose()
    this.signal.throwIfAborted()
  }

  /** Releases the lease. A failed write is ignored, because the lease then expires by itself. */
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
        // If the state topic was deleted meanwhile, another balancer may have found the lease free and taken it.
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

  /** Gives up the lease without writing to the state topic, after a failed write or an unexpected change there. */
  lose(): void {
    if (this.signal.aborted) return
    this.#expiry?.cancel()
    this.#ended.abort(
      new BalancerError('other', 'The balancer could not renew the lease in its topic.'),
    )
    // Drop pending writes to the state topic, so that a retry cannot overwrite the next lease holder's records.
    this.#options.state.reset()
  }
}
