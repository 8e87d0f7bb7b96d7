/** Which resource a topic belongs to, and what that means for the others that name it. No I/O. */
import type { KafkaTopic } from '../resources/topic.ts'
import { isPaused } from '../runtime/conditions.ts'

export const FINALIZER = 'strimzi.io/topic-operator'
export const MANAGED = 'strimzi.io/managed'
export const CONFLICT = 'ResourceConflict'

export type Role =
  /** The topic is made as it says. */
  | { readonly is: 'owner' }
  | { readonly is: 'rival'; readonly owner: KafkaTopic }
  | { readonly is: 'paused' | 'unmanaged' }
  /** Is being deleted, and takes the topic with it. */
  | { readonly is: 'deleter' }
  /** Is being deleted, and leaves the topic. */
  | { readonly is: 'leaver' }

export interface Claim {
  readonly topic: string
  readonly resource: KafkaTopic
  readonly role: Role
}

export function wantedName({ spec, metadata }: KafkaTopic): string {
  return spec?.topicName ?? metadata.name
}

/** A resource stays with the topic that it has had, whatever its spec says by now. */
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

/** The roles of all selected resources that claim `topic`. */
export function claimsOn(
  topic: string,
  resources: readonly KafkaTopic[],
  usesFinalizers: boolean,
): Claim[] {
  const ranked = resources.filter(isManaged).sort(byRank)
  // One that is paused keeps its topic from the others.
  const owner = ranked.find((one) => !isDeleted(one))
  const firstHeld = usesFinalizers ? ranked.find(hasFinalizer) : undefined
  const roleOf = (resource: KafkaTopic): Role => {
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

/** Whether the topic goes with a deleted resource. Where another one wants it, that one gets it with its records. */
export function takesTopic(deleted: KafkaTopic, others: readonly KafkaTopic[]): boolean {
  const isWanted = others.some((one) => isManaged(one) && !isDeleted(one))
  return !isWanted && isManaged(deleted) && !isPaused(deleted) && !hasLost(deleted)
}

/** The oldest first. Kubernetes counts whole seconds: within one, whoever has the topic keeps it. */
function byRank(one: KafkaTopic, other: KafkaTopic): number {
  const rankOf = (resource: KafkaTopic): string => {
    const { creationTimestamp = '', name } = resource.metadata
    const hasTopic = resource.status?.topicName !== undefined && !hasLost(resource)
    return `${creationTimestamp} ${hasTopic ? 0 : 1} ${name}`
  }
  return rankOf(one) < rankOf(other) ? -1 : 1
}
