import { addressText } from '@samsa/base'
import { errorMeaning, errorName } from '@samsa/protocol'
import { ClientError } from '../errors.ts'
import { backOffMs } from './back-off.ts'
import type { ClusterSettings } from './options.ts'

/** A broker's error code as an error; whether it may be tried again is the code's own business. */
export function refusal(what: string, errorCode: number): ClientError {
  const { meaning } = errorMeaning(errorCode)
  const message = `${what}: the broker answered ${errorName(errorCode)}. ${meaning}`
  return new ClientError('CLIENT_REFUSED', message, errorCode)
}

/** Throws `refusal` for anything but NONE. */
export function ensureAccepted(what: string, errorCode: number): void {
  if (errorCode !== 0) throw refusal(what, errorCode)
}

/** Whether the same request may succeed later, at the same broker or at another. */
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
    case 'CLIENT_NO_OFFSET':
    case 'CLIENT_UNSUPPORTED':
      return false
  }
}

/**
 * Tries until it succeeds, fails for good, or the time is over: then CLIENT_TIMED_OUT with the cause.
 * `patienceMs`: how long an answer may take although nothing is wrong.
 */
export async function withRetries<Value>(
  what: string,
  settings: ClusterSettings,
  attempt: () => Promise<Value>,
  patienceMs: number = 0,
): Promise<Value> {
  const { clock, operationMsMax } = settings
  const deadline = clock.monotonicMs() + operationMsMax
  const effort = settings.watch.begin(what, () => settings.bootstrap.map(addressText), patienceMs)
  try {
    for (let failures = 1; ; failures++) {
      effort.begun()
      try {
        return await attempt()
      } catch (error) {
        if (!isRetriable(error)) throw error
        effort.failed(error)
        const waitMs = retryWaitMs(failures, settings)
        if (clock.monotonicMs() + waitMs >= deadline) {
          const message = `${what}: not within ${operationMsMax} ms; ${error.message}`
          throw new ClientError('CLIENT_TIMED_OUT', message, error.errorCode, { cause: error })
        }
        await settings.timers.pause(waitMs)
      }
    }
  } finally {
    effort.end()
  }
}

/** Before the next try, after so many failures in a row. */
export function retryWaitMs(
  failures: number,
  { retryBackoffMs, retryBackoffMsMax, random }: ClusterSettings,
): number {
  return backOffMs(failures, retryBackoffMs, retryBackoffMsMax, random)
}
