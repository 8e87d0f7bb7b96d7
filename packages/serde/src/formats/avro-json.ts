// Converts between Avro values and two styles of JSON. Avro's standard JSON encoding wraps a union's value in its type
// name, as in `{"string":"a"}`, and writes a decimal as bytes. The plain style wraps a value only if its union has
// several non-null types, and writes a decimal as a number.
import {
  getMember,
  isJsonArray,
  isJsonObject,
  type Json,
  JsonNumber,
  numberTextOf,
  readFloat,
  shortenFloat,
} from '../json.ts'
import { SerdeError } from '../serde-error.ts'
import type { AvroNode } from './avro-tree.ts'

const SCALE_MAX = 20_000

function scaleOf({ attributes }: AvroNode): number | undefined {
  const { logicalType, scale = 0 } = attributes
  const isValid =
    Number.isInteger(scale) && (scale as number) >= 0 && (scale as number) <= SCALE_MAX
  return logicalType === 'decimal' && isValid ? (scale as number) : undefined
}

export function avroToJson(node: AvroNode, value: unknown, isPlain: boolean): Json {
  const members = value as Record<string, unknown>
  if (value === null) return null
  if (node.type === 'union') {
    const branch = node.branches.find(({ name }) => Object.hasOwn(members, name))!
    const json = avroToJson(branch, members[branch.name], isPlain)
    const hasChoice = node.branches.some((each) => each !== branch && each.type !== 'null')
    return isPlain && !hasChoice ? json : { [branch.name]: json }
  }
  if (node.type === 'record')
    return Object.fromEntries(
      node.fields.map((field) => [
        field.name,
        avroToJson(field.node, members[field.name], isPlain),
      ]),
    )
  if (node.type === 'array')
    return (value as unknown[]).map((item) => avroToJson(node.items, item, isPlain))
  if (node.type === 'map')
    return Object.fromEntries(
      Object.entries(members).map(([key, item]) => [key, avroToJson(node.items, item, isPlain)]),
    )
  if (Buffer.isBuffer(value)) {
    const scale = isPlain ? scaleOf(node) : undefined
    return scale === undefined ? value.toString('latin1') : formatDecimal(value, scale)
  }
  if (typeof value === 'number' && !Number.isFinite(value)) return String(value)
  if (Object.is(value, -0)) return new JsonNumber('-0.0')
  return node.type === 'float' ? shortenFloat(value as number) : (value as Json)
}

