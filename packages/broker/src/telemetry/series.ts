/** Converts the metrics of one push to Prometheus series. */
import { labelText } from '@samsa/base'
import type { Attribute, OtlpMetric } from './otlp.ts'

/** The value of each series, by metric name and then by label text, which has no braces and may be empty. */
export type Series = ReadonlyMap<string, ReadonlyMap<string, number>>

export interface PushedSeries {
  readonly series: Series
  readonly count: number
  /** An estimate of the memory that the series take. */
  readonly bytes: number
  /** Whether metrics or data points that the subscription requests were left out. */
  readonly isPartial: boolean
}

/** The labels that the broker gives every series. A client cannot set them. */
export const clientLabelNames = [
  'client_id',
  'client_index',
  'user',
  'client_software_name',
  'client_software_version',
] as const

/** A push is decoded in one turn of the event loop. A Java consumer reports about six data points per partition. */
export const POINTS_MAX = 2000
export const TEXT_LENGTH_MAX = 255
const LABELS_MAX = 16
const PUSH_BYTES_MAX = 1_048_576
const ENTRY_BYTES = 64
const MAP_BYTES = 256

/** The resource attributes of KIP-714, without `group_member_id`, which changes with every restart. */
const resourceLabelNames = new Set([
  'client_rack',
  'group_id',
  'group_instance_id',
  'transactional_id',
])

/** Every name gets this prefix, so that a client cannot imitate the metrics of a broker. */
const NAME_PREFIX = 'kafka_client_'
const COUNTER_SUFFIX = '_total'
const TOPIC_LABEL = /(^|,)topic="/
/** No name in Kafka needs these characters, and escaping thousands of them is slow. */
const ODD_CHARACTER = /[\p{C}\p{Zl}\p{Zp}"\\]/u

/** Builds a client's series from a push. Deltas are added to the values in `before`. */
export function buildSeries(
  metrics: Iterable<OtlpMetric>,
  isRequested: (name: string) => boolean,
  before: Series = new Map(),
): PushedSeries {
  const pushed = new SeriesBuilder()
  addMetrics(pushed, metrics, isRequested, before)
  // franz-go leaves out the counters that have not changed. Those of a topic end instead, because a consumer that has
  // lost a partition leaves them out too.
  for (const [name, values] of before) {
    if (!isCounterName(name)) continue
    for (const [labels, value] of values) {
      const isMissing = pushed.series.get(name)?.has(labels) !== true
      if (isMissing && !pushed.isFull && !TOPIC_LABEL.test(labels)) pushed.set(name, labels, value)
    }
  }
  return pushed
}

class SeriesBuilder implements PushedSeries {
  readonly series = new Map<string, Map<string, number>>()
  count = 0
  bytes = 0
  isPartial = false

  get isFull(): boolean {
    return this.count >= POINTS_MAX || this.bytes >= PUSH_BYTES_MAX
  }

  set(name: string, labels: string, value: number): void {
    let values = this.series.get(name)
    if (values === undefined) {
      this.series.set(name, (values = new Map<string, number>()))
      this.bytes += MAP_BYTES
    }
    values.set(labels, value)
    this.count++
    this.bytes += ENTRY_BYTES + name.length + labels.length
  }
}

function addMetrics(
  pushed: SeriesBuilder,
  metrics: Iterable<OtlpMetric>,
  isRequested: (name: string) => boolean,
  before: Series,
): void {
  let resource: readonly Attribute[] = []
  let resourceLabels = resource
  let [metricsCount, pointsCount] = [0, 0]
  for (const metric of metrics) {
    if (++metricsCount > POINTS_MAX) return void (pushed.isPartial = true)
    if (!isRequested(metric.name)) continue
    if (metric.points === undefined || metric.name.length > TEXT_LENGTH_MAX) {
      pushed.isPartial = true
      continue
    }
    if (metric.resource !== resource) {
      resource = metric.resource
      resourceLabels = [...new Map(resource.filter(([key]) => resourceLabelNames.has(key)))]
    }
    const name = formatName(metric)
    for (const { attributes, value } of metric.points) {
      if (++pointsCount > POINTS_MAX || pushed.isFull) return void (pushed.isPartial = true)
      const labels = formatLabels([...resourceLabels, ...attributes])
      if (labels === undefined) pushed.isPartial = true
      else if (!metric.isDelta) pushed.set(name, labels, value)
      // One NaN or infinite delta would stay in the sum for good. A delta that a push repeats counts once, because
      // librdkafka sends a metric for each requested prefix that matches it.
      else if (Number.isFinite(value))
        pushed.set(name, labels, (before.get(name)?.get(labels) ?? 0) + value)
    }
  }
}

const toIdentifier = (text: string): string => text.replaceAll(/\W/g, '_')

function formatName({ isCounter, name }: OtlpMetric): string {
  const text = NAME_PREFIX + toIdentifier(name.replace(/^org\.apache\.kafka\./, ''))
  return isCounter && !text.endsWith(COUNTER_SUFFIX) ? text + COUNTER_SUFFIX : text
}

export function isCounterName(name: string): boolean {
  return name.endsWith(COUNTER_SUFFIX)
}

/** Returns undefined if the labels exceed a limit or have odd characters. A shortened label could make two series the same. */
function formatLabels(attributes: readonly Attribute[]): string | undefined {
  if (attributes.length > LABELS_MAX) return undefined
  const labels = new Map<string, string>()
  for (const [key, value] of attributes) {
    if (Math.max(key.length, value.length) > TEXT_LENGTH_MAX || ODD_CHARACTER.test(value))
      return undefined
    // A Prometheus label starts with no digit, and names that start with two underscores are reserved.
    const name = toIdentifier(key).replace(/^(?=[\d_])/, 'key_')
    const isTaken = clientLabelNames.some((own) => own === name)
    labels.set(isTaken ? `exported_${name}` : name, value)
  }
  const names = [...labels.keys()].sort()
  const values = names.map((name) => labels.get(name)!)
  return labelText(names, values).slice(1, -1)
}
