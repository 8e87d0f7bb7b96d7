const LATENCIES_MAX = 1_000_000

/** Counts the requests, bytes and latencies of a benchmark load, between the calls to `begin()` and `end()`. */
export class LoadStats {
  payloadBytes: number
  requests: number
  #isCounting: boolean
  #latencies: Float64Array
  #latencyCount: number

  constructor() {
    this.payloadBytes = 0
    this.requests = 0
    this.#isCounting = false
    this.#latencies = new Float64Array(LATENCIES_MAX)
    this.#latencyCount = 0
  }

  begin(): void {
    this.#isCounting = true
  }

  end(): void {
    this.#isCounting = false
  }

  /** Records one completed request with its batch bytes and its latency. */
  add(payloadBytes: number, latencyMs: number): void {
    if (!this.#isCounting) return
    this.payloadBytes += payloadBytes
    this.requests++
    if (this.#latencyCount < LATENCIES_MAX) this.#latencies[this.#latencyCount++] = latencyMs
  }

  /** Counts the bytes received so far for a response that is still arriving. */
  addBytes(payloadBytes: number): void {
    if (this.#isCounting) this.payloadBytes += payloadBytes
  }

  addLatency(latencyMs: number): void {
    this.add(0, latencyMs)
  }

  /** Returns a latency quantile in milliseconds, or NaN if there are no samples. */
  quantile(fraction: number): number {
    const sorted = this.#latencies.slice(0, this.#latencyCount).sort()
    return sorted[Math.floor(fraction * (sorted.length - 1))] ?? Number.NaN
  }
}
