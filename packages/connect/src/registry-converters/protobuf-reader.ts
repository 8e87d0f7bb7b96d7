// Converts Protobuf messages to Connect values. A value that Connect's type cannot hold is reported with its field.
import { narrowInteger } from '@samsa/serde'
import {
  type Element,
  type FieldType,
  getElement,
  type MessageType,
  type MessageValue,
  type ProtobufSchema,
} from '@samsa/serde/protobuf'
import {
  DataError,
  Decimal,
  logicalTypes,
  type Schema,
  setField,
  type Struct,
  type StructSchema,
  type Value,
} from '../api/index.ts'
import { toDate } from '../converters/value-text.ts'
import { DAY_MS, isValidScale } from '../converters/values.ts'
import {
  DECIMAL_MESSAGE,
  isJsonType,
  isUnion,
  isWrapper,
  type ProtobufOptions,
  TAG,
  unknownSymbolPrefixOf,
} from './protobuf-schemas.ts'

const isBetween = (value: number, min: number, max: number): boolean => value >= min && value <= max

export class MessageReader {
  readonly #compiled: ProtobufSchema
  readonly #options: ProtobufOptions

  constructor(compiled: ProtobufSchema, options: ProtobufOptions) {
    this.#compiled = compiled
    this.#options = options
  }

  /** `schema` comes from `fromProtobufSchema`. A wrapper's value is reported under the name of its `holder`. */
  read(message: MessageType, value: MessageValue, schema: Schema, holder: string): Value {
    if (schema.type !== 'struct') return this.#readField(message.fields[0]!, value, schema, holder)
    return this.#readStruct(message, value, schema, isWrapper(message) ? holder : undefined)
  }

  #readStruct(
    message: MessageType,
    value: MessageValue,
    schema: StructSchema,
    holder?: string,
  ): Struct {
    const struct: Record<string, Value> = {}
    for (const { name, schema: child } of schema.fields) {
      if (isUnion(child)) {
        const members = this.#readStruct(message, value, child)
        setField(
          struct,
          name,
          Object.values(members).every((each) => each === null) ? null : members,
        )
      } else {
        const field = message.byNumber.get(Number(child.parameters![TAG]))!
        setField(struct, name, this.#readField(field, value, child, holder ?? field.fullName))
      }
    }
    return struct
  }

  #readField(field: FieldType, parent: MessageValue, schema: Schema, name: string): Value {
    const member = parent.get(field.number)
    if (schema.type === 'array')
      return ((member ?? []) as Element[]).map((item) =>
        this.#readElement(field, item, schema.items, name),
      )
    if (schema.type === 'map') {
      const [keyField, valueField] = field.message!.fields
      const entries = (member ?? []) as MessageValue[]
      const map = new Map(
        entries.map((entry) => [
          this.#readField(keyField!, entry, schema.keys, name),
          this.#readField(valueField!, entry, schema.values, name),
        ]),
      )
      // A list of key-value messages is read as a map too, but Protobuf allows it to repeat a key.
      if (map.size < entries.length && !field.message!.isMapEntry)
        this.#options.onInexact?.(name, field.message!.fullName)
      return map
    }
    if (member === undefined && field.hasPresence) return null
    return this.#readElement(field, getElement(parent, field), schema, name)
  }

  #readElement(field: FieldType, element: Element, schema: Schema, name: string): Value {
    if (element instanceof Map) return this.#readMessage(field.message!, element, schema, name)
    if (typeof element === 'object') return Buffer.from(element)
    if (field.enum !== undefined)
      return (
        field.enum.names.get(element as number) ?? `${unknownSymbolPrefixOf(field.enum)}${element}`
      )
    if (typeof element !== 'bigint') return element
    if (schema.type === 'string') return String(element)
    // Connect has no unsigned type, so a uint64 from 2^63 is negative, as in Java.
    const signed = BigInt.asIntN(64, element)
    if (signed !== element) this.#options.onInexact?.(name, field.kind)
    return narrowInteger(signed)
  }

  #readMessage(message: MessageType, value: MessageValue, schema: Schema, name: string): Value {
    if (
      schema.type === 'struct' ||
      (isWrapper(message) && !this.#options.textTypes?.has(message.fullName))
    )
      return this.read(message, value, schema, name)
    if (message.fullName === DECIMAL_MESSAGE) {
      const decimal = readDecimal(value, name)
      return schema.type === 'string' ? decimal.toString() : decimal
    }
    if (schema.type === 'string') {
      const json = this.#compiled.toJson(message, value, name)
      return json.startsWith('"') && !isJsonType(message) ? (JSON.parse(json) as string) : json
    }
    const parts = message.fields.map((field) => Number(getElement(value, field)))
    const isDate = schema.name === logicalTypes.date
    const time = isDate
      ? countDays(parts)
      : countMilliseconds(parts, schema.name === logicalTypes.time)
    if (time === undefined)
      throw new DataError(
        `Field ${name} has a ${message.fullName} that is partial or out of range. To read it as text, add ${message.fullName} to the converter's protobuf.text.types.`,
      )
    if (!isDate && parts.at(-1)! % 1e6 !== 0) this.#options.onInexact?.(name, message.fullName)
    return time
  }
}

function readDecimal(value: MessageValue, name: string): Decimal {
  const scale = Number(value.get(3) ?? 0)
  if (!isValidScale(scale))
    throw new DataError(`Field ${name} has a decimal whose scale of ${scale} is out of range.`)
  return Decimal.fromBytes((value.get(1) as Buffer | undefined) ?? Buffer.alloc(0), scale)
}

/** A google.type.Date has 0 for a part that it leaves out, such as the year of a birthday. */
function countDays([year = 0, month = 0, day = 0]: readonly number[]): number | undefined {
  const date = toDate(0)
  const ms = date.setUTCFullYear(year, month - 1, day)
  return year !== 0 && date.getUTCMonth() === month - 1 && date.getUTCDate() === day
    ? ms / DAY_MS
    : undefined
}

function countMilliseconds(parts: readonly number[], isTimeOfDay: boolean): number | undefined {
  const [hours = 0, minutes = 0, seconds = 0, nanos = 0] = isTimeOfDay ? parts : [0, 0, ...parts]
  const ms = ((hours * 60 + minutes) * 60 + seconds) * 1000 + Math.floor(nanos / 1e6)
  const isValid = isTimeOfDay
    ? isBetween(minutes, 0, 59) && isBetween(seconds, 0, 59) && isBetween(ms, 0, DAY_MS)
    : Number.isSafeInteger(ms)
  return isValid ? ms : undefined
}
