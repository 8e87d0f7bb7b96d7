// Maps Connect's data model to Protobuf, and converts Connect values to messages.
import { toBuffer } from '@samsa/base'
import { parseJson, shortenFloat, translateErrors } from '@samsa/serde'
import {
  type Element,
  type EnumType,
  type FieldType,
  type MessageType,
  type MessageValue,
  protobufFromJson,
  ProtobufSchema,
} from '@samsa/serde/protobuf'
import { fitInteger } from '@samsa/serde/protobuf-parser'
import {
  DataError,
  Decimal,
  getField,
  isStruct,
  type Schema,
  type Struct,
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
  timeMsOf,
} from '../converters/values.ts'
import type { Mapping } from './mapping.ts'
import { scrubName, simpleNameOf } from './names.ts'
import { MessageReader } from './protobuf-reader.ts'
import {
  connectNameOf,
  fromProtobufSchema,
  isJsonType,
  isMapField,
  isUnion,
  isWrapper,
  type ProtobufOptions,
  toProtobufSchema,
  TYPE,
  unknownSymbolPrefixOf,
} from './protobuf-schemas.ts'

/**
 * The latest time that a JavaScript `Date` can hold. Source connectors represent a database's `infinity` timestamp as a
 * larger number, which cannot be converted to a Protobuf time.
 */
const TIME_MS_MAX = 8.64e15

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
      const compiled = new ProtobufSchema(source, options)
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
      const compiled = new ProtobufSchema(source, options)
      const reader = new MessageReader(compiled, options)
      const schemaOf = cacheBySchema((message: MessageType) => fromProtobufSchema(message, options))
      return (payload) => {
        const { message, value } = compiled.decode(payload)
        const schema = schemaOf(message)
        return { value: reader.read(message, value, schema, message.fullName), schema }
      }
    },
  }
}

function findField(message: MessageType, name: string): FieldType | undefined {
  const likely = message.byJsonKey.get(name)
  return likely?.name === name
    ? likely
    : message.fields.find((field) => connectNameOf(field) === name)
}

/** Converts a Connect value to a Protobuf message. Returns undefined if it does not fit the message type. */
function writeMessage(
  message: MessageType,
  value: Value,
  schema: Schema | undefined,
  options: ProtobufOptions,
): MessageValue | undefined {
  const written: MessageValue = new Map()
  if (!isStruct(value)) {
    if (isWrapper(message)) {
      const scalar = writeScalar(message.fields[0]!, value, schema, options)
      return scalar === undefined ? undefined : written.set(1, scalar)
    }
    const parts = splitLogical(message.name, value, schema)
    return parts && writeMessage(message, parts, undefined, options)
  }
  const add = (struct: Struct, name: string, child: Schema | undefined): void => {
    const member =
      child === undefined
        ? (getField(struct, name) ?? null)
        : applyDefault(getField(struct, name), child, options.replacesNull)
    if (child !== undefined && isUnion(child) && isStruct(member)) {
      for (const each of child.fields) add(member, each.name, each.schema)
      return
    }
    const field = findField(message, name) ?? findField(message, scrubName(name))
    if (field === undefined) {
      if (member !== null) options.onLostField?.(name)
    } else if (member !== null) written.set(field.number, writeField(field, member, child, options))
    else if (!field.hasPresence) options.onLostNull?.(name)
  }
  if (schema?.type === 'struct')
    for (const field of schema.fields) add(value, field.name, field.schema)
  else for (const name of Object.keys(value)) add(value, name, undefined)
  return written
}

/** Returns the fields that a message of this name has for a decimal or a time, if they can hold all of it. */
function splitLogical(
  messageName: string,
  value: Value,
  schema: Schema | undefined,
): Struct | undefined {
  if (value instanceof Decimal) {
    const precision = String(value.unscaled).replace('-', '').length
    return messageName === 'Decimal'
      ? { value: value.toBytes(), precision, scale: value.scale }
      : undefined
  }
  const timeMs = timeMsOf(value, schema)
  if (timeMs === undefined || Math.abs(timeMs) > TIME_MS_MAX) return undefined
  const date = toDate(timeMs)
  const nanos = date.getUTCMilliseconds() * 1e6
  if (messageName === 'Timestamp') return { seconds: Math.floor(timeMs / 1000), nanos }
  // In google.type.Date, the year 0 means that a date has no year.
  if (messageName === 'Date' && timeMs % DAY_MS === 0 && date.getUTCFullYear() !== 0)
    return { year: date.getUTCFullYear(), month: date.getUTCMonth() + 1, day: date.getUTCDate() }
  const hours = Math.floor(timeMs / 3_600_000)
  return messageName === 'TimeOfDay' && timeMs >= 0 && timeMs <= DAY_MS
    ? { hours, minutes: date.getUTCMinutes(), seconds: date.getUTCSeconds(), nanos }
    : undefined
}

