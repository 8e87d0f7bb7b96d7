import { type Address, addressText } from '@samsa/base'
import type { CommittedOffset, GroupDescription, GroupListing, Outcome } from '@samsa/client'
import { ErrorCode } from '@samsa/protocol'
import { type Collection, inBatches } from './collection.ts'

/** Limit on the groups in one request, so that no request occupies a broker for long. */
const BATCH_GROUPS_MAX = 250

/** A group's committed offsets in one topic. Parallel arrays of partitions and offsets need less memory than a map. */
export interface TopicOffsets {
  readonly topic: string
  /** The partitions that have a committed offset, in ascending order. */
  readonly partitions: readonly number[]
  readonly offsets: readonly number[]
}

interface Membership {
  /** The group's member count; undefined if the group cannot be described, as with a streams group. */
  readonly members: number | undefined
  /** The topics assigned to the group's members; undefined if the assignments are unknown. */
  readonly assignedTopics: ReadonlySet<string> | undefined
}

export interface KnownGroup extends Membership {
  readonly topics: readonly TopicOffsets[]
  /** The start time of the last scrape that read this group successfully. */
  readonly readMs: number
}

/** A consumer group to read, with its state and type if ListGroups returned it. */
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

  /** Reads the members and offsets of the groups from ListGroups. An unreadable group keeps its last known values. */
  async readListed(collection: Collection, brokers: readonly Address[]): Promise<void> {
    const { admin } = collection
    await Promise.all(
      brokers.map(async (broker) => {
        const listed = await collection.send('ListGroups', broker, () => admin.listGroups(broker))
        // Share groups are skipped, because they have no committed offsets to compute lag from.
        const reported = (listed ?? []).filter(
          (it) => it.type !== 'share' && this.#isReported(it.groupId),
        )
        await inBatches(reported, BATCH_GROUPS_MAX, (it) => this.#read(collection, broker, it))
      }),
    )
  }

  /**
   * Reads the previously seen groups that this scrape has missed so far. While a group moves between coordinators, no
   * broker returns it in ListGroups, so only its coordinator can confirm a deletion.
   */
  async readMissing(collection: Collection, broker: Address): Promise<void> {
    const { admin, startMs } = collection
    const missing = [...this.byId].filter(([, { readMs }]) => readMs < startMs).map(([id]) => id)
    const located: { groupId: string; coordinator: Address }[] = []
    await inBatches(missing, BATCH_GROUPS_MAX, async (groupIds) => {
      const find = () => admin.findGroupCoordinators(broker, groupIds)
      const found = await collection.sendBatch('FindCoordinator', broker, find)
      for (const [index, outcome] of found.entries()) {
        const groupId = groupIds[index]!
        if (outcome.ok) located.push({ groupId, coordinator: outcome.value })
        else if (failedWith(outcome, ErrorCode.GROUP_AUTHORIZATION_FAILED))
          this.byId.delete(groupId)
      }
    })
    const byCoordinator = Map.groupBy(located, ({ coordinator }) => addressText(coordinator))
    await Promise.all(
      byCoordinator
        .values()
        .map((groups) =>
          inBatches(groups, BATCH_GROUPS_MAX, (it) =>
            this.#read(collection, it[0]!.coordinator, it),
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

/**
 * Whether ListGroups shows a group as Empty, so that it can be reported with 0 members without describing it. Always
 * false for a streams group, for which the exporter never reports a member count.
 */
function isListedEmpty({ state, type }: Target): boolean {
  return state === 'Empty' && type !== 'streams'
}

function failedWith(outcome: Outcome<unknown> | undefined, errorCode: number): boolean {
  return outcome?.ok === false && outcome.failure.errorCode === errorCode
}

/** Extracts a group's member count and assigned topics; undefined if describing it failed, perhaps temporarily. */
function membershipOf(
  description: Outcome<GroupDescription> | undefined,
  before: Membership | undefined,
): Membership | undefined {
  // ConsumerGroupDescribe fails for the whole group if the exporter may not describe one of the group's topics.
  // OffsetFetch still returns the other topics, so export the group's offsets without its members.
  if (failedWith(description, ErrorCode.TOPIC_AUTHORIZATION_FAILED)) return UNKNOWN_MEMBERS
  // Describing an existing group returns GROUP_ID_NOT_FOUND if it is a streams group, or if it switched between the
  // classic and consumer protocols between the DescribeGroups and ConsumerGroupDescribe requests.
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
