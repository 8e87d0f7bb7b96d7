import type { BatchView } from '../batch.ts'
import { BatchBuilder, type BatchFields, type BatchTools, type NewRecord } from '../builder.ts'
import { CREATE_TIME, LOG_APPEND_TIME } from '../layout.ts'
import { LegacyBatchView, readLegacyBatch } from '../legacy.ts'
import { DECOMPRESSED_BYTES_MAX } from '../read.ts'
import { RecordCursor } from '../record-cursor.ts'
import type { BatchRetention } from './batch-retention.ts'
import { ByteSink } from './byte-sink.ts'
import type { RecordSelector, RecordScan } from './record-scan.ts'

interface DecodedRecord extends NewRecord {
  readonly offset: number
}

/**
 * Slow path for batches that `scanRecords` cannot handle: decodes each record into an object with exact numbers.
 * Throws `InvalidRecordError`.
 */
export function decodeRecords(batch: BatchView, payload: Uint8Array): readonly DecodedRecord[] {
  const cursor = new RecordCursor().begin(batch, payload)
  const records: DecodedRecord[] = []
  while (cursor.next()) {
    const { key, value, offset, offsetDelta, headers, exactTimestamp: timestamp } = cursor
    records.push({ key, value, offset, timestamp, offsetDelta, headers })
  }
  return records
}

/** Decodes the messages of a format 0 or 1 batch. Throws like `readLegacyBatch`. */
export function decodeLegacyRecords(
  { bytes, position }: BatchView,
  { compression }: BatchTools,
): readonly DecodedRecord[] {
  const message = new LegacyBatchView(bytes, position)
  return readLegacyBatch(message, compression, DECOMPRESSED_BYTES_MAX)
}

/** Filters already decoded records, returning those that compaction retains. */
export function selectRecords(
  selector: RecordSelector,
  records: readonly DecodedRecord[],
  scan: RecordScan,
): readonly DecodedRecord[] {
  const keys = new ByteSink()
  for (const { key } of records) if (key !== null) keys.append(key, 0, key.length)
  scan.begin(keys.bytes, records.length)
  let keyAt = 0
  for (const [index, { key, value, offset }] of records.entries()) {
    scan.offsets[index] = offset
    scan.keyAt[index] = keyAt
    scan.keyBytes[index] = key === null ? -1 : key.length
    scan.hasValue[index] = value === null ? 0 : 1
    keyAt += key?.length ?? 0
  }
  scan.count = records.length
  selector.select(scan)
  return records.filter((_, index) => scan.isRetained[index] === 1)
}

/**
 * Compacts a batch by decoding each record; the slow path of `BatchFilter.filter`. Appends nothing if no record is
 * retained.
 */
export function filterSlowPath(
  batch: BatchView,
  payload: Uint8Array,
  retention: BatchRetention,
  selector: RecordSelector,
  scan: RecordScan,
  tools: BatchTools,
  into: ByteSink,
): number {
  const kept = selectRecords(selector, decodeRecords(batch, payload), scan)
  if (kept.length === 0) return 0
  const keepsHorizon = batch.hasDeleteHorizon && retention.resetsDeleteHorizon !== true
  const needsHorizon = retention.isObsoleteMarker || kept.some(({ value }) => value === null)
  const hasSameHorizon = keepsHorizon || !(batch.hasDeleteHorizon || needsHorizon)
  if (kept.length === batch.recordsCount && hasSameHorizon) {
    into.append(batch.bytes, batch.position, batch.endPosition)
    return kept.length
  }
  build(tools, kept, into, {
    baseOffset: batch.baseOffsetWide,
    leaderEpoch: batch.leaderEpoch,
    codec: batch.codec,
    timestampType: batch.timestampType,
    producerId: batch.producerIdWide,
    producerEpoch: batch.producerEpoch,
    baseSequence: batch.baseSequence,
    isTransactional: batch.isTransactional,
    isControl: batch.isControl,
    lastOffsetDelta: batch.lastOffsetDelta,
    deleteHorizonMs: keepsHorizon
      ? batch.baseTimestampWide
      : needsHorizon
        ? retention.deleteHorizonMs
        : undefined,
  })
  return kept.length
}

/** Filters a format 0 or 1 batch and writes the retained messages as a magic 2 batch. */
export function filterLegacy(
  batch: BatchView,
  retention: BatchRetention,
  selector: RecordSelector,
  scan: RecordScan,
  tools: BatchTools,
  into: ByteSink,
): number {
  const message = new LegacyBatchView(batch.bytes, batch.position)
  const kept = selectRecords(selector, decodeLegacyRecords(batch, tools), scan)
  const first = kept[0]
  if (first === undefined) return 0
  const records = kept.map((record) => ({ ...record, offsetDelta: record.offset - first.offset }))
  const hasTombstones = kept.some(({ value }) => value === null)
  build(tools, records, into, {
    baseOffset: first.offset,
    codec: message.codec,
    timestampType: message.timestampType === 'LogAppendTime' ? LOG_APPEND_TIME : CREATE_TIME,
    deleteHorizonMs: hasTombstones ? retention.deleteHorizonMs : undefined,
  })
  return kept.length
}

function build(
  tools: BatchTools,
  records: readonly NewRecord[],
  into: ByteSink,
  fields: BatchFields,
): void {
  const builder = new BatchBuilder(tools, fields)
  for (const record of records) builder.append(record)
  const built = builder.build()
  into.append(built, 0, built.length)
}
