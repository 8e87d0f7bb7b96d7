import type { Checksum } from '../../checksum/checksum.ts'
import { CODEC_ZSTD } from '../../compression/codec.ts'
import type { HeaderFields, SummaryFields } from '../batch-header.ts'
import type { BatchView } from '../batch.ts'
import { readInt32 } from '../bytes.ts'
import { BATCH_LENGTH_OFFSET, MAGIC_V2, RECORD_BATCH_OVERHEAD } from '../layout.ts'
import { BAD_BATCH_LENGTH, batchSizeAt, PARTIAL_BATCH } from '../walk.ts'
import {
  CORRUPT_MESSAGE,
  INVALID_RECORD,
  MESSAGE_TOO_LARGE,
  RECORD_LIST_TOO_LARGE,
  rejected,
  type RejectedBatch,
  UNKNOWN_SERVER_ERROR,
  UNSUPPORTED_COMPRESSION_TYPE,
} from './outcome.ts'
import { type AppendRules, DEFAULT_APPEND_RULES } from './rules.ts'

/** First Produce version that allows zstd (KIP-110). */
const ZSTD_API_VERSION = 7
/**
 * The position where the batch header's lastOffsetDelta field ends. Kafka reads that field before checking the CRC,
 * so a batch that ends earlier gets a different error.
 */
const LAST_OFFSET_END = 27

/**
 * Runs the checks that need only the batch header, and returns undefined if they pass. They run in Apache Kafka's
 * order (request shape, log append, log validator), because the first failure determines the error code. As a side
 * effect, the given `BatchView` is pointed at the batch.
 */
export function checkHeader(
  bytes: Uint8Array,
  rules: AppendRules,
  checksum: Checksum,
  view: BatchView,
): RejectedBatch | undefined {
  view.reset(bytes, 0)
  const malformed = checkShape(bytes, rules, view)
  if (malformed !== undefined) return { ...malformed, isMalformed: true }
  return checkBounds(view, rules) ?? checkFields(view, rules, view.computeCrc(checksum) | 0)
}

/** The rules of a topic that accepts every valid header. */
const ANY_TOPIC: AppendRules = {
  ...DEFAULT_APPEND_RULES,
  apiVersion: ZSTD_API_VERSION,
  messageBytesMax: Number.MAX_SAFE_INTEGER,
}

/** Whether `checkHeader` would accept, for some topic, `sizeBytes` that start with this header and have this signed CRC. */
export function isValidHeader(header: HeaderFields, sizeBytes: number, crc: number): boolean {
  if (header.sizeBytes !== sizeBytes) return false
  const rejection =
    checkFormat(header, ANY_TOPIC) ??
    checkBounds(header, ANY_TOPIC) ??
    checkFields(header, ANY_TOPIC, crc)
  return rejection === undefined
}

/** Whether a batch that has passed `isValidHeader` has a codec and a size that these rules allow. */
export function meetsHeaderRules(batch: SummaryFields, rules: AppendRules): boolean {
  const { sizeBytes } = batch
  const rejection =
    checkCodec(batch, rules) ?? checkSize(rules, sizeBytes) ?? checkSegment(rules, sizeBytes)
  return rejection === undefined
}

/**
 * Checks that the bytes start with one complete magic 2 batch, and that no second complete batch follows. A
 * trailing partial batch is allowed.
 */
function checkShape(
  bytes: Uint8Array,
  rules: AppendRules,
  view: BatchView,
): RejectedBatch | undefined {
  const sizeBytes = batchSizeAt(bytes, 0, bytes.length)
  if (sizeBytes === PARTIAL_BATCH) {
    return rejected(INVALID_RECORD, 'No complete record batch was sent: send one per partition.')
  }
  if (sizeBytes < 0) return badHeader(bytes, 0, sizeBytes)
  const rejection = checkFormat(view, rules)
  if (rejection !== undefined) return rejection
  const next = batchSizeAt(bytes, sizeBytes, bytes.length)
  if (next === PARTIAL_BATCH) return undefined
  return next < 0
    ? badHeader(bytes, sizeBytes, next)
    : rejected(INVALID_RECORD, 'More than one record batch was sent: send one per partition.')
}

function checkFormat(view: HeaderFields, rules: AppendRules): RejectedBatch | undefined {
  if (view.magic !== MAGIC_V2) {
    const message = `The batch has message format ${view.magic}; only format 2 (Kafka 0.11 and newer) is accepted.`
    return rejected(INVALID_RECORD, message)
  }
  return checkCodec(view, rules)
}

