import type { Clock } from '@samsa/base'

/** Who is held back asks again after so long at the latest: rates and lists of replicas change. */
export const ASK_AGAIN_MS_MAX = 100

/** A turn is worth so much time at the rate, beside what was saved. */
const TURN_MS = 50
/** Time that went unused, in round trips and writes, is made up for up to here. */
const SAVED_MS_MAX = 500
/** So long a turn is kept for who is next. */
const GRACE_MS = 20
/** After so long without anybody asking a copy begins anew, with nothing saved. */
const IDLE_MS = 1000
/** What replicas in sync take beyond the rate is forgotten after so long, about Apache Kafka's window. */
const COUNTED_MS_MAX = 10_000

/**
 * One side's replication throttle of a node (KIP-73): a balance of bytes that grows at the rate, and a queue of
 * those who wait for it. A rate that is measured over a window, as Apache Kafka's, lets a whole window's worth
 * through when a copy begins; a balance that starts at zero does not.
 */
export class Pace<Taker> {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #bytesPerSecond: () => number
  /** In order of arrival, each with the balance that it needs. */
  readonly #queue: Map<Taker, number>
  #bytesPerMs: number
  #balanceBytes: number
  #balancedAtMs: number
  #askedAtMs: number
  /** A turn has brought bytes. The time until then, as for dialling, is not made up for: that would be a burst. */
  #hasBegun: boolean
  /**
   * The latest batch that was larger than a turn. A follower with a throttle of its own stays away for as long as
   * the batch is worth: that is no end of the copy, and the time is saved for the next batch.
   */
  #batchBytes: number

  /** `bytesPerSecond` is asked each time; 2^53−1 is no limit. */
  constructor(clock: Pick<Clock, 'monotonicMs'>, bytesPerSecond: () => number) {
    this.#clock = clock
    this.#bytesPerSecond = bytesPerSecond
    this.#queue = new Map()
    this.#bytesPerMs = 0
    this.#balanceBytes = 0
    this.#balancedAtMs = 0
    this.#askedAtMs = -Infinity
    this.#hasBegun = false
    this.#batchBytes = 0
  }

  get isLimited(): boolean {
    return this.#bytesPerSecond() < Number.MAX_SAFE_INTEGER
  }

  /** What may be taken in a turn that has come; 1 at least. */
  get turnBytes(): number {
    return Math.max(1, Math.floor(this.#balanceBytes + TURN_MS * this.#bytesPerMs))
  }

  /** 0 when it is the taker's turn. Else it has a place in the queue, and is to ask again after so long. */
  waitMs(taker: Taker): number {
    const nowMs = this.#update()
    const batchMs = this.#batchBytes === 0 ? 0 : this.#batchBytes / this.#bytesPerMs
    if (nowMs - this.#askedAtMs > IDLE_MS + batchMs) {
      this.#queue.clear()
      this.#hasBegun = false
      this.#batchBytes = 0
      this.#balanceBytes = Math.min(this.#balanceBytes, 0)
    }
    this.#askedAtMs = nowMs
    if (this.#bytesPerMs === 0) return ASK_AGAIN_MS_MAX
    const [next = taker] = this.#queue.keys()
    const lackingMs = (this.#neededBytes() - this.#balanceBytes) / this.#bytesPerMs
    if (lackingMs <= (next === taker ? 0 : -GRACE_MS)) return 0
    if (!this.#queue.has(taker)) this.#queue.set(taker, 0)
    // Well within the grace: it may be next in a moment.
    const waitMs = lackingMs > 0 ? lackingMs : GRACE_MS / 4
    return Math.min(Math.ceil(waitMs), ASK_AGAIN_MS_MAX)
  }

  /** Its turn is too small for a batch of `bytes`: the next one comes when those are saved. */
  saveFor(taker: Taker, bytes: number): void {
    this.#dropLate(taker)
    this.#queue.set(taker, bytes)
    this.#batchBytes = bytes
  }

  /** It has had its turn. */
  endTurn(taker: Taker): void {
    this.#dropLate(taker)
    this.#queue.delete(taker)
  }

  /** Sets bytes aside for a turn that is under way; a negative number gives them back. */
  reserve(bytes: number): void {
    this.#update()
    this.#balanceBytes -= bytes
  }

  /** What a turn has brought. */
  spend(bytes: number): void {
    this.#update()
    this.#hasBegun = true
    this.#balanceBytes -= bytes
  }

  /** Bytes of replicas in sync, which need no turn. */
  count(bytes: number): void {
    this.#update()
    const floorBytes = Math.min(this.#balanceBytes, -COUNTED_MS_MAX * this.#bytesPerMs)
    this.#balanceBytes = Math.max(this.#balanceBytes - bytes, floorBytes)
  }

  /** Who was next has not come for its turn. */
  #dropLate(taker: Taker): void {
    const [next = taker] = this.#queue.keys()
    if (next !== taker) this.#queue.delete(next)
  }

  #neededBytes(): number {
    const [bytes = 0] = this.#queue.values()
    return bytes
  }

  /** Returns the time. */
  #update(): number {
    const nowMs = this.#clock.monotonicMs()
    const before = this.#bytesPerMs
    const bytesPerMs = this.#bytesPerSecond() / 1000
    const grownBytes = this.#balanceBytes + (nowMs - this.#balancedAtMs) * before
    // What was saved or owed at a higher rate would last for ages at the lower one.
    const scale = bytesPerMs < before ? bytesPerMs / before : 1
    const savedBytesMax =
      Math.max(this.#neededBytes(), this.#batchBytes) +
      (this.#hasBegun ? SAVED_MS_MAX : GRACE_MS + 1) * before
    this.#balanceBytes = Math.min(grownBytes, savedBytesMax) * scale
    this.#bytesPerMs = bytesPerMs
    this.#balancedAtMs = nowMs
    return nowMs
  }
}
