import { ConcurrencyLimiter, toBuffer } from '@samsa/base'
import type { Operation, OperationContext } from '../frame/operation.ts'
import { ProblemError } from '../frame/problem.ts'
import { type Fields, int64, object, oneOf, optional, text } from '../frame/shape.ts'
import { topicName } from '../topics/read-topic.ts'
import type { ScannedRecord } from './batch-scan.ts'
import {
  computeFingerprint,
  displayFields,
  isMarker,
  measureRecord,
  requireWholeSize,
  viewBytes,
  viewRecord,
} from './record-view.ts'
import { SchemaCodec } from './schema-codec.ts'
import type { Part } from './schema-decoder.ts'
import { partitionShape, TopicScan } from './topic-scan.ts'
import type { GetInput, KnownRecord, Payload, RecordContract } from './types.ts'

const MIB = 1024 * 1024
/** A text field with more than this makes a browser slow. */
const DRAFT_BYTES_MAX = MIB
export const HEADERS_MAX = 1000
/** Each can hold a decompressed batch of 128 MiB. */
const RUNNING_PER_USER_MAX = 4
const WAITING_PER_USER_MAX = 28
/** A response stays in memory until the browser has taken it, or until the server gives up after a minute. */
const LARGE_MIB_PER_MINUTE_MAX = 256

export const knownRecordFields: Fields<KnownRecord> = {
  topic: topicName,
  partition: partitionShape,
  offset: int64(),
  fingerprint: text(),
}

function createUserLimits() {
  const large: { readonly atMs: number; readonly sizeBytes: number }[] = []
  return { slots: new ConcurrencyLimiter(() => RUNNING_PER_USER_MAX), large, close: () => {} }
}

/** Reads the record at exactly this offset, even an aborted one or a marker, and holds it while `use` runs. */
export function withRecord<Value>(
  input: Omit<GetInput, 'form'>,
  context: OperationContext,
  use: (record: ScannedRecord) => Promise<Value>,
): Promise<Value> {
  const { slots } = context.kafka.own(createUserLimits)
  if (slots.waitingCount >= WAITING_PER_USER_MAX)
    throw new ProblemError('unavailable', 'Too many records are being read at once. Retry.')
  return slots.run(async () => use(await findRecord(input, context)))
}

async function findRecord(
  { topic, partition, offset, fingerprint }: Omit<GetInput, 'form'>,
  context: OperationContext,
): Promise<ScannedRecord> {
  requireNotAborted(context)
  const ranges = [{ partition, from: offset, to: String(BigInt(offset) + 1n) }]
  const scan = new TopicScan({ topic, partition, ranges, includesHidden: true }, context)
  const [span] = await scan.open()
  const found: ScannedRecord[] = []
  while (span!.from < span!.to && !context.signal.aborted)
    await scan.step([span!], { onRecord: (_, record) => found.push(record) > 0 }, 1)
  requireNotAborted(context)
  const [record] = found
  if (record === undefined) {
    const [reason = 'Retention or compaction has removed it, or it has not been written yet.'] =
      scan.warnings.list()
    throw new ProblemError(
      'notFound',
      `Partition ${partition} of ${topic} has no record at offset ${offset}. ${reason}`,
    )
  }
  if (fingerprint === undefined || fingerprint === computeFingerprint(record)) return record
  throw new ProblemError(
    'conflict',
    `Partition ${partition} of ${topic} now has another record at offset ${offset}, because the topic was created again or the log was truncated. Refresh the list.`,
  )
}

/** A write's signal is aborted only when the console stops, and nothing has been sent at this point. */
function requireNotAborted({ signal }: OperationContext): void {
  if (signal.aborted) throw new ProblemError('unavailable', 'The request was canceled. Retry.')
}

function chargeLargeRecord(record: ScannedRecord, { kafka, service }: OperationContext): void {
  requireWholeSize(record)
  const sizeBytes = measureRecord(record)
  if (sizeBytes <= MIB) return
  const { large } = kafka.own(createUserLimits)
  const atMs = service.doors.clock.monotonicMs()
  while (large.length > 0 && large[0]!.atMs < atMs - 60_000) large.shift()
  if (large.reduce((sum, each) => sum + each.sizeBytes, sizeBytes) > LARGE_MIB_PER_MINUTE_MAX * MIB)
    throw new ProblemError(
      'unavailable',
      `The console sends at most ${LARGE_MIB_PER_MINUTE_MAX} MiB of large records a minute. Retry later, or use samsa consume.`,
    )
  large.push({ atMs, sizeBytes })
}

export function rejectMarker(record: ScannedRecord): void {
  if (isMarker(record))
    throw new ProblemError('invalid', 'Only a broker can write a transaction marker.')
}

export const getRecord: Operation<RecordContract['records.get']> = {
  kind: 'read',
  input: object<GetInput>({
    ...knownRecordFields,
    ...displayFields,
    fingerprint: optional(text()),
    form: oneOf('preview', 'whole', 'original'),
  }),
  run: (input, context) =>
    withRecord(input, context, (record) => {
      if (input.form !== 'preview') chargeLargeRecord(record, context)
      return viewRecord(record, input.form, new SchemaCodec(context, input.topic), input)
    }),
}

/** Returns a record in the form that `records.produce` takes, for editing. */
export const draftRecord: Operation<RecordContract['records.draft']> = {
  kind: 'read',
  input: object<KnownRecord>(knownRecordFields),
  run: (input, context) =>
    withRecord(input, context, async (record) => {
      rejectMarker(record)
      if (measureRecord(record) > DRAFT_BYTES_MAX || record.headers.length > HEADERS_MAX)
        throw new ProblemError(
          'invalid',
          'This record is too large to edit here. You can still send it again unchanged.',
        )
      const codec = new SchemaCodec(context, input.topic)
      return {
        key: await draftPart(record, 'key', codec),
        value: await draftPart(record, 'value', codec),
        headers: record.headers.map((header) => ({
          key: draftBytes(header.key, /[\r\n]/),
          value: header.value && draftBytes(header.value, /[\r\n]/),
        })),
      }
    }),
}

/** Uses Base64 for a text with line breaks that the browser's field would change. */
function draftBytes(bytes: Uint8Array, changed: RegExp): Payload {
  const view = viewBytes(bytes, Infinity)
  return changed.test(view.text)
    ? { encoding: 'base64', text: toBuffer(bytes).toString('base64') }
    : { encoding: view.encoding, text: view.text }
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
    const encoded = await codec.encode(part, payload).catch(() => null)
    if (encoded !== null && toBuffer(bytes).equals(encoded)) return payload
  }
  return draftBytes(bytes, part === 'key' ? /[\r\n]/ : /\r/)
}
