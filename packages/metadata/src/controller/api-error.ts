import { ErrorCode } from '@samsa/protocol'

/** A Kafka error code with an optional error message. */
export interface ApiError {
  readonly errorCode: number
  readonly message: string | null
}

/** Maximum number of records that one controller request may write. */
export const REQUEST_RECORDS_MAX = 10_000

export const excessivePartitions: ApiError = {
  errorCode: ErrorCode.POLICY_VIOLATION,
  message: 'Excessively large number of partitions per request.',
}

export const excessiveRecords: ApiError = {
  errorCode: ErrorCode.POLICY_VIOLATION,
  message: 'Unable to perform excessively large batch operation.',
}
