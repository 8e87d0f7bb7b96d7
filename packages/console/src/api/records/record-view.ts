import { isUtf8 } from 'node:buffer'
import { bufferOf, type Part, type SchemaCodec } from './schema-codec.ts'
import type { ScannedRecord } from './topic-scan.ts'
import type { Content, GetInput, RecordView } from './types.ts'

export type ViewForm = GetInput['form'] | 'row'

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
  const text = bufferOf(bytes).toString(encoding === 'text' ? 'utf8' : encoding, 0, end)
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
  const viewPart = async (part: Part): Promise<Content | null> => {
    const bytes = record[part]
    if (bytes === null) return null
    const decoded = isOriginal || isMarker(record) ? undefined : await codec.decode(record, part)
    if (decoded?.json === undefined)
      return { ...viewBytes(bytes, partBytes, isOriginal), ...decoded }
    const shown = viewBytes(Buffer.from(decoded.json), partBytes)
    return { ...shown, sizeBytes: bytes.length, encoding: 'schema', schemaId: decoded.schemaId }
  }
  return {
    partition: record.partition,
    offset: String(record.offset),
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

export function isMarker({ kind }: Pick<ScannedRecord, 'kind'>): boolean {
  return kind === 'commit' || kind === 'abort' || kind === 'control'
}
