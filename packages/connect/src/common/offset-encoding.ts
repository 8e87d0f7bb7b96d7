import { tryParseJson } from '@samsa/base'
import { DataError, type OffsetFields } from '../api/index.ts'

export interface OffsetKey {
  readonly connector: string
  readonly partition: OffsetFields
}

type Entry = [string, OffsetFields[string]]

/** Returns the key of a record in an offsets topic: `["connector",{"field":"value"}]`. */
export function encodeOffsetKey(connector: string, partition: OffsetFields): Uint8Array {
  const fields = stringifyFields(inJavaOrder(Object.entries(partition)))
  return new TextEncoder().encode(`[${JSON.stringify(connector)},${fields}]`)
}

/** Returns the value of a record in an offsets topic. Null is a tombstone. */
export function encodeOffsetValue(offset: OffsetFields | null): Uint8Array | null {
  if (offset === null) return null
  return new TextEncoder().encode(stringifyFields(inJavaOrder(Object.entries(offset))))
}

/** Decodes a key of the offsets topic. Returns undefined unless it has a connector's name and a source partition. */
export function decodeOffsetKey(bytes: Uint8Array | null): OffsetKey | undefined {
  const parsed = parseJson(bytes)
  if (!Array.isArray(parsed) || parsed.length !== 2) return undefined
  const [connector, partition] = parsed as unknown[]
  return typeof connector === 'string' && isOffsetFields(partition)
    ? { connector, partition }
    : undefined
}

/** Decodes a value of the offsets topic. Returns null for a tombstone, and undefined if it is malformed. */
export function decodeOffsetValue(bytes: Uint8Array | null): OffsetFields | null | undefined {
  const parsed = bytes === null ? null : parseJson(bytes)
  return parsed === null || isOffsetFields(parsed) ? parsed : undefined
}

/** Returns a text that is the same for equal source partitions, whatever the order of their fields. */
export function partitionIdOf(partition: OffsetFields): string {
  return stringifyFields(Object.entries(partition).toSorted(([a], [b]) => (a < b ? -1 : 1)))
}

/** Whether a value is a flat JSON object, as source partitions and offsets must be. */
export function isOffsetFields(value: unknown): value is OffsetFields {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false
  return Object.values(value).every(isFieldValue)
}

function isFieldValue(value: unknown): boolean {
  if (typeof value === 'number') return Number.isFinite(value)
  return value === null || ['string', 'bigint', 'boolean'].includes(typeof value)
}

function stringifyFields(entries: readonly Entry[]): string {
  const fields = entries.map(([name, value]) => {
    if (!isFieldValue(value)) {
      const allowed = 'a string, a finite number, a boolean or null'
      throw new DataError(`The field "${name}" of a source partition or offset must be ${allowed}.`)
    }
    return `${JSON.stringify(name)}:${typeof value === 'bigint' ? value : JSON.stringify(value)}`
  })
  return `{${fields.join(',')}}`
}

/**
 * Orders fields as a `java.util.HashMap` does. Apache's worker compares keys byte by byte, and so do partitioning and
 * compaction, so a source partition must get the same bytes as from a Java connector.
 */
function inJavaOrder(entries: readonly Entry[]): readonly Entry[] {
  let buckets = 16
  while (entries.length > buckets * 0.75) buckets *= 2
  const bucketOf = (name: string): number => {
    let hash = 0
    for (let at = 0; at < name.length; at++) hash = (Math.imul(hash, 31) + name.charCodeAt(at)) | 0
    return (hash ^ (hash >>> 16)) & (buckets - 1)
  }
  return entries.toSorted(([a], [b]) => bucketOf(a) - bucketOf(b))
}

function parseJson(bytes: Uint8Array | null): unknown {
  if (bytes === null) return undefined
  return tryParseJson(new TextDecoder().decode(bytes), keepLargeIntegers)
}

function keepLargeIntegers(_key: string, value: unknown, context?: { source?: string }): unknown {
  if (typeof value !== 'number' || Number.isSafeInteger(value)) return value
  const text = context?.source ?? ''
  return /^-?\d+$/.test(text) ? BigInt(text) : value
}
