/** The errors with which a handler steers its job. They may come from another copy of the package. */
import { BrokerError, isObject } from '@samsa/base'
import { DELAY_MS_MAX, isDelayMs } from './delay-topic.ts'

/** Gives the job up without further attempts. */
export class RejectError extends BrokerError {
  override readonly name = 'RejectError'
  readonly code = 'QUEUE_JOB_REJECTED'
}

/** Runs the job again after a delay, at no cost of an attempt. */
export class RetryLaterError extends BrokerError {
  override readonly name = 'RetryLaterError'
  readonly code = 'QUEUE_RETRY_LATER'
  readonly delayMs: number

  constructor(delayMs: number) {
    if (!isDelayMs(delayMs)) {
      throw new TypeError(
        `RetryLaterError expects a delay from 0 to ${DELAY_MS_MAX} ms, not ${String(delayMs)}.`,
      )
    }
    super(`the handler requested a retry in ${delayMs} ms`)
    this.delayMs = delayMs
  }
}

export function isRejectError(thrown: unknown): boolean {
  // A user's subclass may have a code of its own.
  return (
    thrown instanceof RejectError || (isObject(thrown) && thrown['code'] === 'QUEUE_JOB_REJECTED')
  )
}

export function isRetryLaterError(thrown: unknown): thrown is RetryLaterError {
  return isObject(thrown) && thrown['code'] === 'QUEUE_RETRY_LATER' && isDelayMs(thrown['delayMs'])
}
