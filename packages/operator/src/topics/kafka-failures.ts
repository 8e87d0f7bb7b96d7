import { type ClientError, RejectedError } from '@samsa/client'
import type { TopicResult } from './topic-status.ts'

export const UNKNOWN_TOPIC = 'UNKNOWN_TOPIC_OR_PARTITION'

/** Errors that occur while the controller and the queried broker briefly disagree on whether a topic exists. */
const TOO_EARLY: readonly string[] = [UNKNOWN_TOPIC, 'TOPIC_ALREADY_EXISTS']
/**
 * Errors that may be transient: brokers may still be starting, or the queried broker may not know the newest
 * partitions.
 */
const TRANSIENT: readonly string[] = ['INVALID_REPLICATION_FACTOR', 'INVALID_PARTITIONS']

/** A fixed status message, so that retries do not rewrite the status. The client's varying error goes to the log. */
export const KAFKA_UNREACHABLE =
  'Kafka cannot be reached. The operator keeps trying; its log has the cause.'

export function isKafkaError(error: ClientError, errorName: string): boolean {
  return error instanceof RejectedError && error.errorName === errorName
}

/**
 * Converts a failed Kafka request into a `KafkaTopic`'s reconciliation result. Permanent errors are retried only
 * after a change or at the next periodic reconciliation.
 */
export function resultOfError(error: ClientError): TopicResult {
  const failed = (message: string, shouldRetry: boolean): TopicResult => ({
    problems: [{ reason: 'KafkaError', message }],
    shouldRetry,
  })
  // The Kafka client was closed because the operator is stopping, so do not report a Kafka problem.
  if (error.code === 'CLIENT_CLOSED') return { problems: [], shouldRetry: true }
  if (!(error instanceof RejectedError)) return failed(KAFKA_UNREACHABLE, true)
  const { errorName, reason } = error
  if (TOO_EARLY.includes(errorName)) return { problems: [], shouldRetry: true }
  const advice =
    errorName === 'TOPIC_DELETION_DISABLED'
      ? ' Set delete.topic.enable=true on the brokers, or keep the topic with the annotation strimzi.io/managed: "false".'
      : ''
  return failed(`${reason} (${errorName}).${advice}`, TRANSIENT.includes(errorName))
}
