import type { Counter, Gauge, Histogram } from '@samsa/base'
import { type MetricFamily, section, type MetricsSection } from '../section.ts'
import { quantiles, toMicroseconds } from './requests.ts'

/** A counter, gauge or histogram of the storage layer, with its internal name. */
interface Instrument {
  readonly name: string
  readonly logDirectory: string
  readonly of: Counter | Gauge | Histogram
}

interface ExposedInstrument {
  readonly source: string
  readonly name: string
  readonly type: 'counter' | 'gauge'
  readonly help: string
}

const counter = (source: string, help: string): ExposedInstrument => {
  return { source, name: `${source}_total`, type: 'counter', help }
}
const gauge = (source: string, name: string, help: string): ExposedInstrument => {
  return { source, name, type: 'gauge', help }
}

const CLEANER = 'kafka_log_logcleaner_'
const MANAGER = 'kafka_log_logcleanermanager_'

/** Maps the storage layer's internal instrument names to the exposed metric names. */
const exposed: readonly ExposedInstrument[] = [
  gauge('samsa_logs_found', 'samsa_logs_found', 'Partition logs found at startup.'),
  gauge(
    'samsa_logs_to_load',
    'samsa_logs_to_load',
    'Partition logs still to be loaded at startup.',
  ),
  counter('samsa_log_recovered_bytes', 'Bytes read by log recovery after an unclean shutdown.'),
  counter(
    'samsa_log_recovery_truncated_bytes',
    'Bytes truncated from logs by recovery after an unclean shutdown.',
  ),
  counter(
    'samsa_log_checked_bytes',
    'Bytes of old segments read by the background corruption check.',
  ),
  counter('samsa_log_corrupt_batches', 'Corrupt record batches detected.'),
  counter('samsa_log_appended_bytes', 'Bytes appended to logs.'),
  counter('samsa_log_appended_batches', 'Record batches appended to logs.'),
  counter(
    'samsa_log_append_groups',
    'Writes to log files. One write can contain several queued batches.',
  ),
  counter('samsa_log_read_bytes', 'Bytes read from logs.'),
  counter(
    'samsa_log_tail_cache_read_bytes',
    "Log bytes read from the in-memory cache of each partition's newest records.",
  ),
  counter('samsa_log_cleaner_read_bytes', 'Bytes read by log compaction.'),
  counter('samsa_log_cleaner_written_bytes', 'Bytes written by log compaction.'),
  gauge(
    'samsa_log_cleaner_max_buffer_utilization_percent',
    `${CLEANER}max_buffer_utilization_percent`,
    'Highest utilization of the deduplication buffer in recent compactions, in percent.',
  ),
  gauge(
    'samsa_log_cleaner_recopy_percent',
    `${CLEANER}cleaner_recopy_percent`,
    'Bytes written by recent compactions, as a percentage of bytes read.',
  ),
  gauge(
    'samsa_log_cleaner_max_clean_time_secs',
    `${CLEANER}max_clean_time_secs`,
    'Duration of the longest recent compaction, in seconds.',
  ),
  gauge(
    'samsa_log_cleaner_max_compaction_delay_secs',
    `${CLEANER}max_compaction_delay_secs`,
    'Longest time by which a recent compaction missed max.compaction.lag.ms, in seconds.',
  ),
  gauge(
    'samsa_log_cleaner_max_dirty_percent',
    `${MANAGER}max_dirty_percent`,
    'Highest percentage of uncompacted data in any log.',
  ),
  gauge(
    'samsa_log_cleaner_time_since_last_run_ms',
    `${MANAGER}time_since_last_run_ms`,
    'Milliseconds since the log cleaner last searched for logs to compact.',
  ),
]

const byDirectory: readonly ExposedInstrument[] = [
  gauge(
    'samsa_log_cleaner_uncleanable_partitions_count',
    `${MANAGER}uncleanable_partitions_count`,
    "Partitions that cannot be compacted until the broker restarts. The broker's log has the reason.",
  ),
  gauge(
    'samsa_log_cleaner_uncleanable_bytes',
    `${MANAGER}uncleanable_bytes`,
    'Uncompacted bytes in partitions that the log cleaner has marked uncleanable.',
  ),
]

const FLUSH = 'samsa_log_flush_ms'
const FLUSH_NAME = 'kafka_log_logflushstats_logflushrateandtimems'

/** Internal names of all counters, gauges and histograms of the storage layer that `/metrics` exposes. */
export const exposedInstruments: readonly string[] = [
  ...[...exposed, ...byDirectory].map(({ source }) => source),
  FLUSH,
]

function families(rows: readonly ExposedInstrument[]): readonly MetricFamily<Instrument>[] {
  return rows.map(({ help, name, source, type }) => ({
    name,
    type,
    help,
    read: (instrument) =>
      instrument.name === source && 'value' in instrument.of ? instrument.of.value : undefined,
  }))
}

const rowsOf: Parameters<typeof section<Instrument>>[0]['rows'] = ({ node }) => {
  const found: Instrument[] = []
  node.metrics.visit((name, { logDirectory = '' }, of) => found.push({ name, logDirectory, of }))
  return found
}

export const instrumentsSection: MetricsSection = section<Instrument>({
  labels: [],
  rows: rowsOf,
  families: families(exposed),
})

export const directoryInstrumentsSection: MetricsSection = section<Instrument>({
  labels: ['logDirectory'],
  labelsOf: ({ logDirectory }) => [logDirectory],
  rows: rowsOf,
  families: families(byDirectory),
})

export const flushTimesSection: MetricsSection = section<
  readonly [quantile: string, of: Histogram]
>({
  labels: ['quantile'],
  labelsOf: ([quantile]) => [quantile],
  rows: ({ node }) => quantiles.map((quantile) => [quantile, node.metrics.histogram(FLUSH)]),
  families: [
    {
      name: FLUSH_NAME,
      type: 'gauge',
      help: 'Recent log flush (fsync) time, in milliseconds.',
      read: ([quantile, of]) => toMicroseconds(of.quantile(Number(quantile))),
    },
  ],
})

export const flushSumsSection: MetricsSection = section<Histogram>({
  labels: [],
  rows: ({ node }) => [node.metrics.histogram(FLUSH)],
  families: [
    {
      name: `${FLUSH_NAME}_count`,
      type: 'counter',
      help: 'Log flushes (fsync).',
      read: ({ count }) => count,
    },
    {
      name: `${FLUSH_NAME}_sum`,
      type: 'counter',
      help: 'Total log flush time, in milliseconds.',
      read: ({ sum }) => toMicroseconds(sum),
    },
  ],
})
