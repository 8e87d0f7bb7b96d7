import {
  Decimal,
  logicalTypes,
  type PrimitiveSchema,
  type Schema,
  type StructSchema,
  type Value,
} from '@samsa/connect/api'

/** The Debezium release whose change events Samsa reproduces. Consumers read it from `source.version`. */
export const DEBEZIUM_VERSION = '3.7.1.Final'

export function required(type: PrimitiveSchema['type']): PrimitiveSchema {
  return { type, isOptional: false }
}

export function optional(type: PrimitiveSchema['type']): PrimitiveSchema {
  return { type, isOptional: true }
}

/** Builds the non-optional Connect schema of a logical type, with schema version 1. */
export function logical(
  type: PrimitiveSchema['type'],
  name: string,
  parameters?: Readonly<Record<string, string>>,
): PrimitiveSchema {
  return { type, isOptional: false, name, version: 1, parameters }
}

/** Builds a non-optional struct schema. Field names must not be numbers, which a JavaScript object would reorder. */
export function struct(
  name: string | undefined,
  fields: Readonly<Record<string, Schema>>,
  version?: number,
): StructSchema {
  return {
    type: 'struct',
    isOptional: false,
    name,
    version,
    fields: Object.entries(fields).map(([field, schema]) => ({ name: field, schema })),
  }
}

/** Builds the schema of a change event's `source`: Debezium's common fields, then the database-specific `fields`. */
export function buildSourceSchema(
  connector: string,
  fields: Readonly<Record<string, Schema>>,
): StructSchema {
  const allowed =
    'true,first,first_in_data_collection,last_in_data_collection,last,false,incremental'
  const snapshot = logical('string', 'io.debezium.data.Enum', { allowed })
  const common = {
    version: required('string'),
    connector: required('string'),
    name: required('string'),
    ts_ms: required('int64'),
    snapshot: { ...snapshot, isOptional: true, defaultValue: 'false' },
    db: required('string'),
    sequence: optional('string'),
    ts_us: optional('int64'),
    ts_ns: optional('int64'),
  }
  return struct(`io.debezium.connector.${connector}.Source`, { ...common, ...fields }, 1)
}

export function buildPointSchema(): StructSchema {
  const fields = {
    x: required('float64'),
    y: required('float64'),
    wkb: optional('bytes'),
    srid: optional('int32'),
  }
  return { ...struct('io.debezium.data.geometry.Point', fields, 1), doc: 'Geometry (POINT)' }
}

export function buildGeometrySchema(kind: 'Geometry' | 'Geography' = 'Geometry'): StructSchema {
  const fields = { wkb: required('bytes'), srid: optional('int32') }
  const name = `io.debezium.data.geometry.${kind}`
  if (kind === 'Geography') return { ...struct(name, fields, 1), doc: kind }
  const text = required('string')
  const extensions: Schema = { type: 'map', isOptional: true, keys: text, values: text }
  return { ...struct(name, { ...fields, extensions }, 2), isOptional: true, doc: kind }
}

/** Returns a filler for a required field without a value, such as a non-key column in the `before` of a delete. */
export function buildEmptyValue(schema: Schema): Value {
  if (schema.isOptional) return null
  if (schema.defaultValue !== undefined && schema.defaultValue !== null) return schema.defaultValue
  if (schema.name === logicalTypes.decimal)
    return new Decimal(0n, Number(schema.parameters?.['scale'] ?? 0))
  switch (schema.type) {
    case 'string':
      return emptyTexts[schema.name ?? ''] ?? ''
    case 'bytes':
      return new Uint8Array(0)
    case 'boolean':
      return false
    case 'array':
      return []
    case 'map':
      return new Map()
    case 'struct':
      if (schema.name === 'io.debezium.data.VariableScaleDecimal')
        return { scale: 0, value: Uint8Array.of(0) }
      return Object.fromEntries(
        schema.fields.map((field) => [field.name, buildEmptyValue(field.schema)]),
      )
    case 'int8':
    case 'int16':
    case 'int32':
    case 'int64':
    case 'float32':
    case 'float64':
      return 0
  }
}

const emptyTexts: Readonly<Record<string, string>> = {
  'io.debezium.time.ZonedTimestamp': '1970-01-01T00:00:00Z',
  'io.debezium.time.ZonedTime': '00:00:00Z',
  'io.debezium.time.IsoDate': '1970-01-01Z',
  'io.debezium.time.IsoTime': '00:00:00Z',
  'io.debezium.time.IsoTimestamp': '1970-01-01T00:00:00Z',
}
