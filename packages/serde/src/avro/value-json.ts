// Reads Avro values from two styles of JSON. Avro's standard JSON encoding wraps a union's value in its type
// name, as in `{"string":"a"}`, and writes a decimal as bytes. The plain style wraps a value only if its union has
// several non-null types, and writes a decimal as a number.
import {
  getMember,
  isJsonArray,
  isJsonObject,
  type Json,
  type JsonObject,
  numberTextOf,
  readFloat,
  setMember,
  shortenFloat,
} from '../json.ts'
import { SerdeError } from '../serde-error.ts'
import { describeExpected, suggestNumber, UUID_TEXT } from './logical-values.ts'
import {
  type AvroType,
  branchNameOf,
  logicalTypeOf,
  precisionOf,
  printedScaleOf,
  type RecordType,
  type UnionType,
} from './model.ts'
import { type JsonNode, toPlainJson } from './schema-json.ts'

/** Converts text to the bytes of an Avro decimal; undefined unless it is a number within the scale and precision. */
function parseDecimal(text: string, type: AvroType, scale: number): Buffer | undefined {
  const [, whole, fraction = '', exponent = '0'] =
    /^(-?\d+)(?:\.(\d+))?(?:e([+-]?\d{1,4}))?$/i.exec(text) ?? []
  if (whole === undefined) return undefined
  const shift = scale - fraction.length + Number(exponent)
  const digits = BigInt(whole + fraction)
  const factor = 10n ** BigInt(Math.abs(shift))
  if (shift < 0 && digits % factor !== 0n) return undefined
  const unscaled = shift < 0 ? digits / factor : digits * factor
  if (String(unscaled).replace('-', '').length > precisionOf(type)) return undefined
  const needed = ((unscaled < 0n ? ~unscaled : unscaled).toString(2).length >> 3) + 1
  const size = type.kind === 'fixed' ? type.size : needed
  if (size < needed) return undefined
  return Buffer.from(
    BigInt.asUintN(size * 8, unscaled)
      .toString(16)
      .padStart(size * 2, '0'),
    'hex',
  )
}

/** Converts JSON to an Avro primitive, enum or fixed value; undefined on a mismatch and for other types. */
function readScalar(type: AvroType, json: Json, isPlain: boolean): unknown {
  const { kind } = type
  if (kind === 'null') return json === null ? null : undefined
  if (kind === 'boolean' || kind === 'string') return typeof json === kind ? json : undefined
  if (kind === 'enum') return type.symbols.has(json as string) ? json : undefined
  if (kind === 'int') return typeof json === 'number' && json === (json | 0) ? json : undefined
  if (kind === 'long') {
    const fits =
      typeof json === 'bigint' ? BigInt.asIntN(64, json) === json : Number.isSafeInteger(json)
    return fits ? json : undefined
  }
  if (kind === 'float' || kind === 'double') return readFloat(json, kind === 'float' ? 32 : 64)
  if (kind !== 'bytes' && kind !== 'fixed') return undefined
  const scale = printedScaleOf(type)
  if (scale !== undefined && (isPlain || typeof json !== 'string'))
    return parseDecimal(typeof json === 'string' ? json : (numberTextOf(json) ?? ''), type, scale)
  if (typeof json !== 'string' || /[^\x00-\xff]/.test(json)) return undefined
  if (isPlain && logicalTypeOf(type) === 'uuid' && UUID_TEXT.test(json))
    return Buffer.from(json.replaceAll('-', ''), 'hex')
  return kind === 'fixed' && json.length !== type.size ? undefined : Buffer.from(json, 'latin1')
}

/** Whether JSON could be a value of an Avro type. Checks one level, so choosing a union branch never backtracks. */
function resembles(type: AvroType, json: Json, isPlain: boolean): boolean {
  if (type.kind === 'array') return isJsonArray(json)
  if (type.kind === 'map') return isJsonObject(json)
  if (type.kind !== 'record') return readScalar(type, json, isPlain) !== undefined
  return (
    isJsonObject(json) &&
    Object.keys(json).every((key) => type.fields.has(key)) &&
    type.fields
      .values()
      .every((field) => Object.hasOwn(json, field.name) || field.default !== undefined)
  )
}

/** Whether a float or a double would lose digits of a number that a long or a double keeps. */
export function roundsNumber({ kind }: AvroType, json: Json): boolean {
  const text = kind === 'float' || kind === 'double' ? numberTextOf(json) : undefined
  if (text === undefined) return false
  const double = Number(text)
  const stored = kind === 'float' ? Math.fround(double) : double
  if (typeof json === 'bigint' || Number.isSafeInteger(json))
    return !Number.isFinite(stored) || BigInt(stored) !== BigInt(text)
  return !Object.is(stored, double) && shortenFloat(stored) !== double
}

