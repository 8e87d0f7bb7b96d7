import type { Clock } from '@samsa/base'
import type { PluginMetrics } from '@samsa/connect/api'

/** Rate, min, max and average metrics cover the current sample window and the one before, as in Apache Kafka. */
const WINDOW_MS = 30_000
const APACHE_PREFIX = 'kafka_connect_mirror_mirrorsourceconnector'

class Statistic {
  count = 0
  sum = 0
  min = Infinity
  max = -Infinity

  add(value: number, weight: number): void {
    this.count += weight
    this.sum += value * weight
    this.min = Math.min(this.min, value)
    this.max = Math.max(this.max, value)
  }
}

class Window {
  readonly age = new Statistic()
  readonly latency = new Statistic()
  records = 0
  bytes = 0
}

/** The metrics of one remote partition. */
export class PartitionMetrics {
  records = 0
  bytes = 0
  encodedRecords = 0
  lostOffsets = 0
  lag: number | undefined
  #lastAgeMs: number | undefined
  #lastLatencyMs: number | undefined
  #current = new Window()
  #previous = new Window()

  /** Adds copied records to the metrics. Age and latency are undefined for records without a timestamp. */
  onCopied(records: number, bytes: number, ageMs?: number, latencyMs?: number): void {
    this.records += records
    this.bytes += bytes
    this.#current.records += records
    this.#current.bytes += bytes
    if (ageMs === undefined || latencyMs === undefined) return
    this.#current.age.add((this.#lastAgeMs = ageMs), records)
    this.#current.latency.add((this.#lastLatencyMs = latencyMs), records)
  }

  startWindow(): void {
    this.#previous = this.#current
    this.#current = new Window()
  }

  /** Returns the partition's metric values, in the order in which `families` declares the metrics. */
  values(elapsedMs: number): readonly (number | undefined)[] {
    const [current, previous] = [this.#current, this.#previous]
    const rate = (name: 'records' | 'bytes'): number =>
      ((current[name] + previous[name]) * 1000) / Math.max(elapsedMs, 1000)
    const summary = (name: 'age' | 'latency'): (number | undefined)[] => {
      const [one, other] = [current[name], previous[name]]
      const count = one.count + other.count
      if (count === 0) return [undefined, undefined, undefined]
      const average = (one.sum + other.sum) / count
      return [average, Math.min(one.min, other.min), Math.max(one.max, other.max)]
    }
    return [
      this.records,
      rate('records'),
      this.bytes,
      rate('bytes'),
      this.#lastAgeMs,
      ...summary('age'),
      this.#lastLatencyMs,
      ...summary('latency'),
      this.lag,
      this.encodedRecords,
      this.lostOffsets,
    ]
  }
}

type Family = PluginMetrics['families'][number]

/** Declares a metric of Apache's MirrorMaker. Even counts are gauges, as with Strimzi's JMX exporter rules. */
const apache = (name: string, help: string): Family => ({
  name: `${APACHE_PREFIX}_${name}`,
  type: 'gauge',
  help,
})

const summaryOf = (name: string, what: string): Family[] => [
  apache(name, `The latest ${what}.`),
  apache(`${name}_avg`, `The average ${what}.`),
  apache(`${name}_min`, `The minimum ${what}.`),
  apache(`${name}_max`, `The maximum ${what}.`),
]

const families: readonly Family[] = [
  apache('record_count', 'Records copied.'),
  apache('record_rate', 'Records copied per second.'),
  apache('byte_count', 'Bytes of batches copied.'),
  apache('byte_rate', 'Bytes of batches copied per second.'),
  ...summaryOf('record_age_ms', 'age of records when they are read'),
  ...summaryOf('replication_latency_ms', 'age of records when the target acknowledges them'),
  {
    name: 'samsa_mirror_lag_offsets',
    type: 'gauge',
    help: 'Offsets that the source had at the last fetch and that are not copied yet.',
  },
  {
    name: 'samsa_mirror_reencoded_records_total',
    type: 'counter',
    help: 'Records that the task decoded instead of passing their batch through.',
  },
  {
    name: 'samsa_mirror_lost_offsets_total',
    type: 'counter',
    help: 'Offsets of the source that were deleted or skipped before they were copied.',
  },
]

/** The metrics of one task's partitions. */
export class CopyMetrics {
  readonly #clock: Clock
  readonly #aliases: readonly string[]
  readonly #rows: { readonly labels: readonly string[]; readonly metrics: PartitionMetrics }[] = []
  #currentSinceMs: number
  #previousSinceMs: number

  constructor(clock: Clock, sourceAlias: string, targetAlias: string) {
    this.#clock = clock
    this.#aliases = [sourceAlias, targetAlias]
    this.#currentSinceMs = this.#previousSinceMs = clock.monotonicMs()
  }

  add(remoteTopic: string, partition: number): PartitionMetrics {
    const metrics = new PartitionMetrics()
    this.#rows.push({ labels: [...this.#aliases, remoteTopic, String(partition)], metrics })
    return metrics
  }

  collect(): PluginMetrics {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs - this.#currentSinceMs >= WINDOW_MS) {
      for (const { metrics } of this.#rows) metrics.startWindow()
      this.#previousSinceMs = this.#currentSinceMs
      this.#currentSinceMs = nowMs
    }
    const elapsedMs = nowMs - this.#previousSinceMs
    const rows = this.#rows.map(({ labels, metrics }) => ({
      labels,
      values: metrics.values(elapsedMs),
    }))
    return { labels: ['source', 'target', 'topic', 'partition'], families, rows }
  }
}
