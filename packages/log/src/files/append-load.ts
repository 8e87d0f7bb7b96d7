import type { Clock } from '@samsa/base'

const WINDOW_MS = 250
/** Bytes per measurement window that count as a heavy append load: 64 MB/s. A disk absorbs lower rates easily. */
const HEAVY_BYTES_MIN = 16_000_000
/**
 * How long the disk still counts as heavily loaded after the append rate drops. A backlogged disk accepts few
 * writes, which must not be mistaken for light load.
 */
const HEAVY_FOR_MS = 10_000

/**
 * Detects append rates that keep the disk constantly busy. Any write may block then, so writes must go to the
 * thread pool instead of running on the event loop. Consecutive writes to the same partition do not count toward
 * the rate, because the thread pool would cut the throughput of a single busy partition by a quarter.
 */
export class AppendLoad {
  readonly #clock: Clock
  #windowEndMs: number
  #bytes: number
  #last: object | undefined
  #heavyUntilMs: number
  /** Whether the append rate counted as heavy at the time of the last write. */
  isHeavy: boolean

  constructor(clock: Clock) {
    this.#clock = clock
    this.#windowEndMs = Number.NEGATIVE_INFINITY
    this.#bytes = 0
    this.#last = undefined
    this.#heavyUntilMs = Number.NEGATIVE_INFINITY
    this.isHeavy = false
  }

  /**
   * Counts a partition write toward the measured append rate. Consecutive writes to the same partition count only
   * once.
   */
  count(partition: object, bytes: number): void {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs >= this.#windowEndMs) {
      this.#windowEndMs = nowMs + WINDOW_MS
      this.#bytes = 0
    }
    if (partition !== this.#last) this.#bytes += bytes
    this.#last = partition
    if (this.#bytes >= HEAVY_BYTES_MIN) this.#heavyUntilMs = nowMs + HEAVY_FOR_MS
    this.isHeavy = nowMs < this.#heavyUntilMs
  }
}