/** Returns the branch of a union that JSON names or resembles, with the JSON of its value. */
function chooseBranch(
  { branches }: UnionType,
  json: Json,
  isPlain: boolean,
): [AvroType | undefined, Json] {
  const keys = isJsonObject(json) ? Object.keys(json) : []
  const name = keys.length === 1 ? keys[0] : undefined
  const inner = name === undefined ? null : ((json as JsonObject)[name] ?? null)
  const named = branches.find(
    (each) => branchNameOf(each) === name && resembles(each, inner, isPlain),
  )
  // Avro never wraps a null, so `{"null":null}` is a map or a record if it can be.
  if (named !== undefined && named.kind !== 'null') return [named, inner]
  const fitting = branches.filter((each) => resembles(each, json, isPlain))
  if (fitting.length === 1) return [fitting[0], json]
  const [only, ...others] = branches.filter(({ kind }) => kind !== 'null')
  // The only branch of an optional value can say what is wrong with it.
  if (fitting.length + others.length === 0 && named === undefined && only !== undefined)
    return [only, name === branchNameOf(only) ? inner : json]
  const branch =
    fitting.find((each) => !roundsNumber(each, json)) ??
    fitting[0] ??
    named ??
    branches.find(({ kind }) => kind === 'record' && isJsonObject(json))
  return [branch, json]
}

/** Converts a default in a schema to an Avro value. Throws `SerdeError` if it does not match its type. */
export function readAvroDefault(type: AvroType, written: JsonNode, path: string = ''): unknown {
  return avroFromJson(type, toPlainJson(written), false, path, true)
}

/** Converts JSON to an Avro value. A union's branch name is optional, and a missing field gets its default. */
export function avroFromJson(
  type: AvroType,
  json: Json,
  isPlain: boolean,
  path: string = '',
  isDefault: boolean = false,
): unknown {
  if (type.kind === 'union') {
    // Avro's JSON encoding wraps a union's bytes, except in a default, so a bare "12.34" is not the bytes of a decimal.
    const isBareNumber = !isDefault && typeof json === 'string' && /^-?\d+(\.\d+)?$/.test(json)
    const [branch, inner] = chooseBranch(type, json, isPlain || isBareNumber)
    if (branch === undefined)
      return fail(path, `must be one of ${type.branches.map(branchNameOf).join(', ')}`)
    if (branch.kind === 'null') return null
    return {
      [branchNameOf(branch)]: avroFromJson(branch, inner, isPlain || isBareNumber, path, isDefault),
    }
  }
  if (type.kind === 'record' && isJsonObject(json))
    return readRecord(type, json, isPlain, path, isDefault)
  if (type.kind === 'array' && isJsonArray(json)) {
    const items: unknown[] = []
    for (const item of json)
      items.push(avroFromJson(type.element, item, isPlain, `${path}.${items.length}`, isDefault))
    return items
  }
  if (type.kind === 'map' && isJsonObject(json)) {
    const map: Record<string, unknown> = {}
    for (const key of Object.keys(json))
      setMember(
        map,
        key,
        avroFromJson(type.element, json[key]!, isPlain, `${path}.${key}`, isDefault),
      )
    return map
  }
  const value = readScalar(type, json, isPlain)
  if (value !== undefined) return value
  const advice = typeof json === 'string' ? suggestNumber(type, json) : undefined
  return fail(path, `is not ${describeExpected(type)}${advice === undefined ? '' : `. ${advice}`}`)
}

function readRecord(
  { fields }: RecordType,
  json: JsonObject,
  isPlain: boolean,
  path: string,
  isDefault: boolean,
): Record<string, unknown> {
  for (const key of Object.keys(json))
    if (!fields.has(key)) fail(path, `has the field ${key.slice(0, 100)}, which its schema lacks`)
  const record: Record<string, unknown> = {}
  for (const { name, type, default: fallback } of fields.values()) {
    const member = getMember(json, name)
    if (member === undefined && fallback === undefined) fail(path, `lacks the field ${name}`)
    const value =
      member === undefined
        ? readAvroDefault(type, fallback!, `${path}.${name}`)
        : avroFromJson(type, member, isPlain, `${path}.${name}`, isDefault)
    setMember(record, name, value)
  }
  return record
}

function fail(path: string, problem: string): never {
  const where = path === '' ? 'The value' : `Field ${path.slice(1, 200)}`
  throw new SerdeError('record', `${where} ${problem}.`)
}
