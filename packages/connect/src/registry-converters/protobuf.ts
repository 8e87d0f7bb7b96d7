// Converts values between Connect and protobufjs.
import { narrowInteger } from '@samsa/serde'
import {
  expandMaps,
  type ProtobufField,
  type ProtobufMessage,
  ProtobufSchema,
} from '@samsa/serde/protobuf'
import {
  DataError,
  Decimal,
  getField,
  isStruct,
  logicalTypes,
  type Schema,
  setField,
  type Struct,
  type StructSchema,
  type Value,
} from '../api/index.ts'
import { toDate } from '../converters/value-text.ts'
import {
  applyDefault,
  cacheBySchema,
  DAY_MS,
  describeType,
  entriesOf,
  fitsInteger,
  isList,
  scaleOf,
  timeMsOf,
} from '../converters/values.ts'
import type { Mapping } from './mapping.ts'
import { scrubName, simpleNameOf } from './names.ts'
import {
  enumOf,
  fromProtobufSchema,
  isMapField,
  isWrapper,
  messageOf,
  PROTOBUF_UNION,
  type ProtobufOptions,
  toProtobufSchema,
} from './protobuf-schemas.ts'

/**
 * The latest time that a JavaScript `Date` can hold. Source connectors represent a database's `infinity` timestamp as a
 * larger number, which cannot be converted to a Protobuf time.
 */
const TIME_MS_MAX = 8.64e15

type Message = Record<string, unknown>

export function createProtobufMapping(options: ProtobufOptions): Mapping {
  return {
    describe(schema) {
      const text = toProtobufSchema(schema, options)
      return { text, recordName: new ProtobufSchema({ format: 'PROTOBUF', text }).recordName }
    },
    describeFallback: (schema) =>
      options.nullables === 'auto'
        ? toProtobufSchema(schema, { ...options, nullables: 'none' })
        : undefined,
    createWriter(source, schema) {
      const compiled = new ProtobufSchema(source, expandMaps)
      const named =
        schema?.name === undefined
          ? undefined
          : compiled.findMessage(scrubName(simpleNameOf(schema.name)))
      const message = named ?? compiled.findMessage()!
      return (value) => {
        const written = writeMessage(message, value, schema, options)
        if (written !== undefined) return compiled.encode(message, written)
        throw new DataError(
          `The value is ${describeType(value)}, which is not a Protobuf ${message.name}.`,
        )
      }
    },
    createReader(source) {
      const compiled = new ProtobufSchema(source, expandMaps)
      const schemaOf = cacheBySchema((message: ProtobufMessage) =>
        fromProtobufSchema(message, options),
      )
      return (payload) => {
        const { message, value } = compiled.decode(payload)
        const schema = schemaOf(message)
        return { value: readMessage(message, value as Message, schema), schema }
      }
    },
  }
}

function isUnion(schema: Schema): schema is StructSchema {
  return schema.type === 'struct' && schema.name?.startsWith(PROTOBUF_UNION) === true
}

function toLong(value: number | bigint): { low: number; high: number } {
  const whole = BigInt(value)
  return { low: Number(BigInt.asIntN(32, whole)), high: Number(BigInt.asIntN(32, whole >> 32n)) }
}

/** Converts a Connect value to a Protobuf message. Returns undefined if it does not fit the message type. */
function writeMessage(
  message: ProtobufMessage,
  value: Value,
  schema: Schema | undefined,
  options: ProtobufOptions,
): Message | undefined {
  if (!isStruct(value))
    return isWrapper(message)
      ? { value: writeItem(message.fields['value']!, value, schema, options) }
      : writeLogical(message, value, schema)
  const written: Message = {}
  const add = (struct: Struct, name: string, child: Schema | undefined): void => {
    const member =
      child === undefined
        ? (getField(struct, name) ?? null)
        : applyDefault(getField(struct, name), child, options.replacesNull)
    if (child !== undefined && isUnion(child) && isStruct(member)) {
      for (const each of child.fields) add(member, each.name, each.schema)
      return
    }
    const target = Object.hasOwn(message.fields, name) ? name : scrubName(name)
    if (!Object.hasOwn(message.fields, target)) {
      if (member !== null) options.onLostField?.(name)
      return
    }
    const field = message.fields[target]!
    if (member !== null) written[target] = writeField(field, member, child, options)
    else if (!canBeAbsent(field)) options.onLostNull?.(name)
  }
  if (schema?.type === 'struct')
    for (const field of schema.fields) add(value, field.name, field.schema)
  else for (const name of Object.keys(value)) add(value, name, undefined)
  return written
}

function canBeAbsent(field: ProtobufField): boolean {
  return !field.repeated && (field.hasPresence || messageOf(field) !== undefined)
}

function writeLogical(
  message: ProtobufMessage,
  value: Value,
  schema: Schema | undefined,
): Message | undefined {
  if (value instanceof Decimal) {
    const precision = String(value.unscaled).replace('-', '').length
    return message.name === 'Decimal'
      ? { value: value.toBytes(), precision, scale: value.scale }
      : undefined
  }
  const timeMs = timeMsOf(value, schema)
  if (timeMs === undefined || Math.abs(timeMs) > TIME_MS_MAX) return undefined
  const date = toDate(timeMs)
  const nanos = date.getUTCMilliseconds() * 1e6
  if (message.name === 'Timestamp') return { seconds: toLong(Math.floor(timeMs / 1000)), nanos }
  if (message.name === 'Date')
    return { year: date.getUTCFullYear(), month: date.getUTCMonth() + 1, day: date.getUTCDate() }
  const hours = Math.floor(timeMs / 3_600_000)
  return message.name === 'TimeOfDay'
    ? { hours, minutes: date.getUTCMinutes(), seconds: date.getUTCSeconds(), nanos }
    : undefined
}

