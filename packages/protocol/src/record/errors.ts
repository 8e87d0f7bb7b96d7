import { BrokerError } from '@samsa/base'

/** The batch length or magic is invalid, so neither this batch nor any later one can be located. */
export class InvalidBatchHeaderError extends BrokerError {
  override readonly name = 'InvalidBatchHeaderError'
  readonly code = 'RECORD_BATCH_HEADER_INVALID'
  /** Position of the invalid header within the buffer. */
  readonly position: number

  constructor(position: number, why: string) {
    super(`No record batch at byte ${position}: ${why}. Resend it, or truncate the log there.`)
    this.position = position
  }
}

/** A batch with an invalid size or CRC, which means it was modified after it was built. */
export class CorruptBatchError extends BrokerError {
  override readonly name = 'CorruptBatchError'
  readonly code = 'RECORD_BATCH_CORRUPT'
  readonly baseOffset: number

  constructor(baseOffset: number, why: string) {
    super(
      `The record batch at offset ${baseOffset} is corrupt: ${why}. Fetch it again, from another replica if necessary.`,
    )
    this.baseOffset = baseOffset
  }
}

/** The records are malformed or do not match the batch header. */
export class InvalidRecordError extends BrokerError {
  override readonly name = 'InvalidRecordError'
  readonly code = 'RECORD_INVALID'
  readonly baseOffset: number
  /** Number of records in the batch that were read before the error. */
  readonly recordIndex: number

  constructor(baseOffset: number, recordIndex: number, why: string) {
    super(
      `Record ${recordIndex} of the batch at offset ${baseOffset} is invalid: ${why}. Fix the producer that wrote the batch.`,
    )
    this.baseOffset = baseOffset
    this.recordIndex = recordIndex
  }
}
