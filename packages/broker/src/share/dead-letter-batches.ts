/** Builds the record batches that a share group writes to its dead-letter topic (KIP-1191). */
import { BrokerError, offset } from '@samsa/base'
import {
  BatchBuilder,
  type BatchTools,
  type BatchView,
  BatchWalker,
  ErrorCode,
  MAGIC_V2,
  type NewRecord,
  openRecords,
  RECORD_BATCH_OVERHEAD,
  type RecordHeader,
  varintBytes,
} from '@samsa/protocol'
import { type DeadLetters, readAnywhere } from '@samsa/replica'

const READ_BYTES_MAX = 1024 * 1024
/** Bytes read for each record, so that copying one record reads little more than its batch. */
const READ_BYTES_PER_RECORD = 4096
/** A batch gets no further record above this size, even if the dead-letter topic would accept more. */
const BATCH_BYTES_TARGET = 1024 * 1024

/** Apache Kafka's values of the header `__dlq.errors.message`. */
const causes = {
  rejected: 'Offset rejected by client.',
  'delivery-limit': 'Offset delivery count exceeded the threshold.',
} as const

const REMOVED = 'the record is no longer in the log'
const UNREADABLE = 'the record cannot be read'
const TOO_LARGE = "the record exceeds the dead-letter topic's max.message.bytes"

/** The key and value of a source record, or why they are not available. */
type Original = Pick<NewRecord, 'key' | 'value'> | typeof REMOVED | typeof UNREADABLE

export interface DeadLetterFormat {
  readonly tools: BatchTools
  /** `errors.deadletterqueue.copy.record.enable` */
  readonly copiesRecords: boolean
  readonly batchBytesMax: number
  nowMs(): number
}

export interface DeadLetterBatch {
  readonly bytes: Uint8Array
  /** The source offset that follows this batch's last dead letter. */
  readonly nextOffset: number
}

/**
 * Yields one dead letter for each source offset from `from` on, in uncompressed batches. A record that cannot be
 * copied gets a dead letter without key and value, whose message header says why. Yields undefined, and ends, if this
 * node can no longer read the source partition.
 */
export async function* buildDeadLetterBatches(
  letters: DeadLetters,
  from: number,
  format: DeadLetterFormat,
): AsyncGenerator<DeadLetterBatch | undefined, void> {
  const { batchBytesMax, copiesRecords, tools } = format
  const builder = new BatchBuilder(tools)
  const bytesTarget = Math.min(batchBytesMax, BATCH_BYTES_TARGET)
  let timestamp = format.nowMs()
  for (let at = from; at <= letters.lastOffset;) {
    const originals = copiesRecords ? await readOriginals(letters, at, tools) : [NO_CONTENT]
    if (originals === undefined) return yield undefined
    for (const original of originals) {
      const record = buildDeadLetter(letters, at, original, batchBytesMax)
      const bytes = builder.uncompressedSizeBytes + sizeOf(record, builder.recordsCount)
      if (builder.recordsCount > 0 && bytes > bytesTarget) {
        yield { bytes: builder.build(), nextOffset: at }
        timestamp = format.nowMs()
      }
      builder.append({ ...record, timestamp })
      at++
    }
  }
  if (builder.recordsCount > 0) yield { bytes: builder.build(), nextOffset: letters.lastOffset + 1 }
}

const NO_CONTENT = { key: null, value: null } as const

function buildDeadLetter(
  { source, groupId, deliveryCount, cause }: DeadLetters,
  sourceOffset: number,
  original: Original,
  batchBytesMax: number,
): NewRecord {
  const headers = (message: string): RecordHeader[] =>
    Object.entries({
      topic: source.topic,
      partition: source.partition,
      offset: sourceOffset,
      group: groupId,
      'delivery.count': deliveryCount,
      message,
    }).map(([name, value]) => ({
      key: Buffer.from(`__dlq.errors.${name}`),
      value: Buffer.from(String(value)),
    }))
  const withoutContent = (reason: string): NewRecord => ({
    ...NO_CONTENT,
    headers: headers(`${causes[cause]} The key and value were not copied: ${reason}.`),
  })
  if (typeof original === 'string') return withoutContent(original)
  const record = { ...original, headers: headers(causes[cause]) }
  const fits = RECORD_BATCH_OVERHEAD + sizeOf(record, 0) <= batchBytesMax
  return fits || original === NO_CONTENT ? record : withoutContent(TOO_LARGE)
}

