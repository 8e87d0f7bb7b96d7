import { addressText, backoffMs } from '@samsa/base'
import { ErrorCode, errorMeaning, errorName } from '@samsa/protocol'
import { ClientError } from '../errors.ts'
import type { ClusterSettings } from './options.ts'

/** CONCURRENT_TRANSACTIONS lasts only until the previous transaction's markers are written, so retry it sooner. */
const CONCURRENT_TRANSACTIONS_BACKOFF_MS = 5

/** Converts a broker's error code to a `ClientError`. The code determines whether it is retriable. */
export function errorFromCode(
  what: string,
  errorCode: number,
  brokerMessage: string | null = null,
): ClientError {
  const { meaning } = errorMeaning(errorCode)
  const message = `${what}: the broker returned ${errorName(errorCode)}. ${brokerMessage ?? meaning}`
  return new ClientError('CLIENT_REFUSED', message, errorCode)
}

/** Throws a `ClientError` for any error code but NONE. */
export function ensureNoError(what: string, errorCode: number): void {
  if (errorCode !== 0) throw errorFromCode(what, errorCode)
}

/** Whether the same request may succeed later, on the same broker or another. */
export function isRetriable(error: unknown): error is ClientError {
  if (!(error instanceof ClientError)) return false
  switch (error.code) {
    case 'CLIENT_DISCONNECTED':
    case 'CLIENT_TIMED_OUT':
      return true
    case 'CLIENT_REFUSED':
      return errorMeaning(error.errorCode).isRetriable
    case 'CLIENT_AUTHENTICATION_FAILED':
    case 'CLIENT_BAD_RESPONSE':
    case 'CLIENT_CLOSED':
    case 'CLIENT_INVALID_STATE':
    case 'CLIENT_NO_OFFSET':
    case 'CLIENT_TRANSACTION_ABORTABLE':
    case 'CLIENT_TRANSACTION_ABORTED':
    case 'CLIENT_TRANSACTION_FATAL':
    case 'CLIENT_TRANSACTION_OUTCOME_UNKNOWN':
    case 'CLIENT_UNSUPPORTED':
      return false
  }
}

/**
 * Retries an operation until it succeeds, fails with a non-retriable error, or times out (CLIENT_TIMED_OUT, with
 * the last error as its cause). `expectedWaitMs` is how long a response may normally take before the operation is
 * reported as stalled.
 */
export async function withRetries<Value>(
  what: string,
  settings: ClusterSettings,
  attempt: () => Promise<Value>,
  expectedWaitMs: number = 0,
): Promise<Value> {
  const { clock, operationMsMax } = settings
  const deadline = clock.monotonicMs() + operationMsMax
  const progress = settings.stallMonitor.begin(
    what,
    () => settings.bootstrap.map(addressText),
    expectedWaitMs,
  )
  try {
    for (let failures = 1; ; failures++) {
      progress.begun()
      try {
        return await attempt()
      } catch (error) {
        if (!isRetriable(error)) throw error
        progress.failed(error)
        const waitMs = retryWaitMs(failures, settings, error.errorCode)
        if (clock.monotonicMs() + waitMs >= deadline) {
          const message = `${what}: timed out after ${operationMsMax} ms; ${error.message}`
          throw new ClientError('CLIENT_TIMED_OUT', message, error.errorCode, { cause: error })
        }
        await settings.timers.pause(waitMs)
      }
    }
  } finally {
    progress.end()
  }
}

/** The backoff before the next retry, after `failures` consecutive failures of which the last had `errorCode`. */
export function retryWaitMs(
  failures: number,
  { retryBackoffMs, retryBackoffMsMax, random }: ClusterSettings,
  errorCode: number = ErrorCode.NONE,
): number {
  const firstMs =
    errorCode === ErrorCode.CONCURRENT_TRANSACTIONS
      ? Math.min(retryBackoffMs, CONCURRENT_TRANSACTIONS_BACKOFF_MS)
      : retryBackoffMs
  return backoffMs(failures, firstMs, Math.max(firstMs, retryBackoffMsMax), random)
}
