import { isUtf8 } from 'node:buffer'
import { crc32 } from 'node:zlib'
import { toBuffer } from '@samsa/base'
import { ProblemError } from '../frame/problem.ts'
import type { ScannedRecord } from './batch-scan.ts'
import { type SchemaCodec } from './schema-codec.ts'
import type { Part } from './schema-decoder.ts'
import type { Content, GetInput, RecordView } from './types.ts'

export type ViewForm = GetInput['form'] | 'row'

/** The largest record that is shown whole, decoded or downloaded. Its text and its JSON are several times as large. */
export const WHOLE_MIB_MAX = 32
export const WHOLE_BYTES_MAX: number = WHOLE_MIB_MAX * 1024 * 1024
/** A list decodes many records, and other requests wait while one is decoded. */
const ROW_DECODED_BYTES_MAX = 1024 * 1024
const FINGERPRINT_BYTES = 4096

const WHOLE = { partBytes: Infinity, headers: Infinity, headerBytes: Infinity }
const limits = {
  row: { partBytes: 400, headers: 0, headerBytes: 0 },
  preview: { partBytes: 64 * 1024, headers: 100, headerBytes: 2048 },
  whole: WHOLE,
  original: WHOLE,
}

/** Small binary numbers are valid UTF-8 too, so control characters other than whitespace and ESC mean binary. */
function isText(bytes: Uint8Array): boolean {
  return (
    isUtf8(bytes) &&
    !bytes.subarray(0, 1024).some((byte) => byte < 9 || (byte > 13 && byte < 32 && byte !== 27))
  )
}

/** Shows at most `bytesMax` bytes, and never half of a character. */
export function viewBytes(bytes: Uint8Array, bytesMax: number, isOriginal = false): Content {
  const encoding = !isOriginal && isText(bytes) ? 'text' : 'base64'
  let end = Math.min(bytes.length, bytesMax)
  if (encoding === 'text') while (end < bytes.length && (bytes[end]! & 0xc0) === 0x80) end--
  const text = toBuffer(bytes).toString(encoding === 'text' ? 'utf8' : encoding, 0, end)
  return { sizeBytes: bytes.length, encoding, text, isTruncated: end < bytes.length }
}

/** The result shares no memory with the Fetch response. */
export async function viewRecord(
  record: ScannedRecord,
  form: ViewForm,
  codec: SchemaCodec,
): Promise<RecordView> {
  const { partBytes, headers, headerBytes } = limits[form]
  const isOriginal = form === 'original'
  const decodedBytesMax = form === 'row' ? ROW_DECODED_BYTES_MAX : WHOLE_BYTES_MAX
  const viewPart = async (part: Part): Promise<Content | null> => {
    const bytes = record[part]
    if (bytes === null) return null
    const decoded =
      isOriginal || isMarker(record) ? undefined : await codec.decode(record, part, decodedBytesMax)
    if (decoded?.json === undefined)
      return { ...viewBytes(bytes, partBytes, isOriginal), ...decoded }
    const shown = viewBytes(Buffer.from(decoded.json), partBytes)
    return {
      ...shown,
      sizeBytes: bytes.length,
      encoding: 'schema',
      schemaId: decoded.schemaId,
      warning: decoded.warning,
    }
  }
  return {
    partition: record.partition,
    offset: String(record.offset),
    fingerprint: computeFingerprint(record),
    timestamp: String(record.exactTimestamp),
    isLogAppendTime: record.isLogAppendTime,
    kind: record.kind,
    producerId: record.producerId?.toString() ?? null,
    key: await viewPart('key'),
    value: await viewPart('value'),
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
