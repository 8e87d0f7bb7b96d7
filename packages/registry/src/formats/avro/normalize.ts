/** The order and spelling of properties and defaults in Confluent's normalized form of an Avro schema. */
import {
  type AvroType,
  type FixedType,
  type JsonMembers,
  type JsonNode,
  logicalTypeOf,
  type PrimitiveType,
} from '@samsa/serde/avro-schema'
import { shortenFloat } from '@samsa/serde'

/** Sorts properties by name, after those that define a valid logical type of `type`. */
export function normalizeProperties(properties: JsonMembers, type?: AvroType): JsonMembers {
  if (properties.size === 0) return properties
  const keys = [
    ...(type === undefined ? [] : listLogicalKeys(type)),
    ...[...properties.keys()].sort(),
  ]
  return new Map(keys.map((key) => [key, normalizeValue(properties.get(key)!)]))
}

function listLogicalKeys(type: AvroType): string[] {
  const name = logicalTypeOf(type)
  if (name === 'decimal') return listDecimalKeys(type as PrimitiveType | FixedType)
  return name === undefined ? [] : ['logicalType']
}

function listDecimalKeys(type: PrimitiveType | FixedType): string[] {
  const precision = type.properties.get('precision')
  const scale = type.properties.get('scale') ?? 0n
  if (typeof precision !== 'bigint' || typeof scale !== 'bigint') return []
  const precisionMax = type.kind === 'fixed' ? Math.log10(2) * (8 * type.size - 1) : 2 ** 31 - 1
  if (precision < 1 || precision > precisionMax || scale < 0 || scale > precision) return []
  return scale === 0n ? ['logicalType', 'precision'] : ['logicalType', 'precision', 'scale']
}

/**
 * Sorts the members of objects, and writes the numbers of a float or a double with a fraction. A default that does not
 * match its type, or the first branch of its union, is kept. Confluent drops it, which changes what the schema can read.
 */
export function normalizeValue(value: JsonNode, declared?: AvroType): JsonNode {
  const type = declared?.kind === 'union' ? declared.branches[0] : declared
  if (Array.isArray(value))
    return value.map((item) =>
      normalizeValue(item, type?.kind === 'array' ? type.element : undefined),
    )
  if (value instanceof Map) {
    const typeOf = (key: string): AvroType | undefined => {
      if (type?.kind === 'record') return type.fields.get(key)?.type
      return type?.kind === 'map' ? type.element : undefined
    }
    const keys = [...value.keys()].sort()
    return new Map(keys.map((key) => [key, normalizeValue(value.get(key)!, typeOf(key))]))
  }
  if (typeof value !== 'bigint' && typeof value !== 'number') return value
  if (type?.kind !== 'float') return type?.kind === 'double' ? Number(value) : value
  const float = Math.fround(Number(value))
  return Number.isFinite(float) && float !== 0 ? shortenFloat(float) : float
}