function failField(field: FieldType, value: Value): never {
  throw new DataError(
    `Field ${field.name} is ${describeType(value)}, which is not valid for the Protobuf type ${(field.message ?? field.enum)?.fullName ?? field.kind}. Correct the value, or use AvroConverter or JsonConverter.`,
  )
}

function writeField(
  field: FieldType,
  value: Value,
  schema: Schema | undefined,
  options: ProtobufOptions,
): Element | Element[] {
  if (!field.isRepeated) return writeItem(field, value, schema, options)
  if (isList(value))
    return value.map((item) =>
      writeItem(field, item, schema?.type === 'array' ? schema.items : undefined, options),
    )
  const entries = (isMapField(field) ? entriesOf(value) : undefined) ?? failField(field, value)
  const [keyField, valueField] = field.message!.fields
  const map = schema?.type === 'map' ? schema : undefined
  if (!valueField!.hasPresence && entries.some(([, item]) => item === null))
    options.onLostNull?.(field.name)
  return entries.map(([key, item]) => {
    const entry: MessageValue = new Map([
      [keyField!.number, writeItem(keyField!, key, map?.keys, options)],
    ])
    return item === null
      ? entry
      : entry.set(valueField!.number, writeField(valueField!, item, map?.values, options))
  })
}

function writeItem(
  field: FieldType,
  value: Value,
  schema: Schema | undefined,
  options: ProtobufOptions,
): Element {
  const { message, name } = field
  if (message === undefined)
    return writeScalar(field, value, schema, options) ?? failField(field, value)
  if (typeof value !== 'string' || !isJsonType(message))
    return writeMessage(message, value, schema, options) ?? failField(field, value)
  const json = translateErrors('record', `Field ${name} is not JSON text`, () => parseJson(value))
  return protobufFromJson(message, json, `field ${name}`)
}

function writeScalar(
  field: FieldType,
  value: Value,
  schema: Schema | undefined,
  options: ProtobufOptions,
): Element | undefined {
  const { kind } = field
  if (field.enum !== undefined)
    return typeof value === 'string' ? writeEnum(field.enum, value) : undefined
  if (kind === 'string') return typeof value === 'string' ? value : undefined
  if (kind === 'bool') return typeof value === 'boolean' ? value : undefined
  if (kind === 'bytes') return value instanceof Uint8Array ? toBuffer(value) : undefined
  if (kind === 'float' || kind === 'double') {
    if (typeof value !== 'number') return undefined
    const isExact =
      kind === 'double' ||
      schema?.type === 'float32' ||
      [Math.fround(value), shortenFloat(value)].includes(value)
    if (!isExact) options.onRounded?.(field.name)
    return value
  }
  if (typeof value !== 'bigint' && !fitsInteger(value, 64)) return undefined
  // A uint64 from 2^63 that this converter has read is negative.
  const isUnsigned = /^(uint|fixed)64$/.test(schema?.parameters?.[TYPE] ?? '')
  const integer = isUnsigned ? BigInt.asUintN(64, BigInt(value)) : BigInt(value)
  if (fitInteger(kind, integer) !== integer) return undefined
  return kind.endsWith('64') ? integer : Number(integer)
}

function writeEnum(type: EnumType, symbol: string): number | undefined {
  if (type.numbers.has(symbol) || !type.isOpen) return type.numbers.get(symbol)
  const prefix = unknownSymbolPrefixOf(type)
  const number = Number(symbol.slice(prefix.length)) | 0
  return symbol === `${prefix}${number}` ? number : undefined
}
