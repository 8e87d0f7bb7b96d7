import { BrokerError } from '@samsa/base'
import { ClientError } from '../errors.ts'
import type { RecordPosition } from './delivery.ts'

/** The failure of a batch that the leader may have appended before the failure. */
export class UnconfirmedWriteError extends ClientError {
  constructor({ cause, code, errorCode, message }: ClientError) {
    super(code, message, errorCode, cause === undefined ? undefined : { cause })
  }
}

/** A record that was not acknowledged. */
export interface FailedRecord {
  /** Its place among those that were sent together. */
  readonly index: number
  readonly error: ClientError
  /** The record may be in the log: sending it again can write it twice. */
  readonly mayBeWritten: boolean
}

/** Some of the records that were sent together were not written; all others are. */
export class DeliveryError extends BrokerError {
  override readonly name = 'DeliveryError'
  readonly code = 'CLIENT_NOT_DELIVERED'
  /** In order. */
  readonly failed: readonly FailedRecord[]
  /** Of all that were sent together, in order; undefined for those that failed. */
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
