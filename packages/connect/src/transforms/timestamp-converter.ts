import { narrowInteger } from '@samsa/serde'
import {
  ConfigError,
  DataError,
  getField,
  logicalTypes,
  type Schema,
  setField,
  type TransformPlugin,
  type Value,
} from '../api/index.ts'
import { avroLogicalTypeOf, unitNanosOf } from '../converters/logical-types.ts'
import {
  cacheBySchema,
  DAY_MS,
  describeType,
  fitsInteger,
  replaceNullKeys,
  timeMsOf,
} from '../converters/values.ts'
import { compileDateFormat, type DateFormat } from './date-format.ts'
import {
  copyFields,
  defineForBothParts,
  deriveStruct,
  requireStruct,
  requireStructSchema,
} from './record-part.ts'

const TARGETS = {
  string: { type: 'string' },
  unix: { type: 'int64' },
  Date: { type: 'int32', name: logicalTypes.date, version: 1 },
  Time: { type: 'int32', name: logicalTypes.time, version: 1 },
  Timestamp: { type: 'int64', name: logicalTypes.timestamp, version: 1 },
} as const

const UNIT_NS = {
  seconds: 1_000_000_000n,
  milliseconds: 1_000_000n,
  microseconds: 1000n,
  nanoseconds: 1n,
} as const

const DEBEZIUM_UNIT_NS: ReadonlyMap<string | undefined, bigint> = new Map([
  ['io.debezium.time.Timestamp', UNIT_NS.milliseconds],
  ['io.debezium.time.MicroTime', UNIT_NS.microseconds],
  ['io.debezium.time.MicroTimestamp', UNIT_NS.microseconds],
  ['io.debezium.time.NanoTime', UNIT_NS.nanoseconds],
  ['io.debezium.time.NanoTimestamp', UNIT_NS.nanoseconds],
])

interface Conversion {
  readonly target: keyof typeof TARGETS
  readonly unitNs: bigint
  readonly dateFormat: DateFormat | undefined
  /** How error messages refer to the timestamp being converted: "the value" or "field NAME". */
  readonly subject: string
}

export const timestampConverter: readonly TransformPlugin[] = defineForBothParts(
  'TimestampConverter',
  {
    'target.type': {
      type: 'string',
      oneOf: ['string', 'unix', 'Date', 'Time', 'Timestamp'],
      about: 'The type to convert to.',
    },
    field: {
      type: 'string',
      default: '',
      about: 'The field, or empty for the whole key or value.',
    },
    format: {
      type: 'string',
      default: '',
      about: "A pattern of Java's SimpleDateFormat, for reading or writing a string in UTC.",
    },
    'unix.precision': {
      type: 'string',
      default: 'milliseconds',
      oneOf: ['seconds', 'milliseconds', 'microseconds', 'nanoseconds'],
      about: 'The unit of a Unix time whose schema has none.',
    },
    ...replaceNullKeys,
  },
  (config) => {
    const { field: name, format, 'target.type': target } = config
    if (target === 'string' && format === '')
      throw new ConfigError('format', 'TimestampConverter needs a format to write a string.')
    const conversion: Conversion = {
      target,
      unitNs: UNIT_NS[config['unix.precision']],
      dateFormat: format === '' ? undefined : compileDateFormat('format', format),
      subject: name === '' ? 'the value' : `field ${name}`,
    }
    const targetOf = cacheBySchema(({ isOptional }: Schema): Schema => ({
      ...TARGETS[target],
      isOptional,
    }))
    if (name === '')
      return (value, schema) => ({
        value: convert(value, schema, conversion),
        schema: schema && targetOf(schema),
      })
    const planOf = cacheBySchema((schema: Schema) => {
      const { fields } = requireStructSchema(schema, 'TimestampConverter')
      const changed = fields.map((field) =>
        field.name === name ? { name, schema: targetOf(field.schema) } : field,
      )
      return {
        fields,
        source: fields.find((field) => field.name === name)?.schema,
        schema: { ...deriveStruct(schema, changed), isOptional: schema.isOptional },
      }
    })
    return (value, schema) => {
      const plan = schema && planOf(schema)
      if (value === null) return { value, schema: plan?.schema }
      const struct = requireStruct(value, 'TimestampConverter')
      const copy = copyFields(struct, plan?.fields, config['replace.null.with.default'])
      if (plan === undefined || plan.source !== undefined)
        setField(copy, name, convert(getField(copy, name) ?? null, plan?.source, conversion))
      return { value: copy, schema: plan?.schema }
    }
  },
)

function readTimeMs(value: Value, schema: Schema | undefined, conversion: Conversion): number {
  const { dateFormat, unitNs, subject } = conversion
  if (typeof value === 'string') {
    const parsed = dateFormat?.parse(value)
    if (parsed !== undefined) return parsed
    throw new DataError(`TimestampConverter cannot parse ${subject}. Check its format.`)
  }
  const timeMs = timeMsOf(value, schema)
  if (timeMs !== undefined) return timeMs
  const ownUnitNs =
    schema && (DEBEZIUM_UNIT_NS.get(schema.name) ?? unitNanosOf(avroLogicalTypeOf(schema)))
  if (fitsInteger(value, 64) && (schema === undefined || schema.type === 'int64'))
    return Number((BigInt(value) * (ownUnitNs ?? unitNs)) / UNIT_NS.milliseconds)
  const found = schema?.type.toUpperCase() ?? describeType(value)
  throw new DataError(
    `TimestampConverter reads a string, INT64, Date, Time or Timestamp, but ${subject} is ${found}.`,
  )
}

function convert(value: Value, schema: Schema | undefined, conversion: Conversion): Value {
  if (value === null) return null
  const timeMs = readTimeMs(value, schema, conversion)
  const days = Math.floor(timeMs / DAY_MS)
  switch (conversion.target) {
    case 'string':
      return conversion.dateFormat!.format(timeMs)
    case 'unix':
      return narrowInteger((BigInt(timeMs) * UNIT_NS.milliseconds) / conversion.unitNs)
    case 'Date':
      return schema === undefined ? new Date(days * DAY_MS) : days
    case 'Time':
      return schema === undefined ? new Date(timeMs - days * DAY_MS) : timeMs - days * DAY_MS
    case 'Timestamp':
      return schema === undefined ? new Date(timeMs) : timeMs
  }
}
