import { isUtf8 } from 'node:buffer'
import { crc32 } from 'node:zlib'
import { toBuffer } from '@samsa/base'
import { ProblemError } from '../frame/problem.ts'
import { type Fields, list, oneOf, optional, text as textShape } from '../frame/shape.ts'
import type { ScannedRecord } from './batch-scan.ts'
import { buildKeyFilters } from './key-filters.ts'
import { fixedFormats, isText } from './part-formats.ts'
import { PARSED_BYTES_MAX, readStructure, trimToRow } from './record-fields.ts'
import { type SchemaCodec } from './schema-codec.ts'
import type { Part } from './schema-decoder.ts'
import type { Content, Display, Formats, GetInput, PartFormat, RecordView } from './types.ts'

export type ViewForm = GetInput['form'] | 'row'

/** The largest record that is shown whole, decoded or downloaded. Its text and its JSON are several times as large. */
export const WHOLE_MIB_MAX = 32
export const WHOLE_BYTES_MAX: number = WHOLE_MIB_MAX * 1024 * 1024
/** A list decodes many records, and other requests wait while one is decoded. */
const ROW_DECODED_BYTES_MAX = 1024 * 1024
const FINGERPRINT_BYTES = 4096

const formatShape = optional(oneOf<PartFormat>('text', 'hex', 'integer', 'float', 'uuid'))
export const formatFields: Fields<Formats> = { keyFormat: formatShape, valueFormat: formatShape }
export const displayFields: Fields<Display> = {
  ...formatFields,
  columns: optional(list(textShape(), 30)),
}

const ROW_PARSED_BYTES_MAX = 256 * 1024

const WHOLE = { partBytes: Infinity, headers: Infinity, headerBytes: Infinity }
const limits = {
  row: { partBytes: 400, headers: 0, headerBytes: 0 },
  preview: { partBytes: 64 * 1024, headers: 100, headerBytes: 2048 },
  whole: WHOLE,
  original: WHOLE,
}

/** Shows at most `bytesMax` bytes, and never half of a character. */
export function viewBytes(bytes: Uint8Array, bytesMax: number, isOriginal = false): Content {
  return viewEncoded(bytes, bytesMax, !isOriginal && isText(bytes) ? 'text' : 'base64')
}

function viewEncoded(bytes: Uint8Array, bytesMax: number, encoding: 'text' | 'base64'): Content {
  let end = Math.min(bytes.length, bytesMax)
  if (encoding === 'text') while (end < bytes.length && (bytes[end]! & 0xc0) === 0x80) end--
  const text = toBuffer(bytes).toString(encoding === 'text' ? 'utf8' : encoding, 0, end)
  return { sizeBytes: bytes.length, encoding, text, isTruncated: end < bytes.length }
}

function viewInFormat(bytes: Uint8Array, bytesMax: number, format: PartFormat): Content {
  const binary = { ...viewBytes(bytes, bytesMax, true), format }
  if (format === 'hex') return binary
  if (format === 'text')
    return isUtf8(bytes)
      ? { ...viewEncoded(bytes, bytesMax, 'text'), format }
      : { ...binary, problem: 'The bytes are not valid UTF-8.' }
  const read = fixedFormats[format][bytes.length]
  if (read !== undefined)
    return { ...binary, encoding: 'text', text: String(read(toBuffer(bytes))) }
  const sizes = Object.keys(fixedFormats[format]).join(' or ')
  return { ...binary, problem: `The ${format} format needs ${sizes} bytes, not ${bytes.length}.` }
}

async function viewPart(
  record: ScannedRecord,
  part: Part,
  form: ViewForm,
  codec: SchemaCodec,
  display: Display,
): Promise<Content | null> {
  const [bytes, chosen, { partBytes }] = [record[part], display[`${part}Format`], limits[form]]
  if (bytes === null) return null
  if (form === 'original' || isMarker(record))
    return viewBytes(bytes, partBytes, form === 'original')
  if (chosen !== undefined) return viewInFormat(bytes, partBytes, chosen)
  const isRow = form === 'row'
  const { json, type, ...decoding } =
    (await codec.decode(record, part, isRow ? ROW_DECODED_BYTES_MAX : WHOLE_BYTES_MAX)) ?? {}
  const shown = json === undefined ? toBuffer(bytes) : Buffer.from(json)
  const format = codec.isCoordinatorTopic ? 'coordinator' : undefined
  const content: Content = {
    ...viewBytes(shown, partBytes),
    ...decoding,
    sizeBytes: bytes.length,
    format,
    ...(json !== undefined && { encoding: 'schema' }),
  }
  if (
    content.encoding === 'base64' ||
    shown.length > (isRow ? ROW_PARSED_BYTES_MAX : PARSED_BYTES_MAX)
  )
    return content
  const structure = readStructure(json ?? shown.toString(), part, type)
  return {
    ...content,
    structure: structure && isRow ? trimToRow(structure, display.columns) : structure,
  }
}

/** The result shares no memory with the Fetch response. */
export async function viewRecord(
  record: ScannedRecord,
  form: ViewForm,
  codec: SchemaCodec,
  display: Display = {},
): Promise<RecordView> {
  const { headers, headerBytes } = limits[form]
  const isOriginal = form === 'original'
  const searchedKey =
    form === 'preview' && !isMarker(record) && (await viewPart(record, 'key', form, codec, {}))
  return {
    partition: record.partition,
    offset: String(record.offset),
    fingerprint: computeFingerprint(record),
    timestamp: String(record.exactTimestamp),
    isLogAppendTime: record.isLogAppendTime,
    kind: record.kind,
    producerId: record.producerId?.toString() ?? null,
    key: await viewPart(record, 'key', form, codec, display),
    value: await viewPart(record, 'value', form, codec, display),
    keyFilters: searchedKey ? buildKeyFilters(record.key!, searchedKey) : undefined,
    headerCount: record.headers.length,
    headers: record.headers.slice(0, headers).map(({ key, value }) => ({
      key: viewBytes(key, headerBytes, isOriginal),
      value: value && viewBytes(value, headerBytes, isOriginal),
    })),
  }
}

/**
 * The topic ID and the leader epoch identify the record at an offset. The rest covers brokers before Kafka 2.8, which
 * have no topic IDs, and a broker that has lost the end of its log and kept its epoch.
 */
export function computeFingerprint(record: ScannedRecord): string {
  const { topicId, leaderEpoch, exactTimestamp, key, value } = record
  const hashes = [key, value].map((bytes) => bytes && crc32(bytes.subarray(0, FINGERPRINT_BYTES)))
  return [topicId, leaderEpoch, exactTimestamp, measureRecord(record), ...hashes].join('.')
}

/** Returns the size of the key, the value and the headers. */
export function measureRecord({ key, value, headers }: ScannedRecord): number {
  let sizeBytes = (key?.length ?? 0) + (value?.length ?? 0)
  for (const header of headers) sizeBytes += header.key.length + (header.value?.length ?? 0)
  return sizeBytes
}

/** Rejects a record that is too large to show whole or to download. */
export function requireWholeSize(record: ScannedRecord): void {
  if (measureRecord(record) <= WHOLE_BYTES_MAX) return
  const { topic, partition, offset } = record
  throw new ProblemError(
    'invalid',
    `The record at offset ${offset} of partition ${partition} is larger than the console's limit of ${WHOLE_MIB_MAX} MiB. Read it with samsa consume ${topic} -p ${partition} --from ${offset} -c 1.`,
  )
}

export function isMarker({ kind }: Pick<ScannedRecord, 'kind'>): boolean {
  return kind === 'commit' || kind === 'abort' || kind === 'control'
}
