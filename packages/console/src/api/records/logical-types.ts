/** Reads the times, dates and decimals that Avro and Kafka Connect store as integers and bytes. */
import { isJsonArray, isJsonObject, type Json, numberTextOf } from '@samsa/serde'
import {
  type AvroType,
  branchNameOf,
  logicalTypeOf,
  namesBranches,
  readTime,
  type TimeKind,
} from '@samsa/serde/avro-schema'
import type { Field } from './types.ts'

/** What a schema says about a JSON value. */
export interface ValueType {
  readonly name?: unknown
  readonly scale?: string | undefined
  readonly bytesEncoding: 'base64' | 'latin1'
  /** Returns the type of a member, or without a name that of an array's items. */
  child(name?: string): ValueType | undefined
}

const CONNECT = 'org.apache.kafka.connect.data'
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

/** Describes the plain style of Avro's JSON. */
export function describeAvroType(type: AvroType | undefined): ValueType | undefined {
  if (type === undefined) return undefined
  if (type.kind === 'union' && !namesBranches(type))
    return describeAvroType(type.branches.find(({ kind }) => kind !== 'null'))
  const findChild = (name = ''): AvroType | undefined => {
    if (type.kind === 'union') return type.branches.find((each) => branchNameOf(each) === name)
    if (type.kind === 'record') return type.fields.get(name)?.type
    return 'element' in type ? type.element : undefined
  }
  return {
    name: type.kind !== 'union' && (logicalTypeOf(type) ?? type.properties.get('connect.name')),
    bytesEncoding: 'latin1',
    child: (name) => describeAvroType(findChild(name)),
  }
}

/** Takes the `schema` that JsonConverter writes into a record, which may be any JSON. */
export function describeConnectType(schema: Json | undefined): ValueType | undefined {
  if (!isJsonObject(schema)) return undefined
  const { fields, items, name, parameters, values } = schema
  const scale = isJsonObject(parameters) ? parameters['scale'] : undefined
  let byName: Map<unknown, Json> | undefined
  return {
    name,
    scale: typeof scale === 'string' ? scale : numberTextOf(scale),
    bytesEncoding: 'base64',
    child(member) {
      if (!isJsonArray(fields)) return describeConnectType(member === undefined ? items : values)
      byName ??= new Map(fields.filter(isJsonObject).map((each) => [each['field'], each]))
      return describeConnectType(byName.get(member))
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

type Reading = Pick<Field, 'kind' | 'text'>

/** Returns undefined unless the value is valid for a logical type. */
export function readLogical(json: Json, type: ValueType | undefined): Reading | undefined {
  if (type === undefined) return undefined
  if (type.name === `${CONNECT}.Decimal`) return readDecimal(json, Number(type.scale), type)
  if (type.name === 'io.debezium.data.VariableScaleDecimal' && isJsonObject(json))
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
  if (scale <= 0) return { kind: 'literal', text: String(unscaled * 10n ** BigInt(-scale)) }
  const digits = String(unscaled)
    .replace('-', '')
    .padStart(scale + 1, '0')
  const sign = unscaled < 0n ? '-' : ''
  return { kind: 'literal', text: `${sign}${digits.slice(0, -scale)}.${digits.slice(-scale)}` }
}
