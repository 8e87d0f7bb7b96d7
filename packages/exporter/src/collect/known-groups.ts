import type { Address } from '@samsa/base'
import type { CommittedOffset, GroupDescription, GroupListing, Outcome } from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import { type Collection, failedWith, inBatches } from './collection.ts'
import { BATCH_GROUPS_MAX, findMissingGroups, type GroupsAtBroker } from './missing-groups.ts'

/** A group's committed offsets in one topic. Parallel arrays of partitions and offsets need less memory than a map. */
export interface TopicOffsets {
  readonly topic: string
  /** The partitions that have a committed offset, in ascending order. */
  readonly partitions: readonly number[]
  readonly offsets: readonly number[]
}

interface Membership {
  /** The group's member count; undefined if the group cannot be described. */
  readonly members: number | undefined
  /** The topics assigned to the group's members; undefined if the assignments are unknown. */
  readonly assignedTopics: ReadonlySet<string> | undefined
}

export interface KnownGroup extends Membership {
  readonly topics: readonly TopicOffsets[]
  /** The start time of the last scrape that read this group successfully. */
  readonly readMs: number
}

/** A consumer or streams group to read, with its state and type if ListGroups returned it. */
type Target = Pick<GroupListing, 'groupId'> & Partial<GroupListing>

const NO_MEMBERS: Membership = { members: 0, assignedTopics: new Set() }
const UNKNOWN_MEMBERS: Membership = { members: undefined, assignedTopics: undefined }

/** The last known members and committed offsets of the cluster's groups. */
export class KnownGroups {
  readonly byId: Map<string, KnownGroup> = new Map()
  readonly #isReported: (groupId: string) => boolean

  constructor(isReported: (groupId: string) => boolean) {
    this.#isReported = isReported
  }

  /**
   * Reads the members and offsets of the groups from ListGroups. An unreadable group keeps its last known values.
   * Returns the share groups, which have no committed offsets and are left to the caller.
   */
  readListed(
    collection: Collection,
    brokers: readonly Address[],
  ): Promise<readonly GroupsAtBroker[]> {
    const { admin } = collection
    return Promise.all(
      brokers.map(async (broker) => {
        const listed = await collection.send('ListGroups', broker, () => admin.listGroups(broker))
        const reported = (listed ?? []).filter((it) => this.#isReported(it.groupId))
        const { share = [], other = [] } = Object.groupBy(reported, ({ type }) =>
          type === 'share' ? 'share' : 'other',
        )
        await inBatches(other, BATCH_GROUPS_MAX, (it) => this.#read(collection, broker, it))
        return { coordinator: broker, groupIds: share.map(({ groupId }) => groupId) }
      }),
    )
  }

  /** Reads the previously seen groups that this scrape has missed so far. */
  async readMissing(collection: Collection, broker: Address): Promise<void> {
    const found = await findMissingGroups(collection, broker, this.byId)
    await Promise.all(
      found.map(({ coordinator, groupIds }) =>
        inBatches(groupIds, BATCH_GROUPS_MAX, (batch) =>
          this.#read(
            collection,
            coordinator,
            batch.map((groupId) => ({ groupId })),
          ),
        ),
      ),
    )
  }

  /** Forgets the groups that were last read before `oldestMs`. */
  expire(oldestMs: number): void {
    for (const [groupId, { readMs }] of this.byId) if (readMs < oldestMs) this.byId.delete(groupId)
  }

  async #read(
    collection: Collection,
    coordinator: Address,
    groups: readonly Target[],
  ): Promise<void> {
    const { admin, startMs: readMs } = collection
    const groupIds = groups.map(({ groupId }) => groupId)
    const toDescribe = groups.filter((it) => !isListedEmpty(it)).map(({ groupId }) => groupId)
    const describe = () => admin.describeGroups(coordinator, toDescribe)
    const fetchOffsets = () => admin.listGroupOffsets(coordinator, groupIds)
    const expected = [ErrorCode.GROUP_ID_NOT_FOUND]
    const [descriptions, offsets] = await Promise.all([
      toDescribe.length === 0
        ? []
        : collection.sendBatch('DescribeGroups', coordinator, describe, expected),
      collection.sendBatch('OffsetFetch', coordinator, fetchOffsets, expected),
    ])
    const descriptionsById = new Map(descriptions.map((it, index) => [toDescribe[index], it]))
    for (const [index, fetched] of offsets.entries()) {
      const group = groups[index]!
      const { groupId } = group
      if (!fetched.ok && !failedWith(fetched, ErrorCode.GROUP_ID_NOT_FOUND)) continue
      const topics = fetched.ok ? offsetsByTopic(fetched.value) : []
      const description = descriptionsById.get(groupId)
      if (topics.length === 0 && failedWith(description, ErrorCode.GROUP_ID_NOT_FOUND)) {
        this.byId.delete(groupId)
        continue
      }
      const membership = isListedEmpty(group)
        ? NO_MEMBERS
        : membershipOf(description, this.byId.get(groupId))
      if (membership === undefined) continue
      const { assignedTopics, members } = membership
      this.byId.set(groupId, { members, assignedTopics, topics, readMs })
    }
  }
}

/** Whether ListGroups shows a group as Empty, so that it can be reported with 0 members without describing it. */
function isListedEmpty({ state }: Target): boolean {
  return state === 'Empty'
}

/** Extracts a group's member count and assigned topics; undefined if describing it failed, perhaps temporarily. */
function membershipOf(
  description: Outcome<GroupDescription> | undefined,
  before: Membership | undefined,
): Membership | undefined {
  // Describing a consumer or streams group fails as a whole if the exporter may not describe one of its topics.
  // OffsetFetch still returns the other topics, so export the group's offsets without its members.
  if (failedWith(description, ErrorCode.TOPIC_AUTHORIZATION_FAILED)) return UNKNOWN_MEMBERS
  // Describing an existing group returns GROUP_ID_NOT_FOUND if the broker has disabled or lacks the API for its type,
  // or if the group changed its type between the requests for the different types.
  if (failedWith(description, ErrorCode.GROUP_ID_NOT_FOUND)) return before ?? UNKNOWN_MEMBERS
  if (description?.ok !== true) return undefined
  const { members, state } = description.value
  if (members.length === 0) return NO_MEMBERS
  // Assignments are incomplete during a rebalance, so the group keeps its previous topics until it is Stable.
  const assignedTopics = new Set(state === 'Stable' ? [] : before?.assignedTopics)
  for (const { assignment } of members)
    for (const { topic } of assignment) assignedTopics.add(topic)
  return { members: members.length, assignedTopics }
}

/** Groups committed offsets by topic. The input must be sorted by topic and partition. */
function offsetsByTopic(committed: readonly CommittedOffset[]): readonly TopicOffsets[] {
  const topics: TopicOffsets[] = []
  for (let first = 0, end = 0; first < committed.length; first = end) {
    const { topic } = committed[first]!
    while (committed[end]?.topic === topic) end++
    const ofTopic = committed.slice(first, end)
    const partitions = ofTopic.map(({ partition }) => partition)
    topics.push({ topic, partitions, offsets: ofTopic.map(({ offset }) => offset) })
  }
  // Copying the array drops the spare capacity that `push` reserved, which saves memory for every group.
  return topics.slice()
}