function formatDecimal(bytes: Buffer, scale: number): JsonNumber {
  const unscaled = BigInt.asIntN(bytes.length * 8, BigInt(`0x0${bytes.toString('hex')}`))
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0')
  const text = scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`
  return new JsonNumber(unscaled < 0n ? `-${text}` : text)
}

/** Converts text to the bytes of an Avro decimal; undefined unless it is a number within the scale and precision. */
function parseDecimal(text: string, node: AvroNode, scale: number): Buffer | undefined {
  const [, whole, fraction = '', exponent = '0'] =
    /^(-?\d+)(?:\.(\d+))?(?:e([+-]?\d{1,4}))?$/i.exec(text) ?? []
  if (whole === undefined) return undefined
  const shift = scale - fraction.length + Number(exponent)
  const digits = BigInt(whole + fraction)
  const factor = 10n ** BigInt(Math.abs(shift))
  if (shift < 0 && digits % factor !== 0n) return undefined
  const unscaled = shift < 0 ? digits / factor : digits * factor
  if (String(unscaled).replace('-', '').length > Number(node.attributes['precision']))
    return undefined
  const needed = ((unscaled < 0n ? ~unscaled : unscaled).toString(2).length >> 3) + 1
  const size = node.type === 'fixed' ? node.size : needed
  if (size < needed) return undefined
  return Buffer.from(
    BigInt.asUintN(size * 8, unscaled)
      .toString(16)
      .padStart(size * 2, '0'),
    'hex',
  )
}

/** Converts JSON to an Avro primitive, enum or fixed value; undefined on a mismatch and for other types. */
function readScalar(node: AvroNode, json: Json, isPlain: boolean): unknown {
  const { type } = node
  if (type === 'null') return json === null ? null : undefined
  if (type === 'boolean' || type === 'string') return typeof json === type ? json : undefined
  if (type === 'enum') return node.symbols.find((symbol) => symbol === json)
  if (type === 'int') return typeof json === 'number' && json === (json | 0) ? json : undefined
  if (type === 'long') {
    const fits =
      typeof json === 'bigint' ? BigInt.asIntN(64, json) === json : Number.isSafeInteger(json)
    return fits ? json : undefined
  }
  if (type === 'float' || type === 'double') return readFloat(json, type === 'float' ? 32 : 64)
  if (type !== 'bytes' && type !== 'fixed') return undefined
  const scale = scaleOf(node)
  if (scale !== undefined && (isPlain || typeof json !== 'string'))
    return parseDecimal(typeof json === 'string' ? json : (numberTextOf(json) ?? ''), node, scale)
  if (typeof json !== 'string' || /[^\x00-\xff]/.test(json)) return undefined
  return type === 'fixed' && json.length !== node.size ? undefined : Buffer.from(json, 'latin1')
}

/** Whether JSON could be a value of an Avro type. Checks one level, so choosing a union branch never backtracks. */
function resembles(node: AvroNode, json: Json, isPlain: boolean): boolean {
  if (node.type === 'array') return isJsonArray(json)
  if (node.type === 'map') return isJsonObject(json)
  if (node.type !== 'record') return readScalar(node, json, isPlain) !== undefined
  return (
    isJsonObject(json) &&
    Object.keys(json).every((key) => node.fields.some(({ name }) => name === key)) &&
    node.fields.every(
      ({ name, attributes }) => Object.hasOwn(json, name) || 'default' in attributes,
    )
  )
}

function roundsInteger({ type }: AvroNode, json: Json): boolean {
  if (type !== 'float' && type !== 'double') return false
  if (typeof json !== 'bigint' && !Number.isInteger(json)) return false
  const rounded = type === 'float' ? Math.fround(Number(json)) : Number(json)
  return !Number.isFinite(rounded) || BigInt(rounded) !== BigInt(json as number | bigint)
}

/** Converts JSON to an Avro value. A union's branch name is optional, and a missing field gets its default. */
export function avroFromJson(
  node: AvroNode,
  json: Json,
  isPlain: boolean,
  path: string = '',
): unknown {
  const read = (child: AvroNode, member: Json, name: string): unknown =>
    avroFromJson(child, member, isPlain, `${path}.${name}`)
  const fail = (problem: string): never => {
    const where = path === '' ? 'The value' : `Field ${path.slice(1, 200)}`
    throw new SerdeError('record', `${where} ${problem}.`)
  }
  if (node.type === 'union') {
    const [name, inner = null] = isJsonObject(json) ? (Object.entries(json)[0] ?? []) : []
    const named = node.branches.find(
      (each) => each.name === name && resembles(each, inner, isPlain),
    )
    const isWrapped = named !== undefined && Object.keys(json!).length === 1
    const branch = isWrapped
      ? named
      : (node.branches.find(
          (each) => resembles(each, json, isPlain) && !roundsInteger(each, json),
        ) ??
        node.branches.find((each) => resembles(each, json, isPlain)) ??
        node.branches.find(({ type }) => type === 'record' && isJsonObject(json)) ??
        fail(`must be one of ${node.branches.map((each) => each.name).join(', ')}`))
    if (branch.type === 'null') return null
    return { [branch.name]: avroFromJson(branch, isWrapped ? inner : json, isPlain, path) }
  }
  if (node.type === 'array' && isJsonArray(json))
    return json.map((item, index) => read(node.items, item, String(index)))
  if (node.type === 'map' && isJsonObject(json))
    return Object.fromEntries(
      Object.entries(json).map(([key, item]) => [key, read(node.items, item!, key)]),
    )
  if (node.type === 'record' && isJsonObject(json)) {
    const unknown = Object.keys(json).find((key) => !node.fields.some(({ name }) => name === key))
    if (unknown !== undefined)
      fail(`has the field ${unknown.slice(0, 100)}, which its schema lacks`)
    const entries = node.fields.map(({ name, node: child, attributes }) => {
      const member = getMember(json, name)
      if (member !== undefined) return [name, read(child, member, name)]
      if (attributes['default'] === undefined) fail(`lacks the field ${name}`)
      return [name, avroFromJson(child, attributes['default']!, false, `${path}.${name}`)]
    })
    return Object.fromEntries(entries)
  }
  const value = readScalar(node, json, isPlain)
  if (value !== undefined) return value
  const scale = scaleOf(node)
  return fail(
    scale === undefined
      ? `is not a valid ${node.name}`
      : `is not a decimal of ${Number(node.attributes['precision'])} digits with ${scale} places`,
  )
}
