import {
  type ConfigKeys,
  type ConfigOf,
  type ConnectRecord,
  ConfigError,
  DataError,
  defineTransform,
  type Field,
  getField,
  isStruct,
  type Schema,
  setField,
  type Struct,
  type StructSchema,
  type TransformPlugin,
  type TypedValue,
  type Value,
} from '../api/index.ts'
import { applyDefault, describeType, isMap } from '../converters/values.ts'

export const PACKAGE = 'org.apache.kafka.connect.transforms'

export interface Changed extends TypedValue {
  readonly headers?: ConnectRecord['headers']
}

/** Changes a record's key or value. Returns undefined to leave the record as it is. */
export type PartTransform = (
  value: Value,
  schema: Schema | undefined,
  record: ConnectRecord,
) => Changed | undefined

/** Defines the `$Key` and `$Value` variants of a transform. */
export function defineForBothParts<const Keys extends ConfigKeys>(
  name: string,
  config: Keys,
  create: (config: ConfigOf<Keys>) => PartTransform,
): TransformPlugin[] {
  return (['Key', 'Value'] as const).map((part) =>
    defineTransform({
      name: `${PACKAGE}.${name}$${part}`,
      config,
      create(context) {
        const apply = create(context.config)
        return (record) => {
          const changed =
            part === 'Key'
              ? apply(record.key ?? null, record.keySchema, record)
              : apply(record.value, record.valueSchema, record)
          if (changed === undefined) return record
          const { value, schema, headers = record.headers } = changed
          return part === 'Key'
            ? { ...record, key: value, keySchema: schema, headers }
            : { ...record, value, valueSchema: schema, headers }
        }
      },
    }),
  )
}

/**
 * Returns a record's key or value as a struct. Throws `DataError` unless it is a struct, a JSON object or a map with
 * string keys. `purpose` is the transform's name, for the error message.
 */
export function requireStruct(value: Value, purpose: string): Struct {
  if (isStruct(value)) return value
  if (isMap(value) && [...value.keys()].every((key) => typeof key === 'string'))
    return Object.fromEntries(value as ReadonlyMap<string, Value>)
  const advice =
    value === null
      ? 'Skip tombstones with the predicate RecordIsTombstone and negate=true.'
      : 'Check the converter, or wrap the value with HoistField.'
  throw new DataError(
    `${purpose} needs a struct or a JSON object, but found ${describeType(value)}. ${advice}`,
  )
}

export function requireStructSchema(schema: Schema, purpose: string): StructSchema {
  if (schema.type === 'struct') return schema
  throw new DataError(
    `${purpose} needs a struct, but the schema is ${schema.type.toUpperCase()}. ` +
      'Check the converter, or wrap the value with HoistField.',
  )
}

export function requireField(schema: StructSchema, name: string, purpose: string): Field {
  const field = schema.fields.find((each) => each.name === name)
  if (field !== undefined) return field
  throw new DataError(`Unknown field: ${name}. ${purpose} needs it in the record's schema.`)
}

export function requireEntries(key: string, list: readonly string[]): readonly string[] {
  if (list.length > 0 && !list.includes('')) return list
  throw new ConfigError(key, `${key} needs at least one entry, and none may be empty.`)
}

/** Builds a required struct with the name, version, doc and parameters of another schema. */
export function deriveStruct(source: Schema, fields: readonly Field[]): StructSchema {
  const names = new Set<string>()
  for (const field of fields) {
    if (names.has(field.name))
      throw new DataError(`The transform would give a struct two fields named ${field.name}.`)
    names.add(field.name)
  }
  const { name, version, doc, parameters } = source
  return { type: 'struct', isOptional: false, name, version, doc, parameters, fields }
}

export function readField(struct: Struct, field: Field, replacesNull: boolean): Value {
  return applyDefault(getField(struct, field.name), field.schema, replacesNull)
}

/** Returns a mutable, shallow copy of a struct with only the fields in `fields`, or with all if that is undefined. */
export function copyFields(
  struct: Struct,
  fields: readonly Field[] | undefined,
  replacesNull: boolean,
): Record<string, Value | undefined> {
  if (fields === undefined) return { ...struct }
  const copy: Record<string, Value | undefined> = {}
  for (const field of fields) setField(copy, field.name, readField(struct, field, replacesNull))
  return copy
}
