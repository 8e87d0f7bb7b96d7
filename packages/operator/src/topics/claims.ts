/** Decides which KafkaTopic owns a topic, and the role of the others that refer to it. No I/O. */
import type { KafkaTopic } from '../resources/topic.ts'
import { isPaused } from '../runtime/conditions.ts'

export const FINALIZER = 'strimzi.io/topic-operator'
export const MANAGED = 'strimzi.io/managed'
export const CONFLICT = 'ResourceConflict'

export type TopicClaimRole =
  /** This KafkaTopic owns the topic: its spec is the one that is applied. */
  | { readonly is: 'owner' }
  | { readonly is: 'rival'; readonly owner: KafkaTopic }
  | { readonly is: 'paused' | 'unmanaged' }
  /** This KafkaTopic resource is being deleted, and the topic in Kafka is deleted with it. */
  | { readonly is: 'deleter' }
  /** This KafkaTopic resource is being deleted, but the topic in Kafka is kept. */
  | { readonly is: 'leaver' }

export interface TopicClaim {
  readonly topic: string
  readonly resource: KafkaTopic
  readonly role: TopicClaimRole
}

export function wantedName({ spec, metadata }: KafkaTopic): string {
  return spec?.topicName ?? metadata.name
}

/**
 * Returns the name of the topic that a KafkaTopic manages. Once the name is in the status, changes to the spec do
 * not affect it.
 */
export function claimedName(resource: KafkaTopic): string {
  return resource.status?.topicName ?? wantedName(resource)
}

export function isManaged({ metadata }: KafkaTopic): boolean {
  return metadata.annotations?.[MANAGED]?.toLowerCase() !== 'false'
}

export function isDeleted({ metadata }: KafkaTopic): boolean {
  return metadata.deletionTimestamp !== undefined
}

export function hasFinalizer({ metadata }: KafkaTopic): boolean {
  return metadata.finalizers?.includes(FINALIZER) ?? false
}

function hasLost({ status }: KafkaTopic): boolean {
  return status?.conditions?.some(({ reason }) => reason === CONFLICT) ?? false
}

/** Decides the role (such as owner, rival or paused) of each KafkaTopic that refers to `topic`. */
export function claimsOn(
  topic: string,
  resources: readonly KafkaTopic[],
  usesFinalizers: boolean,
): TopicClaim[] {
  const ranked = resources.filter(isManaged).sort(byRank)
  // A paused KafkaTopic still counts as the owner, so that other KafkaTopics cannot take over its topic.
  const owner = ranked.find((one) => !isDeleted(one))
  const firstHeld = usesFinalizers ? ranked.find(hasFinalizer) : undefined
  const roleOf = (resource: KafkaTopic): TopicClaimRole => {
    if (isDeleted(resource)) {
      return {
        is: resource === firstHeld && takesTopic(resource, resources) ? 'deleter' : 'leaver',
      }
    }
    if (!isManaged(resource)) return { is: 'unmanaged' }
    if (isPaused(resource)) return { is: 'paused' }
    return resource === owner ? { is: 'owner' } : { is: 'rival', owner: owner! }
  }
  return resources.map((resource) => ({ topic, resource, role: roleOf(resource) }))
}

/**
 * Whether deleting a KafkaTopic also deletes its topic in Kafka. The topic is kept if another KafkaTopic refers to
 * it, even an unmanaged one.
 */
export function takesTopic(deleted: KafkaTopic, others: readonly KafkaTopic[]): boolean {
  const isWanted = others.some((one) => !isDeleted(one))
  return !isWanted && isManaged(deleted) && !isPaused(deleted) && !hasLost(deleted)
}

/** Sorts KafkaTopics oldest first. Timestamps have one-second resolution; in a tie, the topic's current owner wins. */
function byRank(one: KafkaTopic, other: KafkaTopic): number {
  const rankOf = (resource: KafkaTopic): string => {
    const { creationTimestamp = '', name } = resource.metadata
    const hasTopic = resource.status?.topicName !== undefined && !hasLost(resource)
    return `${creationTimestamp} ${hasTopic ? 0 : 1} ${name}`
  }
  return rankOf(one) < rankOf(other) ? -1 : 1
}
