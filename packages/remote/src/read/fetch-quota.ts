import type { Clock } from '@samsa/base'

/** `remote.log.manager.fetch.max.bytes.per.second`. A read may overdraw the quota, and later ones wait for the debt. */
export class FetchQuota {
  readonly #clock: Clock
  readonly #bytesPerSecond: () => number
  readonly #burstMs: number
  #debtBytes = 0
  #settledMs = 0

  constructor(clock: Clock, bytesPerSecond: () => number, burstSeconds: number) {
    this.#clock = clock
    this.#bytesPerSecond = bytesPerSecond
    this.#burstMs = burstSeconds * 1000
  }

  /** The time until the next read is allowed. */
  waitMs(): number {
    const nowMs = this.#clock.monotonicMs()
    const bytesPerMs = this.#bytesPerSecond() / 1000
    this.#debtBytes = Math.max(0, this.#debtBytes - (nowMs - this.#settledMs) * bytesPerMs)
    this.#settledMs = nowMs
    return Math.max(0, this.#debtBytes / bytesPerMs - this.#burstMs)
  }

  /** Call it in the same turn as `waitMs`. */
  charge(sizeBytes: number): void {
    this.#debtBytes += sizeBytes
  }
}
