import type { Clock } from '@samsa/base'

const WINDOW_MS = 250
/** Bytes per measurement window that count as a heavy append load: 64 MB/s. A disk absorbs lower rates easily. */
const HEAVY_BYTES_MIN = 16_000_000
/**
 * How long the disk still counts as heavily loaded after the append rate drops. A backlogged disk accepts few
 * writes, which must not be mistaken for light load.
 */
const HEAVY_FOR_MS = 10_000

/** Measures a byte rate, and reports whether it is heavy or recently was. */
class RateWatch {
  #windowEndMs = Number.NEGATIVE_INFINITY
  #bytes = 0
  #heavyUntilMs = Number.NEGATIVE_INFINITY

  count(bytes: number, nowMs: number): boolean {
    if (nowMs >= this.#windowEndMs) {
      this.#windowEndMs = nowMs + WINDOW_MS
      this.#bytes = 0
    }
    this.#bytes += bytes
    if (this.#bytes >= HEAVY_BYTES_MIN) this.#heavyUntilMs = nowMs + HEAVY_FOR_MS
    return nowMs < this.#heavyUntilMs
  }
}

/** Detects append rates that keep the disk constantly busy. Both flags are those at the time of the last write. */
export class AppendLoad {
  /** Whether the append rate is so high that write-back must start early, or dirty pages would pile up. */
  isHeavy: boolean
  /**
   * Whether the rate is also heavy without consecutive writes to the same partition. Writes then go to the thread
   * pool, since any of them may block. A single busy partition would lose a quarter of its throughput that way.
   */
  isHeavyAcrossPartitions: boolean
  readonly #clock: Clock
  readonly #total: RateWatch
  readonly #acrossPartitions: RateWatch
  #last: object | undefined

  constructor(clock: Clock) {
    this.isHeavy = false
    this.isHeavyAcrossPartitions = false
    this.#clock = clock
    this.#total = new RateWatch()
    this.#acrossPartitions = new RateWatch()
    this.#last = undefined
  }

  /** Counts a partition write toward the measured append rates. */
  count(partition: object, bytes: number): void {
    const nowMs = this.#clock.monotonicMs()
    const isSame = partition === this.#last
    this.#last = partition
    this.isHeavy = this.#total.count(bytes, nowMs)
    this.isHeavyAcrossPartitions = this.#acrossPartitions.count(isSame ? 0 : bytes, nowMs)
  }
}
