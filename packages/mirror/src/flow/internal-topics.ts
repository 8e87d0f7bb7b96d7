import { type Admin, type ClientError, isRetriable } from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'

/**
 * The `mm2-offset-map` topic gets small segments, because it is read from the beginning and its active segment is never
 * compacted. 50 MiB is the smallest size that some hosted clusters allow.
 */
export const OFFSET_MAP_CONFIGS = { 'segment.bytes': '52428800' } as const

export interface InternalTopic {
  readonly name: string
  /** The alias of the cluster that has the topic. */
  readonly alias: string
  readonly replicationFactor: number
  /** The config key that sets the replication factor, for the advice in errors. */
  readonly replicationKey: string
  readonly configs?: Readonly<Record<string, string>>
}

/**
 * Creates a compacted topic with one partition, unless it exists. Resolves with a message for the user if the
 * cluster rejects the topic. Rejects with a retriable `ClientError` if the cluster is unavailable.
 */
export async function ensureInternalTopic(
  admin: Admin,
  topic: InternalTopic,
): Promise<string | undefined> {
  const { name, alias, replicationFactor, replicationKey } = topic
  // Describe the topic before creating it, because a client that may use a topic often may not create it.
  if ((await admin.describeTopics([name])).get(name)?.ok === true) return undefined
  const configs = { ...topic.configs, 'cleanup.policy': 'compact' }
  const outcomes = await admin.createTopics([{ name, partitions: 1, replicationFactor, configs }])
  const created = outcomes.get(name)!
  if (created.ok || created.failure.errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) return undefined
  if (isRetriable(created.failure)) throw created.failure
  return describeCreationFailure(name, alias, replicationKey, created.failure)
}

export function describeCreationFailure(
  topic: string,
  alias: string,
  replicationKey: string,
  failure: ClientError,
): string {
  return `cannot create topic ${topic} on ${alias}: ${failure.message} ${adviceOf(failure, replicationKey)}`
}

function adviceOf({ errorCode }: ClientError, replicationKey: string): string {
  switch (errorCode) {
    case ErrorCode.INVALID_REPLICATION_FACTOR:
      return `Set ${replicationKey} to at most the number of brokers, or to -1 for the cluster's default.`
    case ErrorCode.TOPIC_AUTHORIZATION_FAILED:
    case ErrorCode.CLUSTER_AUTHORIZATION_FAILED:
      return "Allow the mirror's user to Create and Describe it, or create it yourself."
    case ErrorCode.INVALID_TOPIC_EXCEPTION:
      return 'Choose another alias or replication.policy.separator, or add the topic to topics.exclude.'
    case ErrorCode.INVALID_CONFIG:
      return 'Add that config to config.properties.exclude, or create the topic yourself.'
    default:
      return 'Create it yourself, or add it to topics.exclude.'
  }
}
