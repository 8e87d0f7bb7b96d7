import {
  getMember,
  isJsonArray,
  isJsonObject,
  type Json,
  JsonNumber,
  type JsonObject,
  narrowInteger,
  numberTextOf,
  readFloat,
  setMember,
} from '@samsa/serde'
import {
  DataError,
  Decimal,
  type Field,
  logicalTypes,
  type MapSchema,
  type PrimitiveSchema,
  type Schema,
  setField,
  type StructSchema,
  type Value,
} from '../api/index.ts'
import {
  applyDefault,
  failMismatch,
  fitsInteger,
  integerBits,
  joinPath,
  scaleOf,
} from './values.ts'

export type JsonReader = (json: Json | undefined) => Value
type CompileReader = (schema: Schema, name: string) => JsonReader

export interface JsonReaderOptions {
  readonly replacesNull: boolean
}

type ReadPresent = (json: Json) => Value
type Fail = (json: Json) => never

/**
 * Compiles a function that reads JSON by a schema. A value of the wrong type or range is an error. Apache's
 * JsonConverter reads it as 0, false or null, or drops its high bits.
 */
export function compileJsonReader(schema: Schema, options: JsonReaderOptions): JsonReader {
  const open = new Map<Schema, JsonReader>()
  const compile = (each: Schema, path: string): JsonReader => {
    const known = open.get(each)
    if (known !== undefined) return known
    const fail: Fail = (json) => failMismatch(each, path, json instanceof JsonNumber ? 0 : json)
    const reader: JsonReader = (json) => {
      if (json !== null && json !== undefined) return read(json)
      return applyDefault(json, each, options.replacesNull) ?? (each.isOptional ? null : fail(null))
    }
    open.set(each, reader)
    const compileChild: CompileReader = (child, name) => compile(child, joinPath(path, name))
    const read = compilePresent(each, compileChild, fail)
    open.delete(each)
    return reader
  }
  return compile(schema, '')
}

function compilePresent(schema: Schema, compile: CompileReader, fail: Fail): ReadPresent {
  switch (schema.type) {
    case 'int8':
    case 'int16':
    case 'int32':
    case 'int64': {
      const bits = integerBits[schema.type]
      return (json) => {
        const value = json instanceof JsonNumber ? readWhole(json.text) : json
        return fitsInteger(value, bits) ? value : fail(json)
      }
    }
    case 'float32':
      return (json) => readFloat(json, 32) ?? fail(json)
    case 'float64':
      return (json) => readFloat(json, 64) ?? fail(json)
    case 'boolean':
    case 'string':
      return (json) => (typeof json === schema.type ? (json as Value) : fail(json))
    case 'bytes': {
      if (schema.name !== logicalTypes.decimal) return (json) => readBase64(json) ?? fail(json)
      const scale = scaleOf(schema)
      return (json) => readDecimal(json, scale) ?? fail(json)
    }
    case 'array': {
      const readItem = compile(schema.items, '*')
      return (json) => (isJsonArray(json) ? json.map(readItem) : fail(json))
    }
    case 'map':
      return compileMap(schema, compile, fail)
    case 'struct':
      return compileStruct(schema, compile, fail)
  }
}

/** Reads a whole number that is written with a fraction or an exponent, such as `1e3`. */
function readWhole(text: string): number | bigint | undefined {
  try {
    return narrowInteger(Decimal.parse(text).withScale(0).unscaled)
  } catch {
    return undefined
  }
}

function readBase64(json: Json): Buffer | undefined {
  const isBase64 = typeof json === 'string' && /^[A-Za-z0-9+/\s]*={0,2}$/.test(json)
  return isBase64 ? Buffer.from(json, 'base64') : undefined
}

function readDecimal(json: Json, scale: number): Decimal | undefined {
  const bytes = readBase64(json)
  if (bytes !== undefined) return bytes.length === 0 ? undefined : Decimal.fromBytes(bytes, scale)
  let decimal: Decimal | undefined
  try {
    decimal = Decimal.parse(numberTextOf(json) ?? '')
    return decimal.withScale(scale)
  } catch {
    // A decimal with more places than its schema's scale keeps them, as in Apache's JsonConverter.
    return decimal
  }
}

