import type { Clock, Timer, Wheel } from '@samsa/base'

/**
 * How long a newly added partition waits for the in-flight fetch before that fetch is aborted. Most responses come
 * sooner, and later ones are empty.
 */
const NEW_PARTITION_WAIT_MS = 50
/** Minimum interval between Fetch requests that are aborted so that newly added partitions can be fetched. */
const PAUSE_MS_MIN = 1000
/**
 * Time added per partition to the minimum interval between aborted fetches. Aborting a fetch starts a new fetch
 * session, which must list every partition again.
 */
const PAUSE_MS_PER_MEMBER = 1
/** Minimum time by which a response may exceed the request's max wait time. */
const DELAY_MS_MIN = 1000
/** A Fetch request is aborted once its response is overdue by this multiple of the previous response's delay. */
const DELAY_FACTOR = 4

/**
 * Aborts a request by closing its connection if the leader stays silent, which has two causes.
 *
 * The connection may be dead, because the leader's machine was replaced or a middlebox dropped it. Without an
 * abort, nothing would happen until `replica.socket.timeout.ms`. The timeout adapts to responses that are merely
 * slow.
 *
 * Or the leader has parked the fetch, and partitions were added that it does not include. After a failover, they
 * would wait half a second for their first fetch. This abort never happens twice without a response in between, or
 * a slow response would never arrive.
 */
export class FetchWatchdog {
  readonly #clock: Clock
  readonly #wheel: Wheel
  readonly #responseMsMax: number
  #abort: (() => void) | undefined
  /** The time by which the leader should have responded. */
  #dueMs: number
  #delayMsMax: number
  #silenceTimer: Timer | undefined
  #newPartitionTimer: Timer | undefined
  #abortedAtMs: number
  #isResponseDue: boolean

  constructor(clock: Clock, wheel: Wheel, responseMsMax: number) {
    this.#clock = clock
    this.#wheel = wheel
    this.#responseMsMax = responseMsMax
    this.#abort = undefined
    this.#dueMs = 0
    this.#delayMsMax = DELAY_MS_MIN
    this.#silenceTimer = undefined
    this.#newPartitionTimer = undefined
    this.#abortedAtMs = -Infinity
    this.#isResponseDue = false
  }

  /** Starts watching a request that the leader may delay by `waitMs`. `abort` cancels the request. */
  begin(waitMs: number, abort: () => void): void {
    const nowMs = this.#clock.monotonicMs()
    const limitMs = Math.min(waitMs + this.#delayMsMax, this.#responseMsMax)
    this.#abort = abort
    this.#dueMs = nowMs + waitMs
    this.#silenceTimer = this.#wheel.scheduleLiveness(nowMs + limitMs, () => {
      this.#delayMsMax = Math.min(this.#delayMsMax * 2, this.#responseMsMax)
      abort()
    })
  }

  /** Cancels the timeouts for the follower's current request, because it got a response or failed. */
  end(hasResponded: boolean): void {
    this.#abort = undefined
    this.#silenceTimer?.cancel()
    this.#newPartitionTimer?.cancel()
    this.#newPartitionTimer = undefined
    if (!hasResponded) return
    this.#isResponseDue = false
    const delayMs = this.#clock.monotonicMs() - this.#dueMs
    this.#delayMsMax = Math.max(DELAY_MS_MIN, this.#delayMsMax / 2, delayMs * DELAY_FACTOR)
  }

  /**
   * Schedules an abort of the in-flight fetch, because a partition was added that it does not include. `count` is
   * the fetcher's number of partitions.
   */
  onPartitionAdded(count: number): void {
    if (this.#abort === undefined || this.#newPartitionTimer !== undefined || this.#isResponseDue)
      return
    const pauseMs = Math.max(PAUSE_MS_MIN, count * PAUSE_MS_PER_MEMBER)
    const atMs = Math.max(
      this.#clock.monotonicMs() + NEW_PARTITION_WAIT_MS,
      this.#abortedAtMs + pauseMs,
    )
    this.#newPartitionTimer = this.#wheel.schedule(atMs, () => {
      this.#abortedAtMs = this.#clock.monotonicMs()
      this.#isResponseDue = true
      this.#abort?.()
    })
  }
}
