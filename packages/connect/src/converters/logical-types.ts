/**
 * Connect has only four of Avro's logical types. A value of any other keeps its underlying type, as in Confluent's
 * converter, and a parameter of its schema names the logical type for the sinks.
 */
import { logicalTypes, type Schema } from '../api/index.ts'

export const LOGICAL_TYPE_PARAMETER = 'logicalType'

/** Avro's names of Connect's own logical types, by schema name. */
export const CONNECT_LOGICAL_TYPES: ReadonlyMap<string | undefined, string> = new Map([
  [logicalTypes.decimal, 'decimal'],
  [logicalTypes.date, 'date'],
  [logicalTypes.time, 'time-millis'],
  [logicalTypes.timestamp, 'timestamp-millis'],
])

/** The parameter counts only on these types, because a transform such as Cast may have changed the type. */
const OTHER_LOGICAL_TYPES: Readonly<Partial<Record<Schema['type'], RegExp>>> = {
  int64: /^(time-micros|(local-)?timestamp-(millis|micros|nanos))$/,
  bytes: /^(big-decimal|duration|uuid)$/,
  string: /^uuid$/,
}

/** Returns Avro's name of a schema's logical type, such as `date` or `timestamp-micros`. */
export function avroLogicalTypeOf({ type, name, parameters }: Schema): string | undefined {
  const other = parameters?.[LOGICAL_TYPE_PARAMETER] ?? ''
  return (
    CONNECT_LOGICAL_TYPES.get(name) ?? (OTHER_LOGICAL_TYPES[type]?.test(other) ? other : undefined)
  )
}

/** Returns the nanoseconds in one unit of a date, time or timestamp, given Avro's name of its logical type. */
export function unitNanosOf(logicalType: string | undefined): bigint | undefined {
  if (logicalType === 'date') return 86_400_000_000_000n
  if (logicalType?.endsWith('-millis')) return 1_000_000n
  if (logicalType?.endsWith('-micros')) return 1000n
  return logicalType?.endsWith('-nanos') ? 1n : undefined
}
