import type { Counter, Gauge, Histogram, Metrics } from '@samsa/base'

/** Node-wide log metrics. */
export class LogMetrics {
  readonly appendedBytes: Counter
  readonly appendGroups: Counter
  readonly appendedBatches: Counter
  readonly readBytes: Counter
  readonly readTailCacheBytes: Counter
  readonly recoveredBytes: Counter
  readonly truncatedBytes: Counter
  readonly checkedBytes: Counter
  readonly corruptBatches: Counter
  readonly flushMs: Histogram
  /** Number of logs found at startup. */
  readonly logsFound: Gauge
  /** Number of logs found at startup that are not loaded yet. */
  readonly logsToLoad: Gauge

  constructor(metrics: Metrics) {
    this.appendedBytes = metrics.counter('samsa_log_appended_bytes')
    this.appendGroups = metrics.counter('samsa_log_append_groups')
    this.appendedBatches = metrics.counter('samsa_log_appended_batches')
    this.readBytes = metrics.counter('samsa_log_read_bytes')
    this.readTailCacheBytes = metrics.counter('samsa_log_tail_cache_read_bytes')
    this.recoveredBytes = metrics.counter('samsa_log_recovered_bytes')
    this.truncatedBytes = metrics.counter('samsa_log_recovery_truncated_bytes')
    this.checkedBytes = metrics.counter('samsa_log_checked_bytes')
    this.corruptBatches = metrics.counter('samsa_log_corrupt_batches')
    this.flushMs = metrics.histogram('samsa_log_flush_ms')
    this.logsFound = metrics.gauge('samsa_logs_found')
    this.logsToLoad = metrics.gauge('samsa_logs_to_load')
  }
}
