import type { Uuid } from '@samsa/base'
import type { Assignment } from '../member.ts'
import type { Steps } from '../steps.ts'

export interface AssignorMember {
  readonly memberId: string
  readonly instanceId: string | null
  /** The subscribed topics that exist. Members with equal subscriptions should share one set. */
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
) => Steps<Map<string, Assignment>>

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

/** Returns each topic's subscribers, as ascending indexes into the list of members. Topics share equal lists. */
export function* subscribersByTopic(
  members: readonly AssignorMember[],
): Steps<Map<Uuid, Int32Array>> {
  const subscriptions = [...Map.groupBy(members.keys(), (index) => members[index]!.topicIds)]
  const subscriptionsByTopic = new Map<Uuid, number[]>()
  for (const [index, [topicIds]] of subscriptions.entries()) {
    for (const topicId of topicIds) {
      const known = subscriptionsByTopic.get(topicId)
      if (known === undefined) subscriptionsByTopic.set(topicId, [index])
      else known.push(index)
    }
    yield topicIds.size
  }
  const lists = new Map<string, Int32Array>()
  const subscribers = new Map<Uuid, Int32Array>()
  for (const [topicId, indexes] of subscriptionsByTopic) {
    const key = indexes.join()
    const known = lists.get(key)
    const list =
      known ?? new Int32Array(indexes.flatMap((index) => subscriptions[index]![1])).sort()
    lists.set(key, list)
    subscribers.set(topicId, list)
    yield known === undefined ? list.length : indexes.length
  }
  return subscribers
}

export function* toAssignments(
  members: readonly AssignorMember[],
  owners: Owners,
): Steps<Map<string, Assignment>> {
  const assignments = members.map(() => new Map<Uuid, Set<number>>())
  for (const [topicId, ofTopic] of owners) {
    for (const [partition, owner] of ofTopic.entries()) {
      const assignment = assignments[owner]!
      assignment.set(topicId, (assignment.get(topicId) ?? new Set<number>()).add(partition))
    }
    yield ofTopic.length
  }
  return new Map(members.map(({ memberId }, index) => [memberId, assignments[index]!]))
}
