import { type ClientError, RefusedError } from '@samsa/client'
import type { Verdict } from './topic-status.ts'

export const UNKNOWN_TOPIC = 'UNKNOWN_TOPIC_OR_PARTITION'

/** The controller and the broker that was asked differ on whether the topic is there, as they do for a moment. */
const TOO_EARLY: readonly string[] = [UNKNOWN_TOPIC, 'TOPIC_ALREADY_EXISTS']
/** Brokers may still be starting, or the one that was asked may not have known the newest partitions. */
const PASSING: readonly string[] = ['INVALID_REPLICATION_FACTOR', 'INVALID_PARTITIONS']

/** The same words each time, so that no status is written twice. The client's own vary, and go to the log. */
export const AWAY = 'Kafka cannot be reached. The operator keeps trying; its log has the cause.'

export function isRefusal(error: ClientError, errorName: string): boolean {
  return error instanceof RefusedError && error.errorName === errorName
}

/** What a failed request means for its topic. Refusals that will be repeated wait for a change or the next resync. */
export function verdictOn(error: ClientError): Verdict {
  const failed = (message: string, isOpen: boolean): Verdict => ({
    problems: [{ reason: 'KafkaError', message }],
    isOpen,
  })
  // The operator is stopping: that says nothing of Kafka.
  if (error.code === 'CLIENT_CLOSED') return { problems: [], isOpen: true }
  if (!(error instanceof RefusedError)) return failed(AWAY, true)
  const { errorName, reason } = error
  if (TOO_EARLY.includes(errorName)) return { problems: [], isOpen: true }
  const advice =
    errorName === 'TOPIC_DELETION_DISABLED'
      ? ' Set delete.topic.enable=true on the brokers, or keep the topic with the annotation strimzi.io/managed: "false".'
      : ''
  return failed(`${reason} (${errorName}).${advice}`, PASSING.includes(errorName))
}
