import { type Decision, fail, type Limits, reportFailure, type Write } from './decide.ts'
import { QueueError } from './errors.ts'
import type { Entry } from './job-table.ts'
import { describeJob } from './job.ts'

/**
 * Postpones, fails or cancels a job with acknowledgements alone, because the queue's topics have refused it. A retry
 * keeps its lock for the delay and is then released, so it uses up a delivery. The broker drops a record that is
 * rejected, or released after its last delivery, unless the group has a dead-letter topic.
 */
export function decideWithoutTopics(
  entry: Entry,
  write: Decision<Write>,
  limits: Limits,
): Decision {
  const { attemptsMax, deliveryLimit, isDeliveryLimitKnown } = limits
  const { action, report } = write
  const isLast = entry.lock.record.deliveryCount >= deliveryLimit
  if (action === 'cancel') return { action: 'gap' }
  if (action === 'fail') {
    // A release gives the broker's dead letter the right cause.
    const isAtLimit = write.kind === 'delivery-limit' && isLast && isDeliveryLimitKnown
    return { action: isAtLimit ? 'release' : 'reject', report }
  }
  const { canWait, delayMs, failure } = write
  if (canWait) return { action: 'wait', report }
  if (failure !== undefined) {
    const failed = reportFailure(entry, failure.cause, Math.min(deliveryLimit, attemptsMax), isLast)
    if (!isLast || !isDeliveryLimitKnown) return { action: 'delay', delayMs, report: failed }
    // The topic of failed jobs may take a job that the topics for retries have refused.
    const attempts = entry.delivered.stored.state.attempts + 1
    return { ...fail(entry, 'delivery-limit', failure.cause, attempts), report: failed }
  }
  if (!isLast) return { action: 'release', report }
  const message = `${describeJob(entry.delivered)} is given up, because its worker has stopped during the last of its ${deliveryLimit} deliveries.`
  return {
    action: 'release',
    report: new QueueError('QUEUE_STOPPED', message, { isGivenUp: true }),
  }
}
