/** Reads messages from Protobuf's JSON mapping, and from the further forms of write-json.ts. */
import {
  getMember,
  isJsonArray,
  isJsonObject,
  type Json,
  JsonNumber,
  numberTextOf,
  readFloat,
  stringifyJson,
} from '../json.ts'
import { checkDepth, encodeMessage } from './binary.ts'
import { fitInteger, type Scalar } from './literals.ts'
import type { Element, EnumType, FieldType, MessageType, MessageValue } from './types.ts'
import { findAnyType, NULL_VALUE, specialFormOf } from './well-known.ts'

const DECIMAL = /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i
const NUMBER_LENGTH_MAX = 1000

function fail(holder: string, expected: string, json: Json): never {
  throw new Error(`${holder} must be ${expected}, not ${stringifyJson(json).slice(0, 60)}`)
}

/** `holder` names the nearest field around the message that is not part of a well-known type. */
export function readMessage(
  type: MessageType,
  json: Json,
  holder: string,
  depth: number,
): MessageValue {
  checkDepth(type, depth)
  const form = specialFormOf(type)
  if (form === 'any') return readAny(type, json, holder, depth)
  if (form === 'unwrapped') return new Map([[1, readField(type.fields[0]!, json, holder, depth)]])
  if (form === 'value') {
    const number = chooseValueField(json, holder)
    return new Map([[number, readField(type.byNumber.get(number)!, json, holder, depth)]])
  }
  if (!isJsonObject(json))
    return (
      (typeof json === 'string' ? form?.read(json) : undefined) ??
      fail(holder, form?.expected ?? 'an object', json)
    )
  const value: MessageValue = new Map()
  for (const key of Object.keys(json)) {
    const member = json[key]
    if (member === undefined) continue
    const field = type.byJsonKey.get(key)
    if (field === undefined)
      throw new Error(`unknown field ${JSON.stringify(key)} in ${type.fullName}`)
    if (value.has(field.number)) throw new Error(`${field.fullName} is given under two names`)
    if (member !== null || holdsNull(field))
      value.set(field.number, readField(field, member, field.fullName, depth))
  }
  return value
}

function holdsNull({ isRepeated, message, enum: type }: FieldType): boolean {
  return (
    !isRepeated &&
    (message === undefined ? type?.fullName === NULL_VALUE : specialFormOf(message) === 'value')
  )
}

/** Returns the number of the field of google.protobuf.Value that holds a JSON value. */
function chooseValueField(json: Json, holder: string): number {
  if (json === null) return 1
  if (typeof json === 'string') return 3
  if (typeof json === 'boolean') return 4
  if (isJsonObject(json)) return 5
  if (isJsonArray(json)) return 6
  if (typeof json !== 'bigint') return 2
  const double = Number(json)
  if (String(double) === String(json) || (Number.isFinite(double) && BigInt(double) === json))
    return 2
  throw new Error(
    `${holder} holds numbers as doubles, and would round an integer of this size. Write it as a string`,
  )
}

function readAny(any: MessageType, json: Json, holder: string, depth: number): MessageValue {
  if (!isJsonObject(json)) fail(holder, 'an object', json)
  if (Object.keys(json).length === 0) return new Map()
  const { '@type': url, ...content } = json
  if (typeof url !== 'string') fail(holder, 'an object with "@type"', json)
  const only = (key: string): Json | undefined =>
    Object.keys(content).length === 1 ? getMember(content, key) : undefined
  const value: MessageValue = new Map()
  const bytes = only('@value')
  if (bytes !== undefined)
    return value.set(1, url).set(2, readField(any.byNumber.get(2)!, bytes, holder, depth))
  const type = findAnyType(any, url)
  if (type === undefined)
    throw new Error(
      `the schema lacks the type ${url.slice(0, 100)} in ${holder}. Import its file, or give its bytes as Base64 in "@value"`,
    )
  const body = specialFormOf(type) === undefined ? content : only('value')
  if (body === undefined) fail(holder, 'an object with "@type" and "value"', json)
  return value
    .set(1, url.includes('/') ? url : `/${type.fullName}`)
    .set(2, encodeMessage(type, readMessage(type, body, holder, depth + 1)))
}

