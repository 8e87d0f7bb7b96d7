import type { ProducerRecord, RecordBytes } from '@samsa/client'
import { BridgeError } from '../bridge-error.ts'
import type { EmbeddedFormat } from './embedded-format.ts'
import { compactJson, findRecordTexts } from './json-text.ts'

/** A record in a request body that has passed schema validation. */
export interface PostedRecord {
  readonly key?: unknown
  readonly value: unknown
  readonly partition?: number
  readonly timestamp?: number
  readonly headers?: readonly { readonly key: string; readonly value: string | null }[]
}

export interface PostedRecords {
  readonly topic: string
  /** The partition for all records of a send, if the request's URL names one. */
  readonly partition: number | undefined
  readonly format: EmbeddedFormat
  readonly records: readonly PostedRecord[]
  /** The whole request body, before parsing. */
  readonly json: string
}

/** Converts posted records to Kafka records. A null value is a tombstone in every format. Throws `BridgeError`. */
export function readRecords(posted: PostedRecords): readonly ProducerRecord[] {
  const { topic, format } = posted
  const texts = format === 'json' ? findRecordTexts(posted.json) : undefined
  const read = (record: PostedRecord, index: number, part: 'key' | 'value'): RecordBytes | null => {
    const given = record[part]
    if (given === undefined || given === null) return null
    if (texts !== undefined) return compactJson(texts[index]![part]!)
    if (typeof given !== 'string') {
      const message = `Because the embedded format is '${format}', the ${part} must be a string`
      throw new BridgeError('invalid', message, `records[${index}].${part}`)
    }
    return format === 'text' ? given : decodeBase64(given, `records[${index}].${part}`)
  }
  return posted.records.map((record, index) => ({
    topic,
    partition: posted.partition ?? record.partition,
    key: read(record, index, 'key'),
    value: read(record, index, 'value'),
    timestamp: record.timestamp,
    headers: record.headers?.map(({ key, value }, at) => ({
      key,
      value: value === null ? null : decodeBase64(value, `records[${index}].headers[${at}].value`),
    })),
  }))
}

/** Decodes base64 strictly. `Buffer` alone skips invalid characters, which would silently corrupt the record. */
function decodeBase64(text: string, field: string): Uint8Array {
  const paddingLength = text.endsWith('==') ? 2 : Number(text.endsWith('='))
  const digits = text.slice(0, text.length - paddingLength)
  const illegal = /[^A-Za-z0-9+/]/.exec(digits)
  if (illegal !== null) {
    const code = illegal[0].charCodeAt(0).toString(16)
    throw new BridgeError('invalid', `Illegal base64 character ${code}`, field)
  }
  if (digits.length % 4 === 1 || (paddingLength > 0 && text.length % 4 !== 0)) {
    throw new BridgeError('invalid', 'Illegal base64 length: the text is truncated', field)
  }
  return Buffer.from(digits, 'base64')
}
