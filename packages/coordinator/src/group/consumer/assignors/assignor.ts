import type { Uuid } from '@samsa/base'
import type { Assignment } from '../member.ts'

export interface AssignorMember {
  readonly memberId: string
  readonly instanceId: string | null
  /** The subscribed topics that exist. */
  readonly topicIds: ReadonlySet<Uuid>
  /** The member's previous target assignment. */
  readonly assignment: Assignment
}

/**
 * Computes a target assignment for every member. `partitionCounts` has every topic that a member subscribes to.
 * Each partition of those topics goes to exactly one subscriber. `isHomogeneous` is true if all members have the
 * same subscription.
 */
export type Assignor = (
  members: readonly AssignorMember[],
  partitionCounts: ReadonlyMap<Uuid, number>,
  isHomogeneous: boolean,
) => Map<string, Assignment>

export const NO_OWNER = -1

/** For each topic, the owner of each partition, as an index into the list of members. */
export type Owners = ReadonlyMap<Uuid, Int32Array>

export function noOwners(partitionCounts: ReadonlyMap<Uuid, number>): Owners {
  return new Map(
    Array.from(partitionCounts, ([topicId, count]) => [
      topicId,
      new Int32Array(count).fill(NO_OWNER),
    ]),
  )
}

/** Returns each topic's subscribers, as ascending indexes into the list of members. */
export function subscribersByTopic(members: readonly AssignorMember[]): Map<Uuid, number[]> {
  const subscribers = new Map<Uuid, number[]>()
  for (const [index, { topicIds }] of members.entries()) {
    for (const topicId of topicIds) {
      const known = subscribers.get(topicId)
      if (known === undefined) subscribers.set(topicId, [index])
      else known.push(index)
    }
  }
  return subscribers
}

export function toAssignments(
  members: readonly AssignorMember[],
  owners: Owners,
): Map<string, Assignment> {
  const assignments = members.map(() => new Map<Uuid, Set<number>>())
  for (const [topicId, ofTopic] of owners) {
    for (const [partition, owner] of ofTopic.entries()) {
      const assignment = assignments[owner]!
      assignment.set(topicId, (assignment.get(topicId) ?? new Set<number>()).add(partition))
    }
  }
  return new Map(members.map(({ memberId }, index) => [memberId, assignments[index]!]))
}
