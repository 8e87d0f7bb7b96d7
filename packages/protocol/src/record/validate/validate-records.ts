import { CODEC_NONE } from '../../compression/codec.ts'
import {
  CompressionError,
  DecoderOutOfMemoryError,
  DecompressedTooLargeError,
} from '../../compression/errors.ts'
import { KAFKA_RULES } from '../../compression/rules.ts'
import type { SummaryFields } from '../batch-header.ts'
import type { BatchView } from '../batch.ts'
import type { BatchTools } from '../builder.ts'
import { ByteReader } from '../byte-reader.ts'
import type { RecordFlaw, WalkMode } from '../exact-walker.ts'
import { CREATE_TIME, RECORDS_OFFSET } from '../layout.ts'
import { RecordWalk } from '../walker.ts'
import { inspectEach, inspectRecords } from './inspect.ts'
import {
  INVALID_RECORD,
  MESSAGE_TOO_LARGE,
  rejected,
  type RejectedBatch,
  UNKNOWN_SERVER_ERROR,
} from './outcome.ts'
import { rebuild, type RebuiltRecords } from './rebuild.ts'
import { CODEC_OF_PRODUCER, type AppendRules } from './rules.ts'
import { checkWalkStatistics, type LargestTimestamp, PerRecordValidator } from './timestamps.ts'

/** Result of validating a batch's records. Plain data, so that a worker thread can return it. */
export type RecordsValidationResult = RejectedBatch | KeptRecords | RebuiltRecords

/** The validation result for valid records that are appended unchanged. */
export interface KeptRecords {
  readonly kind: 'kept'
  readonly maxTimestamp: number | bigint
  /** Index of the record with the largest timestamp; −1 if no record has a timestamp. */
  readonly indexOfMaxTimestamp: number
}

/** Returns the codec that the batch must be stored with in this topic. */
export function targetCodecOf(batch: SummaryFields, rules: AppendRules): number {
  return rules.targetCodec === CODEC_OF_PRODUCER ? batch.codec : rules.targetCodec
}

/** Limits on the work spent on one attempt to validate a batch's records. */
export interface ValidationLimits {
  readonly outputBytesMax: number
  /**
   * Maximum number of records to check with the slow parser, which takes ten times as long per record as the fast
   * one. Valid batches rarely need the slow parser.
   */
  readonly oneByOneMax: number
  /** Whether an earlier scan has already found all records to be well formed. */
  readonly isWalked: boolean
}

/**
 * Validates the records of a batch whose header is valid, like Apache Kafka's `LogValidator`. Returns undefined if
 * more records need the slow parser (`ExactWalker`) than the limit allows. Throws only `DecompressedTooLargeError`,
 * after which the caller can pass the batch to a worker thread or reject it.
 */
export function validateRecords(
  batch: BatchView,
  rules: AppendRules,
  nowMs: number,
  tools: BatchTools,
  walk: RecordWalk,
  limits: ValidationLimits,
): RecordsValidationResult | undefined {
  const { outputBytesMax } = limits
  const isKept = batch.codec === targetCodecOf(batch, rules)
  const mode: WalkMode = batch.codec === CODEC_NONE ? 'plain' : isKept ? 'skipping' : 'whole'
  try {
    const count = batch.recordsCount
    const flaw = limits.isWalked
      ? undefined
      : inspectAndClose(openRecords(batch, tools, outputBytesMax), mode, count, walk, rules)
    if (flaw !== undefined) return rejectInvalidRecord(rules, walk.index, flaw)

    let largest: LargestTimestamp | RejectedBatch | undefined
    largest = checkWalkStatistics(batch, walk, rules, nowMs)
    if (largest === undefined) {
      if (count > limits.oneByOneMax) return undefined
      const validator = new PerRecordValidator(batch, rules, nowMs)
      const reader = openRecords(batch, tools, outputBytesMax)
      try {
        inspectEach(reader, mode, count, validator.visit)
      } finally {
        reader.source?.close()
      }
      largest = validator.result()
      if ('kind' in largest) return largest
    }
    // Reject a compressed batch with out-of-order offset deltas, as Apache Kafka does. Kafka tries to renumber such
    // a batch but fails, because it skipped the record keys while reading.
    if (mode === 'skipping' && !walk.isInOrder && rules.allowsOffsetGaps !== true) {
      return rejected(UNKNOWN_SERVER_ERROR, `${rules.partitionName}: ${OUT_OF_ORDER}`)
    }
    const kept = keepRecords(largest, rules, nowMs)
    if (isKept) return kept
    const { maxTimestamp, indexOfMaxTimestamp } = kept
    return rebuild(batch, rules, maxTimestamp, indexOfMaxTimestamp, tools, outputBytesMax)
  } catch (error) {
    if (error instanceof DecompressedTooLargeError) throw error
    if (!(error instanceof CompressionError || error instanceof DecoderOutOfMemoryError))
      throw error
    return rejected(UNKNOWN_SERVER_ERROR, `${rules.partitionName}: ${error.message}`)
  }
}

/** Builds the result for valid records. With LogAppendTime, the append time replaces their timestamps. */
function keepRecords(largest: LargestTimestamp, rules: AppendRules, nowMs: number): KeptRecords {
  const isStamped = rules.timestampType !== CREATE_TIME
  const maxTimestamp = isStamped ? nowMs : largest.timestamp
  return { kind: 'kept', maxTimestamp, indexOfMaxTimestamp: isStamped ? 0 : largest.index }
}

const OUT_OF_ORDER =
  'the offset deltas of a compressed batch are not 0, 1, 2 …: number the records in order.'

/** Returns a reader for the batch's records, which are decompressed chunk by chunk. The caller closes its source. */
function openRecords(batch: BatchView, tools: BatchTools, outputBytesMax: number): ByteReader {
  const { codec } = batch
  return codec === CODEC_NONE
    ? new ByteReader(undefined, batch.bytes, batch.position + RECORDS_OFFSET, batch.endPosition)
    : new ByteReader(tools.compression.open(codec, batch.payload, outputBytesMax, KAFKA_RULES))
}

function inspectAndClose(
  reader: ByteReader,
  mode: WalkMode,
  count: number,
  walk: RecordWalk,
  rules: AppendRules,
): RecordFlaw | undefined {
  const recordBytesMax = mode === 'plain' ? Infinity : rules.decompressedRecordBytesMax
  try {
    return inspectRecords(reader, mode, count, walk, recordBytesMax)
  } finally {
    reader.source?.close()
  }
}

function rejectInvalidRecord(rules: AppendRules, index: number, flaw: RecordFlaw): RejectedBatch {
  const errorCode = flaw.kind === 'malformed' ? INVALID_RECORD : UNKNOWN_SERVER_ERROR
  return rejected(errorCode, `${rules.partitionName}: record ${index} is invalid: ${flaw.why}.`)
}

/** Builds the rejection for a batch that exceeds the decompressed size limit. */
export function rejectOversizedOutput(
  rules: AppendRules,
  error: DecompressedTooLargeError,
): RejectedBatch {
  return rejected(MESSAGE_TOO_LARGE, `${rules.partitionName}: ${error.message}`)
}
