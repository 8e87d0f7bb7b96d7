/** Error codes that batch validation can return in a Produce response. */
export const UNKNOWN_SERVER_ERROR = -1
export const CORRUPT_MESSAGE = 2
export const MESSAGE_TOO_LARGE = 10
export const RECORD_LIST_TOO_LARGE = 18
export const INVALID_TIMESTAMP = 32
export const UNSUPPORTED_COMPRESSION_TYPE = 76
export const INVALID_RECORD = 87

/** A rejected record (KIP-467). */
export interface RecordError {
  /** Index of the record in its batch. */
  readonly batchIndex: number
  readonly message: string
}

/** Maximum number of rejected records listed in a response. */
export const RECORD_ERRORS_MAX = 1000

/** The validation result for a batch that may be appended to the log. */
export interface AcceptedBatch {
  readonly kind: 'accepted'
  /**
   * Exactly one complete batch: either the input, with timestamp type, max timestamp and CRC patched in place if
   * necessary, or a rebuilt batch. The log sets the base offset and leader epoch.
   */
  readonly bytes: Uint8Array
  /** Whether the batch was rebuilt with the topic's codec, in which case `bytes` is a new array. */
  readonly isRebuilt: boolean
  readonly recordsCount: number
  readonly lastOffsetDelta: number
  /** The batch's max timestamp after validation. Values above 2^53 are rounded. */
  readonly maxTimestamp: number
  /** Offset delta of the first record that has the max timestamp. */
  readonly offsetDeltaOfMaxTimestamp: number
  /** The append time in ms since 1970; −1 unless the topic uses LogAppendTime. */
  readonly logAppendTimeMs: number
}

/** The validation result for a batch that is rejected as a whole. */
export interface RejectedBatch {
  readonly kind: 'rejected'
  readonly errorCode: number
  /**
   * Whether the batch is invalid for any topic, regardless of its configs. Apache Kafka rejects such a batch before
   * it reaches the log.
   */
  readonly isMalformed: boolean
  readonly message: string
  /** The errors of individual records, at most `RECORD_ERRORS_MAX`. */
  readonly recordErrors: readonly RecordError[]
}

export type ValidationOutcome = AcceptedBatch | RejectedBatch

export function rejected(
  errorCode: number,
  message: string,
  recordErrors: readonly RecordError[] = NO_RECORD_ERRORS,
): RejectedBatch {
  return { kind: 'rejected', errorCode, isMalformed: false, message, recordErrors }
}

const NO_RECORD_ERRORS: readonly RecordError[] = Object.freeze([])
