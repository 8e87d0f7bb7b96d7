/** Writes a key or a value as JSON with the values that a list shows for it, for a search or a download. */
import { toBuffer } from '@samsa/base'
import { findJsonEnd, type Json, stringifyJson } from '@samsa/serde'
import { formatHex, guessInteger } from '../../commands/value-text.ts'
import {
  type Conversion,
  convertLogical,
  type FieldPath,
  mayConvertAt,
  type ValueType,
} from './logical-types.ts'
import { fixedFormats, isText } from './part-formats.ts'
import { findPayload, PARSED_BYTES_MAX, parseExactly } from './record-fields.ts'
import type { Decoded } from './schema-decoder.ts'
import type { PartFormat } from './types.ts'

/** A topic has few schemas at a time. */
const KNOWN_SCHEMAS_MAX = 8
const KNOWN_SCHEMA_BYTES_MAX = 256 * 1024
/** The text with which JsonConverter surrounds a record's schema. */
const BEFORE_SCHEMA = '{"schema":'
const AFTER_SCHEMA = ',"payload":'
const LOGICAL_NAME = /org\.apache\.kafka\.connect\.data\.|io\.debezium\.(?:time|data)\./
const ENVELOPE_MEMBERS = [Buffer.from('"schema"'), Buffer.from('"payload"')]

interface KnownSchema {
  /** A record's bytes up to its payload. */
  readonly prefix: Buffer
  /** Undefined if the schema has nothing to convert. */
  readonly type: ValueType | undefined
}

export interface ShownOptions extends Conversion {
  /** Whether binary data that is no number becomes hex digits. */
  readonly showsHex?: boolean
  /** The fields that are needed. A schema without a logical type in any of them is skipped. */
  readonly paths?: readonly FieldPath[]
}

export class ShownJson {
  readonly #options: ShownOptions
  /** The newest first. Parsing a record's schema would take many times as long as parsing its payload. */
  #known: readonly KnownSchema[] = []

  readonly #isNeeded = new WeakMap<ValueType, boolean>()

  constructor(options: ShownOptions = {}) {
    this.#options = options
  }

  /** Returns undefined if the bytes, or the JSON that they were decoded to, are shown as they are. */
  write(bytes: Uint8Array, decoded?: Decoded, format?: PartFormat): string | undefined {
    if (format !== undefined) return writeInFormat(bytes, format)
    if (decoded?.json === undefined)
      return mayBeEnvelope(bytes, 0)
        ? this.#writeEnvelope(toBuffer(bytes))
        : this.#writeBinary(bytes, decoded === undefined)
    const { json, type } = decoded
    if (json.length > PARSED_BYTES_MAX) return undefined
    if (type !== undefined) {
      if (!this.#isNeeded.has(type)) this.#isNeeded.set(type, this.#needs(type, false))
      return this.#isNeeded.get(type) ? this.#convert(parseExactly(json), type) : undefined
    }
    return /^\{"(?:schema|payload)"/.test(json) ? this.#writeEnvelope(Buffer.from(json)) : undefined
  }

  /** Returns false only if an envelope has a known schema with nothing to convert. */
  mayConvertEnvelope(bytes: Uint8Array): boolean {
    const known = this.#findKnown(bytes)
    return known === undefined || known.type !== undefined
  }

  #needs(type: ValueType | undefined, isPayload: boolean): boolean {
    return (this.#options.paths ?? [[]]).some((path) =>
      mayConvertAt(type, isPayload ? path.slice(1) : path),
    )
  }

  #findKnown(bytes: Uint8Array): KnownSchema | undefined {
    return this.#known.find(
      ({ prefix }) => prefix.length < bytes.length && prefix.compare(bytes, 0, prefix.length) === 0,
    )
  }

  /** Bytes that failed to decode with their schema are no number, whatever their length is. */
  #writeBinary(bytes: Uint8Array, mayBeNumber: boolean): string | undefined {
    const isNumberSized = mayBeNumber && (bytes.length === 4 || bytes.length === 8)
    if (!(isNumberSized || this.#options.showsHex) || isText(bytes)) return undefined
    const number = isNumberSized ? guessInteger(bytes) : undefined
    return number ?? (this.#options.showsHex ? writeInFormat(bytes, 'hex') : undefined)
  }

  #writeEnvelope(bytes: Buffer): string | undefined {
    if (bytes.length > PARSED_BYTES_MAX) return undefined
    const payload = this.#readWithKnownSchema(bytes) ?? this.#readWhole(bytes.toString())
    const json = payload?.type && this.#convert(payload.json, payload.type)
    return json && `{"payload":${json}}`
  }

  #readWithKnownSchema(bytes: Buffer): { json: Json; type: ValueType | undefined } | undefined {
    const known = this.#findKnown(bytes)
    if (known === undefined) return undefined
    const { prefix, type } = known
    const json = type ? parseExactly(bytes.toString('utf8', prefix.length, bytes.length - 1)) : null
    return json === undefined ? undefined : { json, type }
  }

  #readWhole(text: string): { json: Json; type: ValueType | undefined } | undefined {
    const hasLogicalType = LOGICAL_NAME.test(text)
    if (!hasLogicalType && !text.startsWith(`${BEFORE_SCHEMA}{`)) return undefined
    const payload = findPayload(parseExactly(text))
    if (payload === undefined || !text.startsWith(BEFORE_SCHEMA)) return payload
    const end = findJsonEnd(text, BEFORE_SCHEMA.length)
    if (text.startsWith(AFTER_SCHEMA, end) && end < KNOWN_SCHEMA_BYTES_MAX) {
      const prefix = Buffer.from(text.slice(0, end + AFTER_SCHEMA.length))
      const isNeeded = LOGICAL_NAME.test(text.slice(0, end)) && this.#needs(payload.type, true)
      const type = isNeeded ? payload.type : undefined
      this.#known = [{ prefix, type }, ...this.#known].slice(0, KNOWN_SCHEMAS_MAX)
    }
    return payload
  }

  #convert(json: Json | undefined, type: ValueType): string | undefined {
    const converted = json === undefined ? undefined : convertLogical(json, type, this.#options)
    return converted === undefined ? undefined : stringifyJson(converted)
  }
}

function writeInFormat(bytes: Uint8Array, format: PartFormat): string | undefined {
  if (format === 'text') return undefined
  if (format === 'hex') return `"${formatHex(bytes)}"`
  const value = fixedFormats[format][bytes.length]?.(toBuffer(bytes))
  if (value === undefined) return undefined
  return typeof value === 'bigint' || Number.isFinite(value) ? String(value) : `"${value}"`
}

/** Whether the bytes at `start` open a JSON object with a member of Kafka Connect's envelope. */
export function mayBeEnvelope(bytes: Uint8Array, start: number): boolean {
  let at = start
  while (bytes[at]! <= 0x20) at++
  if (bytes[at++] !== 0x7b) return false
  while (bytes[at]! <= 0x20) at++
  for (const name of ENVELOPE_MEMBERS) {
    let count = 0
    while (count < name.length && bytes[at + count] === name[count]) count++
    if (count === name.length) return true
  }
  return false
}
