/** The `uniform` assignor: it balances partition counts first, and moves as few partitions as it can second. */
import type { Uuid } from '@samsa/base'
import { compareUuids } from '@samsa/protocol'
import {
  type Assignor,
  type AssignorMember,
  NO_OWNER,
  noOwners,
  type Owners,
  subscribersByTopic,
  toAssignments,
} from './assignor.ts'

/**
 * Limit on the assignor's balancing passes over the topics. With overlapping subscriptions, each pass about halves the
 * imbalance between members.
 */
const PASSES_MAX = 16

type Partition = readonly [ofTopic: Int32Array, index: number]

export const assignUniformly: Assignor = (members, partitionCounts, isHomogeneous) => {
  const owners = noOwners(partitionCounts)
  const kept = members.map((member, index) => claimPrevious(member, index, owners))
  if (isHomogeneous) {
    fillQuotas(kept, owners)
  } else {
    const loads = kept.map(({ length }) => length)
    levelLoads(loads, subscribersByTopic(members), owners)
  }
  return toAssignments(members, owners)
}

/**
 * Lets a member keep the partitions of its previous assignment whose topics it still subscribes to, and returns them.
 */
function claimPrevious(member: AssignorMember, index: number, owners: Owners): Partition[] {
  const claimed: Partition[] = []
  for (const [topicId, partitions] of member.assignment) {
    if (!member.topicIds.has(topicId)) continue
    const ofTopic = owners.get(topicId)!
    for (const partition of partitions) {
      // Skip a partition that another member already has or that does not exist. Both are possible if the previous
      // assignment was computed by a client in a classic group.
      if (ofTopic[partition] !== NO_OWNER) continue
      ofTopic[partition] = index
      claimed.push([ofTopic, partition])
    }
  }
  return claimed
}

function unowned(ofTopic: Int32Array): number[] {
  return [...ofTopic.keys().filter((partition) => ofTopic[partition] === NO_OWNER)]
}

/** All members have the same subscription, so each gets the same number of partitions, or one more. */
function fillQuotas(kept: readonly (readonly Partition[])[], owners: Owners): void {
  const all = [...owners.values()]
  const free = all.flatMap((ofTopic) =>
    unowned(ofTopic).map((index): Partition => [ofTopic, index]),
  )
  const total = all.reduce((sum, { length }) => sum + length, 0)
  const share = Math.floor(total / kept.length)
  let extrasLeft = total % kept.length
  const missing = kept.map((partitions, member) => {
    // If the partitions do not divide evenly, prefer giving the extra ones to members that already own more than their
    // share, so that fewer partitions move. The last members take any that remain.
    const takesExtra =
      extrasLeft > 0 && (partitions.length > share || kept.length - member <= extrasLeft)
    if (takesExtra) extrasLeft--
    const quota = takesExtra ? share + 1 : share
    for (const partition of partitions.slice(quota)) free.push(partition)
    return quota - partitions.length
  })
  let next = 0
  for (const [member, count] of missing.entries()) {
    for (let left = count; left > 0; left--) {
      const [ofTopic, index] = free[next++]!
      ofTopic[index] = member
    }
  }
}

/**
 * Balances members whose subscriptions differ: moves each topic's partitions from its most to its least loaded
 * subscribers.
 */
function levelLoads(
  loads: number[],
  subscribers: ReadonlyMap<Uuid, number[]>,
  owners: Owners,
): void {
  // Balance the topics with the most partitions per subscriber first, because they leave the least choice.
  const topics = Array.from(subscribers, ([id, members]) => ({
    id,
    members,
    ofTopic: owners.get(id)!,
  })).sort(
    (one, other) =>
      other.ofTopic.length / other.members.length - one.ofTopic.length / one.members.length ||
      one.members.length - other.members.length ||
      compareUuids(one.id, other.id),
  )
  const byLoad = (members: readonly number[]): number[] =>
    members.toSorted((one, other) => loads[one]! - loads[other]!)
  for (const { members, ofTopic } of topics) {
    const receivers = leastLoaded(byLoad(members), loads)
    for (const partition of unowned(ofTopic)) {
      const receiver = receivers.next().value
      ofTopic[partition] = receiver
      loads[receiver]!++
    }
  }
  for (let pass = 0, moved = 1; pass < PASSES_MAX && moved > 0; pass++) {
    moved = 0
    for (const { members, ofTopic } of topics) moved += levelTopic(ofTopic, byLoad(members), loads)
  }
}

/**
 * Moves one topic's partitions from its most to its least loaded subscribers, and returns how many moved. The
 * subscribers must be sorted by ascending load.
 */
function levelTopic(ofTopic: Int32Array, sorted: readonly number[], loads: number[]): number {
  if (loads[sorted.at(-1)!]! - loads[sorted[0]!]! <= 1) return 0
  const owned = Map.groupBy(ofTopic.keys(), (partition) => ofTopic[partition]!)
  const donors = sorted.filter((member) => owned.has(member)).reverse()
  const receivers = leastLoaded(sorted, loads)
  let moved = 0
  for (let level = loads[donors[0]!]!; level > 1; level--) {
    for (const donor of donors) {
      if (loads[donor]! < level) break
      const partition = owned.get(donor)!.pop()
      if (partition === undefined) continue
      const receiver = receivers.next().value
      if (level - loads[receiver]! <= 1) return moved
      ofTopic[partition] = receiver
      loads[donor]!--
      loads[receiver]!++
      moved++
    }
  }
  return moved
}

/** Endlessly yields the member that has the fewest partitions. The caller gives each yielded member one more. */
function* leastLoaded(
  sorted: readonly number[],
  loads: readonly number[],
): Generator<number, never> {
  for (let level = loads[sorted[0]!]!; ; level++) {
    for (const member of sorted) {
      if (loads[member]! > level) break
      yield member
    }
  }
}