function checkCodec(view: SummaryFields, rules: AppendRules): RejectedBatch | undefined {
  if (rules.apiVersion >= ZSTD_API_VERSION || view.codec < CODEC_ZSTD) return undefined
  if (view.codec > CODEC_ZSTD) return unknownCodec(view)
  const message = `zstd requires Produce version ${ZSTD_API_VERSION}, but the request has version ${rules.apiVersion}: use another codec.`
  return rejected(UNSUPPORTED_COMPRESSION_TYPE, message)
}

function checkBounds(view: HeaderFields, rules: AppendRules): RejectedBatch | undefined {
  const { sizeBytes, baseOffset } = view
  const at = rules.partitionName
  if (baseOffset !== 0) {
    return rejected(
      INVALID_RECORD,
      `${at}: the base offset is ${baseOffset}, but a producer must send 0.`,
    )
  }
  if (sizeBytes < LAST_OFFSET_END) return tooSmall(UNKNOWN_SERVER_ERROR, at, sizeBytes)
  if (sizeBytes > rules.messageBytesMax) return tooLarge(rules, sizeBytes)
  return sizeBytes < RECORD_BATCH_OVERHEAD ? tooSmall(CORRUPT_MESSAGE, at, sizeBytes) : undefined
}

function checkFields(
  view: HeaderFields,
  rules: AppendRules,
  crc: number,
): RejectedBatch | undefined {
  if (crc >>> 0 !== view.crc) {
    const message = `${rules.partitionName}: the batch is corrupt (stored CRC ${view.crc}, computed CRC ${crc >>> 0}): send it again.`
    return rejected(CORRUPT_MESSAGE, message)
  }
  if (view.codec > CODEC_ZSTD) return unknownCodec(view)
  const { lastOffsetDelta, recordsCount } = view
  if (lastOffsetDelta < 0) {
    return rejected(
      INVALID_RECORD,
      `The last offset delta is ${lastOffsetDelta}, but must not be negative.`,
    )
  }
  if (recordsCount <= 0) {
    return rejected(
      INVALID_RECORD,
      `The batch declares ${recordsCount} records: send at least one.`,
    )
  }
  const gaps = lastOffsetDelta + 1 - recordsCount
  if (gaps < 0 || (gaps > 0 && rules.allowsOffsetGaps !== true)) {
    const message =
      `The batch declares ${recordsCount} records and a last offset delta of ${lastOffsetDelta}, but the ` +
      'delta must be one less than the count.'
    return rejected(INVALID_RECORD, message)
  }
  if (view.isControl) {
    return rejected(INVALID_RECORD, 'Only brokers may write control batches.')
  }
  if (view.hasProducerId && view.baseSequence < 0) {
    const message = `The batch has producer id ${view.producerId} but base sequence ${view.baseSequence}: sequence numbers start at 0.`
    return rejected(INVALID_RECORD, message)
  }
  return undefined
}

/** Checks `max.message.bytes`. Runs again after a batch is rebuilt with another codec. */
export function checkSize(rules: AppendRules, sizeBytes: number): RejectedBatch | undefined {
  return sizeBytes > rules.messageBytesMax ? tooLarge(rules, sizeBytes) : undefined
}

/** Checks that the batch fits in a segment. This is the last validation step. */
export function checkSegment(rules: AppendRules, sizeBytes: number): RejectedBatch | undefined {
  if (sizeBytes <= rules.segmentBytes) return undefined
  const message = `${rules.partitionName}: the batch of ${sizeBytes} bytes exceeds the segment size of ${rules.segmentBytes} (segment.bytes).`
  return rejected(RECORD_LIST_TOO_LARGE, message)
}

function tooLarge(rules: AppendRules, sizeBytes: number): RejectedBatch {
  const message = `${rules.partitionName}: the batch of ${sizeBytes} bytes exceeds the limit of ${rules.messageBytesMax} (max.message.bytes).`
  return rejected(MESSAGE_TOO_LARGE, message)
}

function tooSmall(errorCode: number, at: string, sizeBytes: number): RejectedBatch {
  const message = `${at}: the batch of ${sizeBytes} bytes is shorter than the ${RECORD_BATCH_OVERHEAD}-byte batch header.`
  return rejected(errorCode, message)
}

function unknownCodec(view: SummaryFields): RejectedBatch {
  const message = `Unknown compression type ${view.codec}: use none, gzip, snappy, lz4 or zstd.`
  return rejected(UNKNOWN_SERVER_ERROR, message)
}

function badHeader(bytes: Uint8Array, position: number, why: number): RejectedBatch {
  const what =
    why === BAD_BATCH_LENGTH
      ? `invalid batch length ${readInt32(bytes, position + BATCH_LENGTH_OFFSET)}`
      : 'unknown magic'
  return rejected(CORRUPT_MESSAGE, `There is no record batch at byte ${position}: ${what}.`)
}