function compileMap(schema: MapSchema, compile: CompileReader, fail: Fail): ReadPresent {
  const readKey = compile(schema.keys, 'key')
  const readItem = compile(schema.values, 'value')
  if (schema.keys.type === 'string')
    return (json) =>
      isJsonObject(json)
        ? new Map(Object.entries(json).map(([key, item]) => [key, readItem(item)]))
        : fail(json)
  const readEntry = (entry: Json): [Value, Value] =>
    isJsonArray(entry) && entry.length === 2 ? [readKey(entry[0]), readItem(entry[1])] : fail(entry)
  return (json) => (isJsonArray(json) ? new Map(json.map(readEntry)) : fail(json))
}

function compileStruct(schema: StructSchema, compile: CompileReader, fail: Fail): ReadPresent {
  const fields = schema.fields.map(({ name, schema: fieldSchema }) => ({
    name,
    isInherited: name in Object.prototype,
    read: compile(fieldSchema, name),
  }))
  return (json) => {
    if (!isJsonObject(json)) return fail(json)
    const struct: Record<string, Value> = {}
    for (const { name, isInherited, read } of fields) {
      if (isInherited) setField(struct, name, read(getMember(json, name)))
      else struct[name] = read(json[name])
    }
    return struct
  }
}

const PRIMITIVE_TYPES: ReadonlyMap<Json | undefined, PrimitiveSchema['type']> = new Map([
  ['int8', 'int8'],
  ['int16', 'int16'],
  ['int32', 'int32'],
  ['int64', 'int64'],
  ['float', 'float32'],
  ['double', 'float64'],
  ['boolean', 'boolean'],
  ['string', 'string'],
  ['bytes', 'bytes'],
])

export function textOf(json: Json | undefined): string | undefined {
  return typeof json === 'string' ? json : undefined
}

/** Reads the `schema` member of JsonConverter's envelope. */
export function readJsonSchema(json: Json | undefined): Schema {
  if (!isJsonObject(json) || typeof json['type'] !== 'string')
    throw new DataError('Every schema in the "schema" member must be an object with a "type".')
  const schema: Schema = {
    ...readShape(json),
    isOptional: json['optional'] === true,
    name: textOf(json['name']),
    version: Number.isInteger(json['version']) ? (json['version'] as number) : undefined,
    doc: textOf(json['doc']),
    parameters: readParameters(json['parameters']),
  }
  if ((json['default'] ?? null) === null) return schema
  const read = compileJsonReader(schema, { replacesNull: false })
  return { ...schema, defaultValue: read(json['default']) }
}

function readShape(json: JsonObject): Schema {
  const { type, items, keys, values, fields } = json
  const isOptional = false
  if (type === 'array') return { type, isOptional, items: readJsonSchema(items) }
  if (type === 'map')
    return { type, isOptional, keys: readJsonSchema(keys), values: readJsonSchema(values) }
  if (type === 'struct') return { type, isOptional, fields: readFields(fields) }
  const primitive = PRIMITIVE_TYPES.get(type)
  if (primitive !== undefined) return { type: primitive, isOptional }
  throw new DataError(`Unknown schema type: ${textOf(type)?.slice(0, 40)}`)
}

function readFields(json: Json | undefined): Field[] {
  if (!isJsonArray(json)) throw new DataError('A struct schema needs an array of "fields".')
  const names = new Set<string>()
  return json.map((field) => {
    const name = isJsonObject(field) ? textOf(field['field']) : undefined
    if (name === undefined || names.has(name))
      throw new DataError('Every field of a struct schema needs a name of its own in "field".')
    names.add(name)
    return { name, schema: readJsonSchema(field) }
  })
}

export function readParameters(json: Json | undefined): Record<string, string> | undefined {
  if (!isJsonObject(json) || Object.keys(json).length === 0) return undefined
  const parameters: Record<string, string> = {}
  for (const [key, value] of Object.entries(json)) {
    if (typeof value !== 'string') throw new DataError('Schema parameters must be strings.')
    setMember(parameters, key, value)
  }
  return parameters
}
