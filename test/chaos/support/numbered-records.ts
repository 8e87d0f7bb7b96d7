import {
  BatchView,
  BatchWalker,
  buildBatch,
  createChecksum,
  createCompression,
  ensureValid,
  openRecords,
  type RecordCursor,
} from '@samsa/protocol'
import { firstPlainNumber, keyedRecord, plainRecord } from './record-content.ts'
import { isCompacted, type StreamShape } from './stream-shape.ts'

/** The identity of an idempotent test producer. It uses its records' running numbers as sequence numbers. */
export interface ProducerIdentity {
  readonly producerId: number
  readonly producerEpoch: number
}

/** A batch of consecutively numbered records from one producer, all with the same timestamp. */
export interface NumberedBatch {
  readonly firstNumber: number
  readonly count: number
  readonly timestamp: number
}

export interface StoredBatch extends NumberedBatch {
  readonly baseOffset: number
}

const tools = { checksum: createChecksum(), compression: createCompression() }

/** Builds a batch whose records each contain an identifier for the test producer and a running number. */
export function numberedBatch(
  shape: StreamShape,
  { firstNumber, count, timestamp }: NumberedBatch,
  identity: ProducerIdentity | undefined,
): Uint8Array {
  const { stream, codec } = shape
  const recordOf = isCompacted(shape) ? keyedRecord : plainRecord
  const records = Array.from({ length: count }, (_, at) =>
    recordOf(stream, firstNumber + at, timestamp),
  )
  const fields = identity === undefined ? {} : { ...identity, baseSequence: firstNumber }
  return buildBatch(tools, { codec, ...fields }, records)
}

/** Yields the fetched batches, each with a cursor positioned before its first record. Throws on a CRC mismatch. */
export function* openBatches(
  bytes: Uint8Array,
): Generator<{ readonly batch: BatchView; readonly cursor: RecordCursor }, void> {
  const walker = new BatchWalker(bytes)
  while (walker.next()) {
    const { batch } = walker
    ensureValid(batch, tools.checksum)
    yield { batch, cursor: openRecords(batch, tools.compression) }
  }
}

/**
 * Yields the fetched batches of a non-compacted topic. Throws on a CRC mismatch, a record from another producer, or
 * a gap in the record numbers.
 */
export function* storedBatches(stream: number, bytes: Uint8Array): Generator<StoredBatch, void> {
  for (const { batch, cursor } of openBatches(bytes)) {
    const { baseOffset, recordsCount: count, maxTimestamp: timestamp } = batch
    yield { baseOffset, firstNumber: firstPlainNumber(cursor, stream), count, timestamp }
  }
}
