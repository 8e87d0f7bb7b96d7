import type { Operation, OperationContext } from '../frame/operation.ts'
import { ProblemError } from '../frame/problem.ts'
import { type Fields, int64, object, oneOf } from '../frame/shape.ts'
import { isMarker, viewBytes, viewRecord } from './record-view.ts'
import { bufferOf, type Part, SchemaCodec } from './schema-codec.ts'
import { partitionShape, type ScannedRecord, topicShape, TopicScan } from './topic-scan.ts'
import type { GetInput, Payload, RecordAddress, RecordContract } from './types.ts'

/** A text field with more than this makes a browser slow. */
const DRAFT_BYTES_MAX = 1024 * 1024
export const HEADERS_MAX = 1000

export const addressFields: Fields<RecordAddress> = {
  topic: topicShape,
  partition: partitionShape,
  offset: int64(),
}

/** Reads the record at exactly this offset, even an aborted one or a marker. */
export async function findRecord(
  { topic, partition, offset }: RecordAddress,
  context: OperationContext,
): Promise<ScannedRecord> {
  const ranges = [{ partition, from: offset, to: String(BigInt(offset) + 1n) }]
  const scan = new TopicScan({ topic, partition, ranges, includesHidden: true }, context)
  const [span] = await scan.open()
  const found: ScannedRecord[] = []
  while (span!.from < span!.to && !context.signal.aborted)
    await scan.step([span!], { onRecord: (_, record) => found.push(record) > 0 }, 1)
  if (found[0] !== undefined) return found[0]
  const reason =
    scan.warnings[0] ?? 'Retention or compaction has removed it, or it has not been written yet.'
  throw new ProblemError(
    'notFound',
    `Partition ${partition} of ${topic} has no record at offset ${offset}. ${reason}`,
  )
}

export function rejectMarker(record: ScannedRecord): void {
  if (isMarker(record))
    throw new ProblemError('invalid', 'Only a broker can write a transaction marker.')
}

export const getRecord: Operation<RecordContract['records.get']> = {
  kind: 'read',
  input: object<GetInput>({ ...addressFields, form: oneOf('preview', 'whole', 'original') }),
  run: async (input, context) =>
    viewRecord(await findRecord(input, context), input.form, new SchemaCodec(context)),
}

/** Returns a record in the form that `records.produce` takes, for editing. */
export const draftRecord: Operation<RecordContract['records.draft']> = {
  kind: 'read',
  input: object<RecordAddress>(addressFields),
  async run(input, context) {
    const record = await findRecord(input, context)
    rejectMarker(record)
    const { key, value, headers } = record
    const sizeBytes = [
      key,
      value,
      ...headers.flatMap((header) => [header.key, header.value]),
    ].reduce((sum, bytes) => sum + (bytes?.length ?? 0), 0)
    if (sizeBytes > DRAFT_BYTES_MAX || headers.length > HEADERS_MAX)
      throw new ProblemError(
        'invalid',
        'This record is too large to edit here. You can still send it again unchanged.',
      )
    const codec = new SchemaCodec(context)
    return {
      key: await draftPart(record, 'key', codec),
      value: await draftPart(record, 'value', codec),
      headers: headers.map((header) => ({
        key: draftBytes(header.key, /[\r\n]/),
        value: header.value && draftBytes(header.value, /[\r\n]/),
      })),
    }
  },
}

/** Uses Base64 for a text with line breaks that the browser's field would change. */
function draftBytes(bytes: Uint8Array, changed: RegExp): Payload {
  const { encoding, text } = viewBytes(bytes, Infinity)
  return changed.test(text)
    ? { encoding: 'base64', text: bufferOf(bytes).toString('base64') }
    : { encoding, text }
}

/** Offers JSON only if it encodes to the same bytes, which a second Protobuf message or an unknown field does not. */
async function draftPart(
  record: ScannedRecord,
  part: Part,
  codec: SchemaCodec,
): Promise<Payload | null> {
  const bytes = record[part]
  if (bytes === null) return null
  const { json, schemaId } = (await codec.decode(record, part)) ?? {}
  if (json !== undefined && schemaId !== undefined) {
    const payload = { encoding: 'schema', text: json, schemaId } as const
    const encoded = await codec.encode(record.topic, part, payload).catch(() => null)
    if (encoded !== null && bufferOf(bytes).equals(encoded)) return payload
  }
  return draftBytes(bytes, part === 'key' ? /[\r\n]/ : /\r/)
}
