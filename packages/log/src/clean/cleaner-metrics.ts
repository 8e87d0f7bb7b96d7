import type { Clock, Counter, Metrics } from '@samsa/base'
import type { CleanableRange } from './cleanable-range.ts'
import type { CleaningStats } from './cleaning-stats.ts'

/** Statistics of one cleaner's most recent cleaning. */
interface LastCleaning {
  readonly stats: CleaningStats
  readonly delayMs: number
}

/** Apache Kafka's log cleaner metrics, under Samsa's names. Percentages and seconds are rounded down to integers. */
export class CleanerMetrics {
  readonly bytesRead: Counter
  readonly bytesWritten: Counter
  /** The most recent compaction of each concurrent log cleaner, keyed by the cleaner's index. */
  readonly #last = new Map<number, LastCleaning>()
  #dirtiestRatio = 0
  #lastRunMs: number

  constructor(metrics: Metrics, clock: Clock) {
    this.bytesRead = metrics.counter('samsa_log_cleaner_read_bytes')
    this.bytesWritten = metrics.counter('samsa_log_cleaner_written_bytes')
    this.#lastRunMs = clock.monotonicMs()
    const gauge = (name: string, read: () => number): void =>
      metrics.gaugeOf(`samsa_log_cleaner_${name}`, () => Math.floor(read()))
    gauge(
      'max_buffer_utilization_percent',
      () => 100 * this.#max(({ stats }) => stats.mapUtilization),
    )
    gauge('recopy_percent', () => 100 * this.#recopyRatio())
    gauge('max_clean_time_secs', () => this.#max(({ stats }) => stats.totalMs) / 1000)
    gauge('max_compaction_delay_secs', () => this.#max(({ delayMs }) => delayMs) / 1000)
    gauge('max_dirty_percent', () => 100 * this.#dirtiestRatio)
    gauge('time_since_last_run_ms', () => clock.monotonicMs() - this.#lastRunMs)
  }

  noteRun(nowMs: number, dirtiestRatio: number): void {
    this.#lastRunMs = nowMs
    this.#dirtiestRatio = dirtiestRatio
  }

  noteCleaning(cleaner: number, stats: CleaningStats, { delayMs }: CleanableRange): void {
    this.#last.set(cleaner, { stats, delayMs })
    this.bytesRead.add(stats.bytesRead)
    this.bytesWritten.add(stats.bytesWritten)
  }

  #max(of: (last: LastCleaning) => number): number {
    return Math.max(0, ...[...this.#last.values()].map(of))
  }

  #recopyRatio(): number {
    let read = 0
    let written = 0
    for (const { stats } of this.#last.values()) {
      read += stats.bytesRead
      written += stats.bytesWritten
    }
    return written / Math.max(1, read)
  }
}
