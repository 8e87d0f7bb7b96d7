import { BrokerError, leaderEpoch, offset } from '@samsa/base'
import {
  type BatchTools,
  type BatchView,
  buildBatch,
  DecodeError,
  ensureValid,
  MAGIC_V2,
  type NewRecord,
  openRecords,
  type RecordCursor,
  Writer,
} from '@samsa/protocol'
import { MetadataBatchError } from '../errors.ts'
import type { CommittedBatch } from '../raft-client.ts'
import { atOnce, type Steps } from '../steps.ts'
import {
  controlRecordKey,
  type ControlRecord,
  decodeControlRecord,
  encodeControlRecord,
} from './control-record.ts'
import {
  decodeMetadataRecord,
  encodeMetadataRecord,
  type MetadataRecord,
} from './metadata-record.ts'

/** The offset, epoch and timestamp of a new batch. */
export interface BatchPosition {
  readonly baseOffset: number
  readonly leaderEpoch: number
  /** Timestamp of the batch and all its records, in milliseconds since the Unix epoch. */
  readonly nowMs: number
}

/** Builds one batch of metadata records, with null keys, framed values and a common timestamp. */
export function buildRecordBatch(
  tools: BatchTools,
  position: BatchPosition,
  records: readonly MetadataRecord[],
): Uint8Array {
  return buildBatch(tools, fieldsOf(position, false), recordsOf(records, position.nowMs))
}

export function buildControlRecordBatch(
  tools: BatchTools,
  position: BatchPosition,
  records: readonly ControlRecord[],
): Uint8Array {
  return buildBatch(tools, fieldsOf(position, true), controlRecordsOf(records, position.nowMs))
}

function fieldsOf({ baseOffset, leaderEpoch: epoch }: BatchPosition, isControl: boolean) {
  return { baseOffset, leaderEpoch: epoch, isControl }
}

/** Initial buffer size. Most controller batches have only a few small records. */
const CHUNK_BYTES = 4096

function* recordsOf(
  records: readonly MetadataRecord[],
  timestamp: number,
): Generator<NewRecord, void, undefined> {
  const writer = new Writer({ chunkBytes: CHUNK_BYTES })
  for (const record of records) {
    yield { key: null, value: encodeMetadataRecord(writer, record), timestamp }
  }
}

function* controlRecordsOf(
  records: readonly ControlRecord[],
  timestamp: number,
): Generator<NewRecord, void, undefined> {
  const writer = new Writer({ chunkBytes: CHUNK_BYTES })
  for (const record of records) {
    encodeControlRecord(writer, record)
    yield { key: controlRecordKey(record), value: writer.finishBytes(), timestamp }
  }
}

/**
 * Verifies and decodes a batch. The result shares no memory with the input. Throws `MetadataBatchError`, which
 * names the given source file. Its cause is a `MetadataRecordError` if a record is from a newer release.
 */
export function decodeBatch(batch: BatchView, source: string, tools: BatchTools): CommittedBatch {
  return atOnce(batchSteps(batch, source, tools))
}

/** Number of records decoded before yielding to the caller. */
const STEP_RECORDS = 1024

/**
 * Like `decodeBatch`, but a generator that yields periodically, because Apache Kafka's snapshots have 8 MiB
 * batches.
 */
export function* batchSteps(
  batch: BatchView,
  source: string,
  tools: BatchTools,
): Steps<CommittedBatch> {
  const records: MetadataRecord[] = []
  const controlRecords: ControlRecord[] = []
  const { baseOffset } = batch
  checkBatch(batch, source, tools)
  try {
    const cursor = openRecords(batch, tools.compression)
    while (cursor.next()) {
      if (batch.isControl) controlRecords.push(decodeControlRecord(cursor.key, valueAt(cursor)))
      else if (records.push(decodeMetadataRecord(valueAt(cursor))) % STEP_RECORDS === 0) yield
    }
  } catch (error) {
    throw batchError(batch, source, error)
  }
  return {
    baseOffset,
    lastOffset: offset(batch.lastOffset),
    leaderEpoch: leaderEpoch(batch.leaderEpoch),
    appendTimestampMs: batch.maxTimestamp,
    sizeBytes: batch.sizeBytes,
    records,
    controlRecords,
  }
}

/** Iterates over the records of a data batch. Throws like `decodeBatch`. */
export function* recordsIn(
  batch: BatchView,
  source: string,
  tools: BatchTools,
): Generator<MetadataRecord, void, void> {
  checkBatch(batch, source, tools)
  try {
    const cursor = openRecords(batch, tools.compression)
    while (cursor.next()) yield decodeMetadataRecord(valueAt(cursor))
  } catch (error) {
    throw batchError(batch, source, error)
  }
}

/** Checks the batch's format version and CRC. Throws `MetadataBatchError`. */
export function checkBatch(batch: BatchView, source: string, tools: BatchTools): void {
  try {
    if (batch.magic !== MAGIC_V2)
      throw new DecodeError(`unsupported record batch version (magic ${batch.magic}).`)
    ensureValid(batch, tools.checksum)
  } catch (error) {
    throw batchError(batch, source, error)
  }
}

function batchError({ baseOffset }: BatchView, source: string, error: unknown): unknown {
  if (!(error instanceof BrokerError)) return error
  return new MetadataBatchError(source, baseOffset, error.message, { cause: error })
}

function valueAt({ offset: at, value }: RecordCursor): Uint8Array {
  if (value === null) throw new DecodeError(`the record at offset ${at} has no value.`)
  return value
}
