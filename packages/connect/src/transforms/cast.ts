import { javaDouble, javaInteger } from '@samsa/base/settings'
import { narrowInteger } from '@samsa/serde'
import {
  ConfigError,
  DataError,
  Decimal,
  getField,
  type Schema,
  setField,
  type Struct,
  type TransformPlugin,
  type Value,
} from '../api/index.ts'
import { formatAsHeader } from '../converters/value-text.ts'
import {
  cacheBySchema,
  describeType,
  entriesOf,
  fitsInteger,
  integerBits,
  isList,
  replaceNullKeys,
} from '../converters/values.ts'
import {
  copyFields,
  defineForBothParts,
  deriveStruct,
  type PartTransform,
  requireEntries,
  requireStruct,
  requireStructSchema,
} from './record-part.ts'

const TYPES = [
  'int8',
  'int16',
  'int32',
  'int64',
  'float32',
  'float64',
  'boolean',
  'string',
] as const
export type CastType = (typeof TYPES)[number]

export const cast: readonly TransformPlugin[] = defineForBothParts(
  'Cast',
  {
    spec: {
      type: 'list',
      about: 'Pairs such as `age:int32`, or one type for the whole key or value.',
    },
    ...replaceNullKeys,
  },
  (config) => {
    const entries = requireEntries('spec', config.spec).map((entry) => entry.split(':'))
    if (entries.length === 1 && entries[0]!.length === 1)
      return castWhole(parseType(entries[0]![0]!))
    if (entries.some((entry) => entry.length !== 2))
      throw new ConfigError('spec', 'spec must be pairs such as age:int32, or a single type.')
    const casts = new Map(entries.map(([field, type]) => [field!.trim(), parseType(type!)]))
    return castFields(casts, config['replace.null.with.default'])
  },
)

function parseType(text: string): CastType {
  const type = TYPES.find((each) => each === text.trim().toLowerCase())
  if (type !== undefined) return type
  throw new ConfigError('spec', `Cannot cast to '${text}'. The types are ${TYPES.join(', ')}.`)
}

function castSchema(schema: Schema, type: CastType): Schema {
  const defaultValue = castValue(schema.defaultValue ?? null, schema, type) ?? undefined
  return { type, isOptional: schema.isOptional, defaultValue }
}

function castWhole(type: CastType): PartTransform {
  const schemaOf = cacheBySchema((schema: Schema) => {
    // A cast drops the schema name of a logical type such as Decimal, because it would not describe the new type.
    const isLogical = schema.name?.startsWith('org.apache.kafka.connect.data.') === true
    return { ...(isLogical ? { doc: schema.doc } : schema), ...castSchema(schema, type) }
  })
  return (value, schema) =>
    value === null
      ? undefined
      : { value: castValue(value, schema, type), schema: schema && schemaOf(schema) }
}

function castFields(casts: ReadonlyMap<string, CastType>, replacesNull: boolean): PartTransform {
  const planOf = cacheBySchema((schema: Schema) => {
    const { fields } = requireStructSchema(schema, 'Cast')
    const newFields = fields.map((field) => {
      const type = casts.get(field.name)
      return type === undefined ? field : { ...field, schema: castSchema(field.schema, type) }
    })
    return {
      fields,
      changed: fields.filter((field) => casts.has(field.name)),
      schema: { ...deriveStruct(schema, newFields), isOptional: schema.isOptional },
    }
  })
  const change = (struct: Record<string, Struct[string]>, name: string, schema?: Schema): void => {
    const value = getField(struct, name) ?? null
    setField(struct, name, castValue(value, schema, casts.get(name)!, name))
  }
  return (value, schema) => {
    if (value === null) return undefined
    const plan = schema && planOf(schema)
    const struct = copyFields(requireStruct(value, 'Cast'), plan?.fields, replacesNull)
    if (plan === undefined) for (const name of casts.keys()) change(struct, name)
    else for (const field of plan.changed) change(struct, field.name, field.schema)
    return { value: struct, schema: plan?.schema }
  }
}

/** Converts a value as Java does: numbers are truncated and wrap around, but text must fit the type. */
export function castValue(
  value: Value,
  schema: Schema | undefined,
  type: CastType,
  field?: string,
): Value {
  if (value === null) return null
  const isCollection = isList(value) || entriesOf(value) !== undefined
  const result = isCollection ? undefined : convert(value, schema, type)
  if (result !== undefined) return result
  const what = field === undefined ? 'The value' : `Field ${field}`
  throw new DataError(`${what} is ${describeType(value)} that cannot be converted to ${type}.`)
}

function convert(value: Value, schema: Schema | undefined, type: CastType): Value | undefined {
  if (type === 'string') return formatAsHeader(value, schema)
  if (typeof value === 'string') return parseText(value, type)
  const number = typeof value === 'boolean' || value instanceof Date ? Number(value) : value
  if (typeof number !== 'number' && typeof number !== 'bigint' && !(number instanceof Decimal))
    return undefined
  if (type === 'float32' || type === 'float64') {
    const double = Number(number instanceof Decimal ? number.toString() : number)
    return type === 'float32' ? Math.fround(double) : double
  }
  const isFloat = schema?.type === 'float32' || schema?.type === 'float64'
  const bits = type === 'boolean' ? 64 : integerBits[type]
  const whole = BigInt.asIntN(bits, truncate(number, isFloat, bits))
  return type === 'boolean' ? whole !== 0n : narrowInteger(whole)
}

function truncate(value: number | bigint | Decimal, isFloat: boolean, bits: number): bigint {
  if (typeof value === 'bigint') return value
  if (value instanceof Decimal)
    return value.scale > 0
      ? value.unscaled / 10n ** BigInt(value.scale)
      : value.withScale(0).unscaled
  if (!isFloat && Number.isSafeInteger(value)) return BigInt(value)
  if (Number.isNaN(value)) return 0n
  // As in Java, casting a float to an integer clamps it to the range of a long for int64, and of an int otherwise. Only
  // then does a cast to int8 or int16 drop the high bits.
  const limit = bits === 64 ? 2n ** 63n : 2n ** 31n
  if (value >= limit) return limit - 1n
  return value <= -limit ? -limit : BigInt(Math.trunc(value))
}

function parseText(text: string, type: Exclude<CastType, 'string'>): Value | undefined {
  if (type === 'boolean') return text.toLowerCase() === 'true'
  if (type === 'float32' || type === 'float64') {
    const double = javaDouble(text.trim())
    return double !== undefined && type === 'float32' ? Math.fround(double) : double
  }
  const whole = javaInteger(text, 64)
  return whole !== undefined && fitsInteger(whole, integerBits[type])
    ? narrowInteger(whole)
    : undefined
}
