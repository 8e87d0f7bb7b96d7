/** Lists the fields of a JSON key or value, without the envelopes of Kafka Connect and of change events. */
import { crc32 } from 'node:zlib'
import {
  isJsonArray,
  isJsonObject,
  type Json,
  JsonNumber,
  parseJson,
  stringifyJson,
} from '@samsa/serde'
import { quoteFilter } from '../../commands/search-filter.ts'
import {
  convertLogical,
  describeConnectType,
  readLogical,
  type ValueType,
} from './logical-types.ts'
import type { Part } from './schema-decoder.ts'
import type { ChangeEvent, Field, Structure } from './types.ts'

/** Larger JSON is not split into fields, because other requests wait while it is parsed. */
export const PARSED_BYTES_MAX: number = 2 * 1024 * 1024
const FIELDS_MAX = 1000
const DEPTH_MAX = 8
const NAME_LENGTH_MAX = 200
const TEXT_LENGTH_MAX = 1000
const ROW_FIELDS_MAX = 30
const ROW_TEXT_LENGTH_MAX = 120

const operations: ReadonlyMap<unknown, ChangeEvent['operation']> = new Map([
  ['c', 'insert'],
  ['u', 'update'],
  ['d', 'delete'],
  ['r', 'snapshot'],
  ['t', 'truncate'],
] as const)

interface Located {
  readonly json: Json
  readonly type: ValueType | undefined
  /** The path in a filter; undefined inside a string, where no filter reaches. */
  readonly path: string | undefined
}

/** Keeps the digits of numbers. Returns undefined for a text that is not JSON. */
export function parseExactly(text: string): Json | undefined {
  try {
    return parseJson(text, (digits) => new JsonNumber(digits))
  } catch {
    return undefined
  }
}

function enter({ type, path }: Located, name: string, json: Json = null): Located {
  const step = /^[a-z_]\w*$/i.test(name) ? `.${name}` : `[${quoteFilter(name)}]`
  return { json, type: type?.child(name), path: path && path + step }
}

/** Returns undefined for a text that is not JSON, or that is a single value which needs no conversion. */
export function readStructure(text: string, part: Part, type?: ValueType): Structure | undefined {
  const json = type !== undefined || /^\s*["[{]/.test(text) ? parseExactly(text) : undefined
  if (json === undefined) return undefined
  const payload = findPayload(json)
  const root = payload ? { ...payload, path: `${part}.payload` } : { json, type, path: part }
  const event = part === 'value' ? readChangeEvent(root) : undefined
  if (event !== undefined) return event
  const { fields, isConverted, isCut } = new FieldList(root)
  if (payload === undefined && !isConverted && fields[0]?.name === '') return undefined
  return { fields, isConverted: isConverted || payload !== undefined, isCut }
}

/** Opens the envelope that Kafka Connect's JsonConverter writes. */
export function findPayload(
  json: Json | undefined,
): { readonly json: Json; readonly type: ValueType | undefined } | undefined {
  if (!isJsonObject(json) || Object.keys(json).length !== 2) return undefined
  const { payload, schema } = json
  if (payload === undefined || !(schema === null || (isJsonObject(schema) && 'type' in schema)))
    return undefined
  return { json: payload, type: describeConnectType(schema) }
}

function readChangeEvent(root: Located): Structure | undefined {
  const { json } = root
  if (!isJsonObject(json)) return undefined
  const operation = operations.get(json['op'])
  if (operation === undefined || !('before' in json || 'after' in json)) return undefined
  const [before, after] = ['before', 'after'].map((name) =>
    json[name] ? new FieldList(enter(root, name, json[name])) : undefined,
  )
  return {
    fields: (after ?? before)?.fields ?? [],
    isConverted: true,
    isCut: before?.isCut === true || after?.isCut === true,
    change: { operation, before: after && before?.fields },
  }
}

class FieldList {
  readonly fields: Field[] = []
  isConverted = false
  isCut = false

  constructor(root: Located) {
    this.#add(root, '', 0)
  }

  #add(at: Located, name: string, depth: number): void {
    const { json, type, path } = at
    const logical = readLogical(json, type)
    const inner = typeof json === 'string' && /^\s*[[{]/.test(json) ? parseExactly(json) : undefined
    this.isConverted ||= (logical ?? inner) !== undefined
    if (logical === undefined && inner !== undefined)
      return this.#add({ json: inner, type: undefined, path: undefined }, name, depth)
    const isOpened = logical === undefined && depth < DEPTH_MAX && isJsonObject(json)
    const members = isOpened ? Object.entries(json) : []
    for (const [member, value] of members) {
      const step = /^$|[".*]/.test(member) ? JSON.stringify(member) : member
      const full = name === '' ? step : `${name}.${step}`
      if (this.fields.length === FIELDS_MAX || full.length > NAME_LENGTH_MAX) this.isCut = true
      else this.#add(enter(at, member, value), full, depth + 1)
    }
    if (members.length > 0) return
    const isText = typeof json === 'string'
    // A value that is listed as one field, such as an array, can contain logical types.
    const converted = logical === undefined ? convertLogical(json, type) : undefined
    this.isConverted ||= converted !== undefined
    const text = logical?.text ?? (isText ? json : stringifyJson(converted ?? json))
    const isScalar = !isJsonObject(json) && !isJsonArray(json) && text.length <= TEXT_LENGTH_MAX
    const literal = isScalar && (isText ? quoteFilter(json) : stringifyJson(json))
    const field: Field = {
      name,
      kind: logical?.kind ?? (json === null ? 'null' : isText ? 'text' : 'literal'),
      text,
      stored: path !== undefined && literal !== false ? { path, literal } : undefined,
    }
    this.fields.push(shorten(field, TEXT_LENGTH_MAX))
  }
}

/** Copies the text, because a slice would keep the record's whole text in memory. */
function shorten(field: Field, lengthMax: number): Field {
  const { text, checksum = text.length > lengthMax ? crc32(text) : undefined } = field
  return { ...field, text: Buffer.from(text.slice(0, lengthMax)).toString(), checksum }
}

/** Keeps what a list shows: the chosen columns, and the first fields, from which the default columns come. */
export function trimToRow(structure: Structure, columns: readonly string[] = []): Structure {
  const { change, fields } = structure
  const trim = (all: readonly Field[]): Field[] =>
    all
      .filter(({ name }, index) => index < ROW_FIELDS_MAX || columns.includes(name))
      .map((field) => shorten({ ...field, stored: undefined }, ROW_TEXT_LENGTH_MAX))
  return {
    ...structure,
    fields: trim(fields),
    change: change && { ...change, before: change.before && trim(change.before) },
  }
}
