import { type RateWindow, SampledRate, TokenBucket } from '@samsa/network'

/** The clients that share one quota. A part that does not tell them apart is undefined. */
export interface QuotaGroup {
  readonly user: string | undefined
  readonly clientId: string | undefined
}

/** As in Apache Kafka a meter expires after an idle hour, unless its window is longer. */
export const meterIdleMsMax = ({ sampleMs, samplesMax }: RateWindow): number =>
  Math.max(3_600_000, sampleMs * samplesMax)

/** What one group of clients has used of one quota. */
export class Meter {
  readonly group: QuotaGroup
  readonly rate: SampledRate
  /** Only mutations take from it. */
  readonly bucket: TokenBucket
  /** Per second, as of the latest request. */
  limit: number
  readonly #throttleMs: SampledRate
  readonly #throttles: SampledRate

  constructor(group: QuotaGroup, window: RateWindow, nowMs: number) {
    this.group = group
    this.rate = new SampledRate(window)
    this.bucket = new TokenBucket(window, nowMs)
    this.limit = Number.MAX_SAFE_INTEGER
    this.#throttleMs = new SampledRate(window)
    this.#throttles = new SampledRate(window)
  }

  recordThrottle(throttleMs: number, nowMs: number): void {
    this.#throttleMs.record(throttleMs, nowMs)
    this.#throttles.record(1, nowMs)
  }

  /** Of the throttled requests in the window; 0 without any. */
  averageThrottleMs(nowMs: number): number {
    return this.#throttleMs.sum(nowMs) / Math.max(1, this.#throttles.sum(nowMs))
  }
}
