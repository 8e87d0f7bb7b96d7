/** Converts the metrics of one push to Prometheus series. */
import { labelText } from '@samsa/base'
import type { Attribute, OtlpMetric } from './otlp.ts'

/** The value of each series, by metric name and then by label text, which has no braces and may be empty. */
export type Series = ReadonlyMap<string, ReadonlyMap<string, number>>

export interface PushedSeries {
  readonly series: Series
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

/** A Java consumer reports about six data points per partition. This many take 20 ms to decode. */
export const POINTS_MAX = 5000
export const TEXT_LENGTH_MAX = 255
const LABELS_MAX = 16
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

/**
 * Builds a client's series from a push. Deltas are added to the values in `before`. A series that the push lacks ends,
 * as when a consumer has lost a partition.
 */
export function buildSeries(
  metrics: Iterable<OtlpMetric>,
  isRequested: (name: string) => boolean,
  before: Series | undefined,
): PushedSeries {
  const series = new Map<string, Map<string, number>>()
  let [bytes, metricsCount, pointsCount, isPartial] = [0, 0, 0, false]
  let resource: readonly Attribute[] = []
  let resourceLabels = resource
  for (const metric of metrics) {
    if (++metricsCount > POINTS_MAX) return { series, bytes, isPartial: true }
    if (!isRequested(metric.name)) continue
    if (metric.points === undefined || metric.name.length > TEXT_LENGTH_MAX) {
      isPartial = true
      continue
    }
    if (metric.resource !== resource) {
      resource = metric.resource
      resourceLabels = [...new Map(resource.filter(([key]) => resourceLabelNames.has(key)))]
    }
    const name = formatName(metric)
    for (const { attributes, value } of metric.points) {
      if (++pointsCount > POINTS_MAX) return { series, bytes, isPartial: true }
      const labels = formatLabels([...resourceLabels, ...attributes])
      isPartial ||= labels === undefined
      // One NaN or infinite delta would stay in the sum for good.
      if (labels === undefined || (metric.isDelta && !Number.isFinite(value))) continue
      let values = series.get(name)
      if (values === undefined) {
        series.set(name, (values = new Map<string, number>()))
        bytes += MAP_BYTES + name.length
      }
      const base = metric.isDelta ? (values.get(labels) ?? before?.get(name)?.get(labels)) : 0
      values.set(labels, (base ?? 0) + value)
      bytes += ENTRY_BYTES + labels.length
    }
  }
  return { series, bytes, isPartial }
}

const toIdentifier = (text: string): string => text.replaceAll(/\W/g, '_')

function formatName({ isCounter, name }: OtlpMetric): string {
  const text = NAME_PREFIX + toIdentifier(name.replace(/^org\.apache\.kafka\./, ''))
  return isCounter && !text.endsWith(COUNTER_SUFFIX) ? text + COUNTER_SUFFIX : text
}

export function isCounterName(name: string): boolean {
  return name.endsWith(COUNTER_SUFFIX)
}

/** Returns undefined if the labels exceed a limit. A shortened label could make two series the same. */
function formatLabels(attributes: readonly Attribute[]): string | undefined {
  if (attributes.length > LABELS_MAX) return undefined
  const labels = new Map<string, string>()
  for (const [key, value] of attributes) {
    if (Math.max(key.length, value.length) > TEXT_LENGTH_MAX) return undefined
    // A Prometheus label starts with no digit, and names that start with two underscores are reserved.
    const name = toIdentifier(key).replace(/^(?=[\d_])/, 'key_')
    const isTaken = clientLabelNames.some((own) => own === name)
    labels.set(isTaken ? `exported_${name}` : name, value)
  }
  const names = [...labels.keys()].sort()
  const values = names.map((name) => labels.get(name)!)
  return labelText(names, values).slice(1, -1)
}
