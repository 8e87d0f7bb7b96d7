/** Reads the times, dates, decimals and UUIDs that Avro and Kafka Connect store as integers and bytes. */
import {
  isJsonArray,
  isJsonObject,
  type Json,
  JsonNumber,
  numberTextOf,
  setMember,
} from '@samsa/serde'
import {
  type AvroType,
  branchNameOf,
  listInnerTypes,
  logicalTypeOf,
  namesBranches,
  readTime,
  type TimeKind,
} from '@samsa/serde/avro-schema'
import { formatUuid } from './part-formats.ts'
import type { Field } from './types.ts'

/** What a schema says about a JSON value. A scalar without a logical type has none. */
export interface ValueType {
  readonly name?: unknown
  readonly scale?: string | undefined
  readonly bytesEncoding: 'base64' | 'latin1'
  /** Returns the type of a member, or without a name that of an array's items. */
  child(name?: string): ValueType | undefined
}

const CONNECT = 'org.apache.kafka.connect.data'
const VARIABLE_DECIMAL = 'io.debezium.data.VariableScaleDecimal'
const DECIMAL_LENGTH_MAX = 1000

/** Each type's kind, and its digits after the second. A `local` timestamp has no time zone. */
const timeTypes: ReadonlyMap<unknown, readonly [TimeKind, number]> = new Map([
  ['date', ['date', 0]],
  ['time-millis', ['time', 3]],
  ['time-micros', ['time', 6]],
  ['timestamp-millis', ['instant', 3]],
  ['timestamp-micros', ['instant', 6]],
  ['timestamp-nanos', ['instant', 9]],
  ['local-timestamp-millis', ['local', 3]],
  ['local-timestamp-micros', ['local', 6]],
  ['local-timestamp-nanos', ['local', 9]],
  [`${CONNECT}.Date`, ['date', 0]],
  [`${CONNECT}.Time`, ['time', 3]],
  [`${CONNECT}.Timestamp`, ['instant', 3]],
  ['io.debezium.time.Date', ['date', 0]],
  ['io.debezium.time.Time', ['time', 3]],
  ['io.debezium.time.MicroTime', ['time', 6]],
  ['io.debezium.time.NanoTime', ['time', 9]],
  ['io.debezium.time.Timestamp', ['local', 3]],
  ['io.debezium.time.MicroTimestamp', ['local', 6]],
  ['io.debezium.time.NanoTimestamp', ['local', 9]],
] as const)

function isConverted(name: unknown): boolean {
  return timeTypes.has(name) || name === `${CONNECT}.Decimal` || name === VARIABLE_DECIMAL
}

/** Returns the name of a logical type whose values the plain style of Avro's JSON leaves unreadable. */
function findAvroName(type: AvroType): unknown {
  if (type.kind === 'union') return undefined
  const logical = logicalTypeOf(type)
  if (logical === 'uuid') return type.kind === 'fixed' ? logical : undefined
  const name = logical ?? type.properties.get('connect.name')
  return isConverted(name) ? name : undefined
}

/** Describes the plain style of Avro's JSON. Returns undefined if the type has nothing to convert. */
export function describeAvroType(root: AvroType | undefined): ValueType | undefined {
  const all = new Set(root && [root])
  for (const type of all) for (const inner of listInnerTypes(type)) all.add(inner)
  if (!all.values().some((type) => findAvroName(type) !== undefined)) return undefined
  const described = new Map<AvroType, ValueType>()
  const describe = (type: AvroType | undefined): ValueType | undefined => {
    if (type === undefined) return undefined
    if (type.kind === 'union' && !namesBranches(type))
      return describe(type.branches.find(({ kind }) => kind !== 'null'))
    if (isPlainScalar(type)) return undefined
    if (!described.has(type))
      described.set(type, {
        name: findAvroName(type),
        bytesEncoding: 'latin1',
        child: (name) => describe(findAvroChild(type, name)),
      })
    return described.get(type)
  }
  return describe(root)
}

function isPlainScalar(type: AvroType): boolean {
  const isContainer = type.kind === 'union' || type.kind === 'record' || 'element' in type
  return !isContainer && findAvroName(type) === undefined
}

function findAvroChild(type: AvroType, name = ''): AvroType | undefined {
  if (type.kind === 'union') return type.branches.find((each) => branchNameOf(each) === name)
  if (type.kind === 'record') return type.fields.get(name)?.type
  return 'element' in type ? type.element : undefined
}

