import { isUtf8 } from 'node:buffer'
import { escapeControls } from '@samsa/base'
import type { ConsumedRecord, ProducerHeader, ProducerRecord } from '@samsa/client'
import { list, nullable, number, object, type Shape, string } from '../frame/shape.ts'
import type { OutputBuffer } from './output-buffer.ts'
import { RecordError } from './record-error.ts'

const bytesAbout = 'as text, or {"base64": "…"} where its bytes are no UTF-8'

/** What `samsa consume -o json` prints for each record, and `samsa produce -f json` reads. */
export const recordShape: Shape<unknown> = object('One record; each is a line of its own.', {
  topic: string('Where it is.', 'orders'),
  partition: number('Where it is.', 0),
  offset: number('Its place in the partition.', 42),
  timestamp: number('Milliseconds since 1970; −1 for none.', 1_780_000_000_000),
  key: nullable(string(`Its key ${bytesAbout}; null for none.`, 'customer-7')),
  value: nullable(string(`Its value ${bytesAbout}; null is a tombstone.`, '{"total":12}')),
  headers: list(
    'In their order.',
    object('A header.', {
      key: string(`Its name ${bytesAbout}.`, 'trace'),
      value: nullable(string(`Its value ${bytesAbout}.`, '8f3a')),
    }),
  ),
})

export function writeJson(record: ConsumedRecord, output: Pick<OutputBuffer, 'text'>): void {
  const { topic, partition, offset, exactTimestamp, key, value, headers } = record
  const place = `{"topic":${JSON.stringify(topic)},"partition":${partition},"offset":${offset}`
  const told = headers.map((header) => {
    return `{"key":${bytesText(header.key)},"value":${bytesText(header.value)}}`
  })
  output.text(`${place},"timestamp":${exactTimestamp},"key":${bytesText(key)},"value":`)
  output.text(`${bytesText(value)},"headers":[${told.join(',')}]}\n`)
}

/** For a terminal: JSON itself leaves DEL and the C1 controls as they are. */
export function writeJsonEscaped(record: ConsumedRecord, output: OutputBuffer): void {
  writeJson(record, { text: (text) => output.text(escapeControls(text)) })
}

function bytesText(bytes: Uint8Array | null): string {
  if (bytes === null) return 'null'
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  if (isUtf8(buffer)) return JSON.stringify(buffer.toString())
  return `{"base64":"${buffer.toString('base64')}"}`
}

/** More digits than a number holds exactly, where a timestamp stands. */
const longTimestamp = /"timestamp"\s*:\s*-?\d{16}/

/**
 * A record as `writeJson` writes it. Only the value has to be there; its offset is of no use any more.
 * Throws `RecordError`.
 */
export function parseJsonRecord(line: Uint8Array): Partial<ProducerRecord> {
  const buffer = Buffer.from(line.buffer, line.byteOffset, line.byteLength)
  if (!isUtf8(buffer)) throw new RecordError('it is no UTF-8, which JSON is')
  // Editors on Windows begin a file with a byte order mark.
  const text = buffer.toString().replace(/^\uFEFF/, '')
  const fields = objectOf(text)
  for (const name of Object.keys(fields)) {
    if (!knownFields.has(name)) throw new RecordError(`there is no field "${name}" in a record`)
  }
  const { topic, partition, timestamp } = fields
  const isSerializing =
    [fields['key'], fields['value']].some(needsSerializing) ||
    hasHeaderToSerialize(fields['headers'])
  const { key, value, headers } = isSerializing
    ? (JSON.parse(text, keepDigits) as typeof fields)
    : fields
  if (value === undefined)
    throw new RecordError('the field "value" is missing; null is a tombstone')
  return {
    ...(topic === undefined ? {} : { topic: textOf(topic, 'topic') }),
    ...(partition === undefined ? {} : { partition: integerOf(partition, 'partition') }),
    ...(timestamp === undefined ? {} : { timestamp: timestampOf(timestamp) }),
    key: bytesOf(key ?? null, 'key'),
    value: bytesOf(value, 'value'),
    headers: headersOf(headers ?? []),
  }
}

