import { escapeControls } from '@samsa/base'
import type { ConsumedRecord } from '@samsa/client'
import type { FieldEncoding, FormatField, FormatPart } from './format.ts'
import type { OutputBuffer } from './output-buffer.ts'

/** Appends one record to the output. */
export type RecordWriter = (record: ConsumedRecord, output: OutputBuffer) => void

export interface LineStyle {
  /** The bytes to print after each record. */
  readonly delimiter: Uint8Array
  /** The bytes to print between key and value. If undefined, keys are not printed. */
  readonly keyDelimiter: Uint8Array | undefined
  /** The bytes to print for a null value. */
  readonly nullValue: Uint8Array
  readonly nullKey: Uint8Array
  /** On a terminal, control characters in records are escaped. Output to a pipe or a file is byte-exact. */
  readonly isTerminal?: boolean
}

/**
 * Wraps a record writer to escape control characters in keys, values and headers. Nothing else is changed: the
 * format string may contain colour codes, and printed lengths must match the log.
 */
function escaping(write: RecordWriter): RecordWriter {
  const escape = (bytes: Uint8Array): Uint8Array =>
    Buffer.from(escapeControls(Buffer.from(bytes).toString()))
  return (record, output) => {
    const headers = record.headers.map(({ key, value }) => ({
      key: escape(key),
      value: value && escape(value),
    }))
    const { key, value } = record
    write({ ...record, key: key && escape(key), value: value && escape(value), headers }, output)
  }
}

/** Creates a writer that prints the value, or the key and the value. */
export function lineWriter(style: LineStyle): RecordWriter {
  const { delimiter, keyDelimiter, nullValue, nullKey } = style
  const write: RecordWriter = ({ key, value }, output) => {
    if (keyDelimiter !== undefined) {
      output.bytes(key ?? nullKey)
      output.bytes(keyDelimiter)
    }
    output.bytes(value ?? nullValue)
    output.bytes(delimiter)
  }
  return style.isTerminal === true ? escaping(write) : write
}

/** Creates a writer for a format string. `nullBytes` is printed for null keys and values. */
export function formatWriter(
  parts: readonly FormatPart[],
  nullBytes: Uint8Array,
  isTerminal: boolean = false,
): RecordWriter {
  const writers = parts.map((part) => partWriter(part, nullBytes, isTerminal))
  return (record, output) => {
    for (const write of writers) write(record, output)
  }
}

function partWriter(part: FormatPart, nullBytes: Uint8Array, isTerminal: boolean): RecordWriter {
  switch (part.kind) {
    case 'literal':
      return (_, output) => output.bytes(part.bytes)
    case 'field': {
      const write = fieldWriter(part.field, part.encoding, nullBytes)
      const isRaw = part.encoding === 'plain' && ['key', 'value', 'headers'].includes(part.field)
      return isTerminal && isRaw ? escaping(write) : write
    }
    case 'eachHeader': {
      const write = formatWriter(part.parts, nullBytes, isTerminal)
      return (record, output) => {
        for (const { key, value } of record.headers) write({ ...record, key, value }, output)
      }
    }
  }
}

function fieldWriter(
  field: FormatField,
  encoding: FieldEncoding,
  nullBytes: Uint8Array,
): RecordWriter {
  switch (field) {
    case 'topic':
      return ({ topic }, output) => output.text(topic)
    case 'partition':
      return ({ partition }, output) => output.text(String(partition))
    case 'offset':
      return ({ offset }, output) => output.text(String(offset))
    case 'timestamp':
      return encoding === 'iso'
        ? (record, output) => output.text(isoOf(record))
        : ({ exactTimestamp }, output) => output.text(String(exactTimestamp))
    case 'key':
      return ({ key }, output) => output.bytes(encoded(key, encoding) ?? nullBytes)
    case 'value':
      return ({ value }, output) => output.bytes(encoded(value, encoding) ?? nullBytes)
    case 'keyLength':
      return ({ key }, output) => output.text(String(lengthOf(key)))
    case 'valueLength':
      return ({ value }, output) => output.text(String(lengthOf(value)))
    case 'valueLengthBinary':
      return ({ value }, output) => output.int32(lengthOf(value))
    case 'headers':
      return ({ headers }, output) => writeHeaders(headers, output, nullBytes)
    case 'headersCount':
      return ({ headers }, output) => output.text(String(headers.length))
  }
}

const NULL = Buffer.from('NULL')

/** Writes headers as `name=value,name=value`, with NULL for a null value as in kcat. */
function writeHeaders(
  headers: ConsumedRecord['headers'],
  output: OutputBuffer,
  nullBytes: Uint8Array,
): void {
  for (const [index, { key, value }] of headers.entries()) {
    if (index > 0) output.text(',')
    output.bytes(key)
    output.text('=')
    output.bytes(value ?? (nullBytes.length > 0 ? nullBytes : NULL))
  }
}

function encoded(bytes: Uint8Array | null, encoding: FieldEncoding): Uint8Array | null {
  if (bytes === null || encoding === 'plain' || encoding === 'iso') return bytes
  const { buffer, byteOffset, byteLength } = bytes
  return Buffer.from(Buffer.from(buffer, byteOffset, byteLength).toString(encoding))
}

/** The length of a key or value in bytes; -1 for null. */
function lengthOf(bytes: Uint8Array | null): number {
  return bytes === null ? -1 : bytes.length
}

/** Formats a timestamp as ISO 8601, or as a number if it is -1, which means none, or outside the range of `Date`. */
function isoOf({ exactTimestamp, timestamp }: ConsumedRecord): string {
  const date = new Date(timestamp)
  const isTime = timestamp !== -1 && !Number.isNaN(date.getTime())
  return isTime ? date.toISOString() : String(exactTimestamp)
}
