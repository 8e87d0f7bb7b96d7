const RECENT_MAX = 1000

/** Keeps an activity's most recent durations in milliseconds, to report their mean and quantiles as metrics. */
export class Timings {
  readonly #recent: number[] = []

  add(durationMs: number): void {
    if (this.#recent.push(durationMs) > RECENT_MAX) this.#recent.shift()
  }

  get mean(): number {
    return this.#recent.reduce((sum, each) => sum + each, 0) / (this.#recent.length || 1)
  }

  quantile(share: number): number {
    const sorted = this.#recent.toSorted((one, other) => one - other)
    return sorted[Math.ceil(share * sorted.length) - 1] ?? 0
  }
}
