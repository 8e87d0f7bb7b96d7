/** A metric that only increases. */
export interface Counter {
  readonly value: number
  add(amount: number): void
}

/** A metric that can go up and down. It is either set, or computed when read. */
export interface Gauge {
  readonly value: number
  set(value: number): void
}

/** A distribution of values in fixed buckets. Recording does not allocate. */
export interface Histogram {
  readonly count: number
  readonly sum: number
  record(value: number): void
  /**
   * Returns the upper bound of the bucket that contains quantile `q` (0 … 1), over the current and previous
   * windows; 0 if both are empty.
   */
  quantile(q: number): number
  /**
   * Starts a new time window for the histogram and drops the oldest one. Call it periodically, so that quantiles
   * reflect recent values.
   */
  rotate(): void
}

export type MetricLabels = Readonly<Record<string, string>>

/** The metrics of one node. The same name and labels always return the same counter, gauge or histogram. */
export interface Metrics {
  counter(name: string, labels?: MetricLabels): Counter
  gauge(name: string, labels?: MetricLabels): Gauge
  gaugeOf(name: string, read: () => number, labels?: MetricLabels): void
  histogram(name: string, labels?: MetricLabels): Histogram
  /** Calls `each` for every counter, gauge and histogram, in order of registration. */
  visit(
    each: (name: string, labels: MetricLabels, instrument: Counter | Gauge | Histogram) => void,
  ): void
}