function readField(
  field: FieldType,
  json: Json,
  holder: string,
  depth: number,
): Element | Element[] {
  if (!field.isRepeated) return readElement(field, json, holder, depth)
  if (!field.message?.isMapEntry)
    return isJsonArray(json)
      ? json.map((item) => readElement(field, item, holder, depth))
      : fail(holder, 'an array', json)
  if (!isJsonObject(json)) fail(holder, 'an object', json)
  const [keyField, valueField] = field.message.fields
  const keys = new Set<Element>()
  return Object.entries(json).map(([text, member]) => {
    const isBoolean = keyField!.kind === 'bool' && (text === 'true' || text === 'false')
    const key = readElement(
      keyField!,
      isBoolean ? text === 'true' : text,
      `a key of ${holder}`,
      depth,
    )
    if (keys.has(key)) throw new Error(`${holder} has the key ${text} twice`)
    keys.add(key)
    return new Map<number, Element>()
      .set(1, key)
      .set(2, readElement(valueField!, member ?? null, holder, depth))
  })
}

function readElement(field: FieldType, json: Json, holder: string, depth: number): Element {
  if (field.message !== undefined) return readMessage(field.message, json, holder, depth + 1)
  if (field.enum !== undefined)
    return (
      readEnum(field.enum, json) ?? fail(holder, `a value of the enum ${field.enum.fullName}`, json)
    )
  return (
    readScalar(field.kind, json) ??
    fail(holder, field.kind === 'bytes' ? 'Base64' : `a value of type ${field.kind}`, json)
  )
}

function readEnum(type: EnumType, json: Json): number | undefined {
  if (json === null) return type.fullName === NULL_VALUE ? 0 : undefined
  if (typeof json === 'string')
    return type.numbers.get(json) ?? [...type.jsonNames].find(([, name]) => name === json)?.[0]
  const number = readScalar('int32', json) as number | undefined
  return number !== undefined && (type.isOpen || type.names.has(number)) ? number : undefined
}

function readScalar(kind: string, json: Json): Scalar | undefined {
  if (kind === 'bool') return typeof json === 'boolean' ? json : undefined
  if (kind === 'string') return typeof json === 'string' ? json : undefined
  if (kind === 'bytes') {
    const digits = typeof json === 'string' ? /^([\w+/-]*)={0,2}$/.exec(json)?.[1] : undefined
    return digits === undefined || digits.length % 4 === 1
      ? undefined
      : Buffer.from(digits, 'base64')
  }
  if (kind === 'float' || kind === 'double')
    return readFloat(
      typeof json === 'string' && DECIMAL.test(json) ? new JsonNumber(json) : json,
      kind === 'float' ? 32 : 64,
    )
  // Every integer type holds these.
  if (typeof json === 'number' && json === (json & 0x7fff_ffff))
    return kind.endsWith('64') ? BigInt(json) : json | 0
  const integer = Number.isSafeInteger(json)
    ? BigInt(json as number)
    : readWholeNumber(typeof json === 'string' ? json : (numberTextOf(json) ?? ''))
  if (integer === undefined || fitInteger(kind, integer) !== integer) return undefined
  return kind.endsWith('64') ? integer : Number(integer)
}

/** Reads an integer without rounding it, also if it has a fraction or an exponent, such as 1.5e18. */
function readWholeNumber(text: string): bigint | undefined {
  const [, sign, whole, fraction = '', exponent = '0'] = DECIMAL.exec(text) ?? []
  const shift = Number(exponent) - fraction.length
  if (whole === undefined || Math.max(text.length, Math.abs(shift)) > NUMBER_LENGTH_MAX)
    return undefined
  const [digits, factor] = [BigInt(`${sign}${whole}${fraction}`), 10n ** BigInt(Math.abs(shift))]
  if (shift >= 0) return digits * factor
  return digits % factor === 0n ? digits / factor : undefined
}
