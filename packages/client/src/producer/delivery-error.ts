import { BrokerError } from '@samsa/base'
import { ClientError } from '../errors.ts'
import type { RecordPosition } from './delivery.ts'

/** The error for a batch that the leader may have appended despite the failure. */
export class UnconfirmedWriteError extends ClientError {
  constructor({ cause, code, errorCode, message }: ClientError) {
    super(code, message, errorCode, cause === undefined ? undefined : { cause })
  }
}

/** A record that was not acknowledged. */
export interface FailedRecord {
  /** The record's index in the `sendAll` call. */
  readonly index: number
  readonly error: ClientError
  /** Whether the record may be in the log, in which case resending it could duplicate it. */
  readonly mayBeWritten: boolean
}

/** Some records of a `sendAll` call were not acknowledged. All the others were written. */
export class DeliveryError extends BrokerError {
  override readonly name = 'DeliveryError'
  readonly code = 'CLIENT_NOT_DELIVERED'
  /** The failed records, in input order. */
  readonly failed: readonly FailedRecord[]
  /** The partition and offset of each record, in input order; undefined for those that failed. */
  readonly positions: readonly (RecordPosition | undefined)[]

  constructor(failed: readonly FailedRecord[], positions: readonly (RecordPosition | undefined)[]) {
    const [first] = failed
    const outcome = failed.some(({ mayBeWritten }) => mayBeWritten)
      ? 'were not acknowledged, and may have been written'
      : 'were not written'
    const what = `${failed.length} of ${positions.length} records ${outcome}.`
    super(`${what} ${first?.error.message}`, { cause: first?.error })
    this.failed = failed
    this.positions = positions
  }
}
