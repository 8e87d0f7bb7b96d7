import { backoffMs } from '@samsa/base'
import type { Limits } from './decide.ts'
import { DELAY_MS_MAX, isDelayMs } from './delay-topic.ts'
import { describeThrown, QueueError } from './errors.ts'
import type { Job } from './job.ts'
import type { QueueGroup } from './queue-group.ts'

/** With the default delays, the last attempt starts 34 minutes after the first. */
const ATTEMPTS_DEFAULT = 12
const RETRY_MS_FIRST = 1000
const RETRY_MS_MAX = 3_600_000

export interface RetryOptions<Data> {
  readonly attempts?: number | undefined
  readonly retryDelayMs?: number | ((job: Job<Data>, error: unknown) => number) | undefined
}

/** The default number of attempts is meant for the default delays, and gives way to a limit that the user has set. */
export function findLimits<Data>(options: RetryOptions<Data>, group: QueueGroup): Limits {
  const { configs, deliveryLimit } = group
  const usesLimit = options.retryDelayMs !== undefined || configs?.isLimitSet
  const attemptsMax = options.attempts ?? (usesLimit ? deliveryLimit : ATTEMPTS_DEFAULT)
  return { attemptsMax, deliveryLimit, isDeliveryLimitKnown: configs !== undefined }
}

export function chooseRetryDelayMs<Data>(
  options: RetryOptions<Data>,
  job: Job<Data>,
  error: unknown,
  report: (error: QueueError, job: Job<Data>) => void,
): number {
  const defaultMs = backoffMs(job.deliveryCount, RETRY_MS_FIRST, RETRY_MS_MAX)
  const { retryDelayMs = defaultMs } = options
  try {
    const delayMs = typeof retryDelayMs === 'number' ? retryDelayMs : retryDelayMs(job, error)
    if (isDelayMs(delayMs)) return delayMs
    throw new TypeError(`expected a number from 0 to ${DELAY_MS_MAX}, got ${String(delayMs)}`)
  } catch (cause) {
    const message = `retryDelayMs failed, so the job is retried after ${defaultMs} ms: ${describeThrown(cause)}`
    report(new QueueError('QUEUE_JOB_FAILED', message, { cause }), job)
    return defaultMs
  }
}
