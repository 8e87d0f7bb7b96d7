import { BrokerError } from '@samsa/base'
import { DeliveryError, ClientError } from '@samsa/client'
import { ExecutionError, ProposalError } from '@samsa/reassignment'

/** The HTTP status and Java exception that Cruise Control reports for each failure. Its clients match the name. */
const failures = {
  badRequest: [400, 'com.linkedin.kafka.cruisecontrol.servlet.UserRequestException'],
  unauthenticated: [401, 'java.lang.SecurityException'],
  forbidden: [403, 'java.lang.SecurityException'],
  invalid: [500, 'java.lang.IllegalArgumentException'],
  hardGoal: [500, 'com.linkedin.kafka.cruisecontrol.exception.OptimizationFailureException'],
  busy: [500, 'com.linkedin.kafka.cruisecontrol.exception.OngoingExecutionException'],
  notReady: [500, 'com.linkedin.cruisecontrol.exception.NotEnoughValidWindowsException'],
  other: [500, 'com.linkedin.kafka.cruisecontrol.exception.KafkaCruiseControlException'],
} as const

/** An expected failure of a REST request, with an HTTP status and a message that is meant for the client. */
export class BalancerError extends Error {
  override readonly name = 'BalancerError'
  readonly kind: keyof typeof failures
  readonly status: number
  readonly exception: string

  constructor(kind: keyof typeof failures, message: string) {
    super(message)
    this.kind = kind
    ;[this.status, this.exception] = failures[kind]
  }
}

/** Converts an expected error into one that the REST API can report. Returns undefined if the error is a bug. */
export function explainError(error: unknown): BalancerError | undefined {
  if (error instanceof BalancerError) return error
  if (error instanceof ExecutionError) return new BalancerError('other', error.message)
  if (error instanceof ProposalError) {
    return error.goal === undefined
      ? new BalancerError('invalid', error.message)
      : new BalancerError('hardGoal', `[${error.goal}] ${error.message}`)
  }
  if (!(error instanceof BrokerError || error instanceof DeliveryError)) return undefined
  const isLasting =
    error instanceof ClientError &&
    ['CLIENT_REFUSED', 'CLIENT_AUTHENTICATION_FAILED', 'CLIENT_UNSUPPORTED'].includes(error.code)
  return isLasting
    ? new BalancerError('other', error.message)
    : new BalancerError('notReady', `The cluster does not respond: ${error.message}`)
}