/** Returns the size of a record in a batch whose records all have one timestamp. */
function sizeOf({ key, value, headers = [] }: NewRecord, offsetDelta: number): number {
  const fieldBytes = (field: Uint8Array | null): number =>
    field === null ? 1 : varintBytes(field.length) + field.length
  // The attributes and the timestamp delta take one byte each.
  let body = 2 + varintBytes(offsetDelta) + fieldBytes(key) + fieldBytes(value)
  body += varintBytes(headers.length)
  for (const header of headers) body += fieldBytes(header.key) + fieldBytes(header.value)
  return varintBytes(body) + body
}

/**
 * Reads the source log once. Returns an entry for each offset from `from` on, and at least one; undefined if the
 * log cannot be read on this node.
 */
async function readOriginals(
  { source, lastOffset }: DeadLetters,
  from: number,
  tools: BatchTools,
): Promise<Iterable<Original> | undefined> {
  if (source.errorCode !== ErrorCode.NONE) return undefined
  const { log } = source
  const rangeUpTo = (end: number, reason: Original): Original[] =>
    new Array<Original>(Math.min(end, lastOffset + 1) - from).fill(reason)
  if (from < log.logStartOffset) return rangeUpTo(log.logStartOffset, REMOVED)
  if (from >= log.logEndOffset) return rangeUpTo(Infinity, REMOVED)
  const maxBytes = Math.min(READ_BYTES_MAX, (lastOffset + 1 - from) * READ_BYTES_PER_RECORD)
  // A new leader's high watermark can still be below records that the previous leader has delivered.
  const options = {
    maxBytes,
    upTo: log.logEndOffset,
    minOneBatch: true,
    isCommitted: false,
    nextBytes: 0,
  }
  const read = await readAnywhere(source, offset(from), options)
  const { errorCode, nextOffset } = read
  const bytes = Buffer.concat(read.pieces)
  read.release()
  if (errorCode === ErrorCode.CORRUPT_MESSAGE)
    return rangeUpTo(Math.max(nextOffset, from + 1), UNREADABLE)
  if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) return [REMOVED]
  if (errorCode !== ErrorCode.NONE) return undefined
  const end = Math.min(Math.max(nextOffset, from + 1), lastOffset + 1)
  return originalsIn(bytes, from, end, tools)
}

/** Yields an entry for each offset in `from` to `end − 1`. Batches are decompressed one at a time, when needed. */
function* originalsIn(
  bytes: Uint8Array,
  from: number,
  end: number,
  tools: BatchTools,
): Generator<Original, void> {
  const walker = new BatchWalker(bytes)
  let at = from
  while (at < end && walker.next()) {
    const { batch } = walker
    for (; at < Math.min(batch.baseOffset, end); at++) yield REMOVED
    const batchEnd = Math.min(batch.nextOffset, end)
    if (at >= batchEnd) continue
    const records = decodeRange(batch, at, batchEnd, tools)
    for (; at < batchEnd; at++)
      yield records === undefined ? UNREADABLE : (records.get(at) ?? REMOVED)
  }
  for (; at < end; at++) yield REMOVED
}

/** Returns the records of a batch within an offset range, by offset; undefined if the batch cannot be decoded. */
function decodeRange(
  batch: BatchView,
  from: number,
  end: number,
  { compression }: BatchTools,
): Map<number, Original> | undefined {
  if (batch.magic !== MAGIC_V2) return undefined
  const records = new Map<number, Original>()
  try {
    const cursor = openRecords(batch, compression)
    while (!batch.isControl && cursor.next() && cursor.offset < end) {
      if (cursor.offset >= from)
        records.set(cursor.offset, { key: cursor.key, value: cursor.value })
    }
  } catch (error) {
    if (error instanceof BrokerError) return undefined
    throw error
  }
  return records
}
