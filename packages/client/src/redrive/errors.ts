import type { Outcome } from '../admin/outcome.ts'
import { RejectedError } from '../admin/rejected-error.ts'
import { ClientError, type ClientFailure } from '../errors.ts'

/** A redrive cannot go on. The message says what to do. */
export class RedriveError extends ClientError {
  constructor(message: string, code: ClientFailure = 'CLIENT_REFUSED') {
    super(code, message)
  }
}

/** A redrive would need more memory than its limit allows. */
export class RedriveLimitError extends RedriveError {}

/** Returns an outcome's value, or throws its failure with `what` as the action that failed. */
export function valueOrThrow<Value>(what: string, outcome: Outcome<Value>): Value {
  if (outcome.ok) return outcome.value
  const { failure } = outcome
  if (failure instanceof RejectedError)
    throw new RejectedError(what, failure.errorCode, failure.brokerMessage)
  throw new ClientError(failure.code, `${what}: ${failure.message}`, failure.errorCode)
}