/** Takes the `schema` that JsonConverter writes into a record, which may be any JSON. */
export function describeConnectType(schema: Json | undefined): ValueType | undefined {
  if (!isJsonObject(schema)) return undefined
  const { fields, items, name, parameters, values } = schema
  if (!isConverted(name) && (fields ?? items ?? values) === undefined) return undefined
  const scale = isJsonObject(parameters) ? parameters['scale'] : undefined
  let byName: Map<unknown, ValueType | undefined> | undefined
  return {
    name: isConverted(name) ? name : undefined,
    scale: typeof scale === 'string' ? scale : numberTextOf(scale),
    bytesEncoding: 'base64',
    child(member) {
      if (!isJsonArray(fields)) return describeConnectType(member === undefined ? items : values)
      byName ??= new Map(
        fields.filter(isJsonObject).map((each) => [each['field'], describeConnectType(each)]),
      )
      return byName.get(member)
    },
  }
}

/** The coordinators' records name their times by a convention, and have -1 for none. */
export function describeCoordinatorType(name = ''): ValueType {
  return {
    name: /(?:Timestamp|TimestampMs|TimeMs)$/.test(name) && 'coordinator-time',
    bytesEncoding: 'base64',
    child: describeCoordinatorType,
  }
}

type Reading = Pick<Field, 'kind' | 'text'> & { readonly isNumber?: true }

/** Returns undefined unless the value is valid for a logical type. */
export function readLogical(json: Json, type: ValueType | undefined): Reading | undefined {
  if (!type?.name) return undefined
  if (type.name === 'uuid' && typeof json === 'string')
    return { kind: 'text', text: formatUuid(Buffer.from(json, 'latin1')) }
  if (type.name === `${CONNECT}.Decimal`) return readDecimal(json, Number(type.scale), type)
  if (type.name === VARIABLE_DECIMAL && isJsonObject(json))
    return readDecimal(json['value'], Number(numberTextOf(json['scale'])), type)
  const isMillis = type.name === 'coordinator-time' && json !== -1
  const time = timeTypes.get(isMillis ? 'timestamp-millis' : type.name)
  const digits = numberTextOf(json) ?? ''
  return time && /^-?\d+$/.test(digits) ? readTime(BigInt(digits), ...time) : undefined
}

function readDecimal(
  json: Json | undefined,
  scale: number,
  { bytesEncoding }: ValueType,
): Reading | undefined {
  if (typeof json !== 'string' || json === '' || !Number.isInteger(scale)) return undefined
  if (Math.max(json.length, Math.abs(scale)) > DECIMAL_LENGTH_MAX) return undefined
  const bytes = Buffer.from(json, bytesEncoding)
  if (bytes.toString(bytesEncoding) !== json) return undefined
  const unscaled = BigInt.asIntN(bytes.length * 8, BigInt(`0x${bytes.toString('hex')}`))
  if (scale <= 0)
    return { kind: 'literal', text: String(unscaled * 10n ** BigInt(-scale)), isNumber: true }
  const digits = String(unscaled)
    .replace('-', '')
    .padStart(scale + 1, '0')
  const sign = unscaled < 0n ? '-' : ''
  const text = `${sign}${digits.slice(0, -scale)}.${digits.slice(-scale)}`
  return { kind: 'literal', text, isNumber: true }
}

/** The steps to a field in a filter: names, array indexes, and null for any. */
export type FieldPath = readonly (string | number | null)[]

/** Returns false only if no logical type is at or below the path. As in a filter, an array stands for its items. */
export function mayConvertAt(type: ValueType | undefined, path: FieldPath): boolean {
  if (type === undefined) return false
  const [step, ...rest] = path
  if (typeof step !== 'string' || type.child() !== undefined) return true
  return mayConvertAt(type.child(step), rest)
}

export interface Conversion {
  /** Rewrites each timestamp outside an array, which a list shows in the user's time zone. */
  readonly formatInstant?: ((instant: string) => string) | undefined
  /** Leaves out the members that have nothing to convert, except in an array. */
  readonly omitsUnchanged?: boolean
}

/** Replaces the values of logical types with their text. Returns undefined if there are none. */
export function convertLogical(
  json: Json,
  type: ValueType | undefined,
  conversion: Conversion = {},
): Json | undefined {
  if (type === undefined) return undefined
  const logical = readLogical(json, type)
  if (logical !== undefined) {
    const { isNumber, kind, text } = logical
    if (isNumber) return new JsonNumber(text)
    return kind === 'instant' ? (conversion.formatInstant?.(text) ?? text) : text
  }
  if (isJsonArray(json)) {
    const itemType = type.child()
    const items = json.map((item) => convertLogical(item, itemType))
    if (items.every((item) => item === undefined)) return undefined
    return items.map((item, index) => item ?? json[index]!)
  }
  if (!isJsonObject(json)) return undefined
  let members: Record<string, Json | undefined> | undefined
  for (const name of Object.keys(json)) {
    const converted = convertLogical(json[name]!, type.child(name), conversion)
    if (converted === undefined) continue
    setMember((members ??= conversion.omitsUnchanged ? {} : { ...json }), name, converted)
  }
  return members
}