function failField(field: ProtobufField, value: Value): never {
  throw new DataError(
    `Field ${field.name} is ${describeType(value)}, which is not valid for the Protobuf type ${field.type}. Correct the value, or use AvroConverter or JsonConverter.`,
  )
}

function writeField(
  field: ProtobufField,
  value: Value,
  schema: Schema | undefined,
  options: ProtobufOptions,
): unknown {
  if (!field.repeated) return writeItem(field, value, schema, options)
  if (isList(value))
    return value.map((item) =>
      writeItem(field, item, schema?.type === 'array' ? schema.items : undefined, options),
    )
  const entries = (isMapField(field) ? entriesOf(value) : undefined) ?? failField(field, value)
  const [keyField, valueField] = messageOf(field)!.fieldsArray
  const map = schema?.type === 'map' ? schema : undefined
  if (!canBeAbsent(valueField!) && entries.some(([, item]) => item === null))
    options.onLostNull?.(field.name)
  return entries.map(([key, item]) => ({
    key: writeItem(keyField!, key, map?.keys, options),
    value: item === null ? undefined : writeField(valueField!, item, map?.values, options),
  }))
}

function writeItem(
  field: ProtobufField,
  value: Value,
  schema: Schema | undefined,
  options: ProtobufOptions,
): unknown {
  const message = messageOf(field)
  const written =
    message === undefined
      ? writeScalar(field, value)
      : writeMessage(message, value, schema, options)
  return written ?? failField(field, value)
}

function writeScalar(field: ProtobufField, value: Value): unknown {
  const { type } = field
  const symbols = enumOf(field)?.values
  if (symbols !== undefined)
    return typeof value === 'string' && Object.hasOwn(symbols, value) ? symbols[value] : undefined
  if (type === 'string') return typeof value === 'string' ? value : undefined
  if (type === 'bool') return typeof value === 'boolean' ? value : undefined
  if (type === 'bytes') return value instanceof Uint8Array ? value : undefined
  if (type === 'float' || type === 'double') return typeof value === 'number' ? value : undefined
  if (!fitsInteger(value, 64)) return undefined
  if (type.endsWith('64')) return toLong(value)
  const fits =
    type === 'uint32' || type === 'fixed32' ? value >= 0 && value < 2 ** 32 : fitsInteger(value, 32)
  return fits ? Number(value) : undefined
}

/** Connect has no unsigned type, so a `uint64` from 2^63 is negative, as in Java. */
function readLong(long: unknown): number | bigint {
  return narrowInteger(BigInt.asIntN(64, BigInt(String(long as bigint))))
}

function readMessage(message: ProtobufMessage, decoded: Message, schema: Schema): Value {
  const number = (name: string): number => Number(readLong(decoded[name]))
  if (schema.name === logicalTypes.decimal) {
    const scale = scaleOf({ ...schema, parameters: { scale: String(number('scale')) } })
    return Decimal.fromBytes(Buffer.from(decoded['value'] as Uint8Array), scale)
  }
  if (schema.name === logicalTypes.date)
    return toDate(0).setUTCFullYear(number('year'), number('month') - 1, number('day')) / DAY_MS
  if (schema.name === logicalTypes.timestamp)
    return number('seconds') * 1000 + Math.floor(number('nanos') / 1e6)
  if (schema.name === logicalTypes.time)
    return (
      ((number('hours') * 60 + number('minutes')) * 60 + number('seconds')) * 1000 +
      Math.floor(number('nanos') / 1e6)
    )
  if (schema.type !== 'struct') return readItem(message.fields['value']!, decoded['value'], schema)
  const struct: Record<string, Value> = {}
  for (const { name, schema: child } of schema.fields) {
    const value = isUnion(child)
      ? readMessage(message, decoded, child)
      : readField(message.fields[name]!, decoded, child)
    const isUnset =
      isUnion(child) && Object.values(value as Struct).every((member) => member === null)
    setField(struct, name, isUnset ? null : value)
  }
  return struct
}

function readField(field: ProtobufField, decoded: Message, schema: Schema): Value {
  const value = decoded[field.name]
  if (schema.type === 'array')
    return (value as unknown[]).map((item) => readItem(field, item, schema.items))
  if (schema.type === 'map') {
    const [keyField, valueField] = messageOf(field)!.fieldsArray
    return new Map(
      (value as Message[]).map((entry) => [
        readField(keyField!, entry, schema.keys),
        readField(valueField!, entry, schema.values),
      ]),
    )
  }
  if (Object.hasOwn(decoded, field.name)) return readItem(field, value, schema)
  return canBeAbsent(field) ? null : readItem(field, field.typeDefault, schema)
}

function readItem(field: ProtobufField, value: unknown, schema: Schema): Value {
  const [message, enumeration] = [messageOf(field), enumOf(field)]
  if (message !== undefined) return readMessage(message, value as Message, schema)
  if (enumeration !== undefined)
    return (
      enumeration.valuesById[value as number] ??
      `UNKNOWN_ENUM_VALUE_${enumeration.name}_${value as number}`
    )
  if (schema.type === 'bytes') return Buffer.from(value as Uint8Array)
  return schema.type === 'int64' ? readLong(value) : (value as Value)
}