const knownFields: ReadonlySet<string> = new Set([
  'topic',
  'partition',
  'offset',
  'timestamp',
  'key',
  'value',
  'headers',
])

function objectOf(text: string): Readonly<Record<string, unknown>> {
  let parsed: unknown
  try {
    parsed = longTimestamp.test(text) ? JSON.parse(text, exactly) : JSON.parse(text)
  } catch (error) {
    if (/^\s*[[{]\s*$/.test(text)) {
      throw new RecordError('it is the first of several of one JSON; jq -c prints each on one line')
    }
    throw new RecordError(`it is no JSON: ${(error as Error).message}`)
  }
  if (typeof parsed === 'object' && parsed !== null && !Array.isArray(parsed)) {
    return parsed as Record<string, unknown>
  }
  throw new RecordError('it is no JSON object such as {"key":"k","value":"v"}')
}

/** `JSON.parse` gives the text of a number along. */
function exactly(name: string, value: unknown, context?: { readonly source?: string }): unknown {
  const isInexact =
    name === 'timestamp' && typeof value === 'number' && !Number.isSafeInteger(value)
  return isInexact && /^-?\d+$/.test(context?.source ?? '') ? BigInt(context!.source!) : value
}

/** A key or value that is JSON other than text, null and `{"base64": "…"}` is written as compact JSON. */
function needsSerializing(value: unknown): boolean {
  return value !== undefined && value !== null && typeof value !== 'string' && !isBase64(value)
}

function hasHeaderToSerialize(headers: unknown): boolean {
  return (
    Array.isArray(headers) &&
    headers.some((header: { value?: unknown } | null) => needsSerializing(header?.value))
  )
}

function isBase64(value: unknown): value is { readonly base64: string } {
  if (typeof value !== 'object' || value === null || !('base64' in value)) return false
  return typeof value.base64 === 'string' && Object.keys(value).length === 1
}

/** Numbers keep their digits: a double would round a 64-bit id. */
function keepDigits(
  _name: string,
  value: unknown,
  context?: { readonly source?: string },
): unknown {
  if (typeof value !== 'number') return value
  return (JSON as JSON & { rawJSON(text?: string): unknown }).rawJSON(context?.source)
}

function textOf(value: unknown, name: string): string {
  if (typeof value === 'string') return value
  throw new RecordError(`"${name}" is no text`)
}

function integerOf(value: unknown, name: string): number {
  if (Number.isSafeInteger(value)) return value as number
  throw new RecordError(`"${name}" is no whole number`)
}

function timestampOf(value: unknown): number | bigint {
  return typeof value === 'bigint' ? value : integerOf(value, 'timestamp')
}

function bytesOf(value: unknown, name: string): Uint8Array | null {
  if (value === null) return null
  if (typeof value === 'string') {
    if (value.isWellFormed()) return Buffer.from(value)
    throw new RecordError(`"${name}" holds half a character; bytes go as {"base64": "…"}`)
  }
  if (!isBase64(value)) return Buffer.from(JSON.stringify(value))
  const { base64 } = value
  const bytes = Buffer.from(base64, 'base64')
  if (bytes.toString('base64').replace(/=+$/, '') === base64.replace(/=+$/, '')) return bytes
  throw new RecordError(`the base64 of "${name}" is damaged`)
}

function headersOf(value: unknown): readonly ProducerHeader[] {
  if (!Array.isArray(value)) throw new RecordError('"headers" is no list')
  return value.map((header: unknown) => {
    if (typeof header !== 'object' || header === null || !('key' in header)) {
      throw new RecordError('a header is no object with "key" and "value"')
    }
    const key = bytesOf(header.key, 'key')
    if (key === null) throw new RecordError('a header has no key')
    return { key, value: bytesOf('value' in header ? header.value : null, 'value') }
  })
}
