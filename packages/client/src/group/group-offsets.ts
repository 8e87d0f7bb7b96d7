import type { TopicPartition } from '@samsa/base'
import {
  ErrorCode,
  offsetCommitApi,
  offsetCommitRequest,
  offsetCommitRequestTopic,
  type OffsetCommitRequestTopic,
  offsetCommitRequestTopicPartition,
  offsetFetchApi,
  offsetFetchRequest,
  offsetFetchRequestGroup,
  offsetFetchRequestGroupTopic,
  offsetFetchRequestTopic,
  type OffsetFetchRequestTopic,
  type OffsetFetchResponse,
} from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { ensureNoError, withRetries } from '../cluster/retry.ts'
import type { CoordinatorLink } from './coordinator-link.ts'

const UNKNOWN = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION

/** An offset to commit, which is the offset of the next record to read. */
export interface OffsetToCommit extends TopicPartition {
  readonly offset: number
  readonly metadata?: string | undefined
  /**
   * The leader epoch of the last record read, so that the next consumer does not fetch from an older leader
   * (KIP-320).
   */
  readonly leaderEpoch?: number | undefined
}

/** A committed offset and its leader epoch; both are -1 if nothing is committed. */
export interface CommittedPosition {
  readonly offset: number
  readonly leaderEpoch: number
}

type FetchedOffsets = Pick<OffsetFetchResponse, 'errorCode' | 'topics'>

const UNCOMMITTED: CommittedPosition = { offset: -1, leaderEpoch: -1 }

/** The group member that commits offsets. A consumer that is not a member uses generation -1 and an empty member ID. */
export interface CommitIdentity {
  /** The generation of a classic group, or the member epoch in a consumer group (KIP-848). */
  readonly generationId: number
  readonly memberId: string
  readonly groupInstanceId: string | null
}

/** Identifies a member to its group coordinator, which rejects a transactional commit from a former member (KIP-447). */
export interface GroupMetadata extends CommitIdentity {
  readonly groupId: string
}

/** Commits and fetches a group's offsets. */
export class GroupOffsets {
  readonly #cluster: Cluster
  readonly #groupId: string
  readonly #link: CoordinatorLink

  constructor(cluster: Cluster, groupId: string, link: CoordinatorLink) {
    this.#cluster = cluster
    this.#groupId = groupId
    this.#link = link
  }

  /**
   * Commits offsets. Rejects with CLIENT_REFUSED and the error code of the first failed partition. Optionally skips
   * deleted topics instead of retrying them.
   */
  commit(
    offsets: readonly OffsetToCommit[],
    identity: CommitIdentity,
    skipsGone: boolean = false,
  ): Promise<void> {
    const topics = commitTopicsOf(offsets)
    const { generationId, memberId, groupInstanceId } = identity
    const request = offsetCommitRequest({
      groupId: this.#groupId,
      generationIdOrMemberEpoch: generationId,
      memberId,
      groupInstanceId,
      topics,
    })
    return this.#retrying(`OffsetCommit for group ${this.#groupId}`, async (what) => {
      const connection = await this.#link.connection('requests')
      const version = connection.versionOf(offsetCommitApi, 9)
      const response = await connection.send(offsetCommitApi, version, request)
      for (const { name, partitions } of response.topics) {
        const isUnknown = partitions.some(({ errorCode }) => errorCode === UNKNOWN)
        if (skipsGone && isUnknown && (await this.#isGone(name))) continue
        for (const { partitionIndex, errorCode } of partitions) {
          ensureNoError(`${what}, partition ${name}-${partitionIndex}`, errorCode)
        }
      }
    })
  }

  /**
   * Fetches committed offsets in input order; -1 if there is none. Waits while a transaction has pending offsets
   * (KIP-447). If a member of a KIP-848 group is given, the coordinator also checks its member epoch.
   */
  committed(
    partitions: readonly TopicPartition[],
    member?: CommitIdentity,
  ): Promise<readonly CommittedPosition[]> {
    const topics = fetchTopicsOf(partitions)
    return this.#retrying(`OffsetFetch for group ${this.#groupId}`, async (what) => {
      const response = await (member === undefined
        ? this.#fetch(topics)
        : this.#fetchAsMember(topics, member))
      ensureNoError(what, response.errorCode)
      const offsets = new Map<string, CommittedPosition>()
      for (const topic of response.topics) {
        for (const {
          partitionIndex,
          committedOffset,
          committedLeaderEpoch,
          errorCode,
        } of topic.partitions) {
          ensureNoError(`${what}, partition ${topic.name}-${partitionIndex}`, errorCode)
          offsets.set(`${topic.name} ${partitionIndex}`, {
            offset: Number(committedOffset),
            leaderEpoch: committedLeaderEpoch,
          })
        }
      }
      return partitions.map(
        ({ topic, partition }) => offsets.get(`${topic} ${partition}`) ?? UNCOMMITTED,
      )
    })
  }

  async #fetch(topics: OffsetFetchRequestTopic[]): Promise<FetchedOffsets> {
    const connection = await this.#link.connection('requests')
    const version = connection.versionOf(offsetFetchApi, 7)
    const requireStable = version >= 7
    const request = offsetFetchRequest({ groupId: this.#groupId, topics, requireStable })
    return connection.send(offsetFetchApi, version, request)
  }

  async #fetchAsMember(
    topics: readonly OffsetFetchRequestTopic[],
    { memberId, generationId }: CommitIdentity,
  ): Promise<FetchedOffsets> {
    const connection = await this.#link.connection('requests')
    const group = offsetFetchRequestGroup({
      groupId: this.#groupId,
      memberId,
      memberEpoch: generationId,
      topics: topics.map((topic) => offsetFetchRequestGroupTopic(topic)),
    })
    const request = offsetFetchRequest({ groups: [group], requireStable: true })
    const version = connection.versionOf(offsetFetchApi, 9)
    const { groups } = await connection.send(offsetFetchApi, version, request)
    return groups[0] ?? { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, topics: [] }
  }

  async #isGone(topic: string): Promise<boolean> {
    await this.#cluster.track([topic])
    return this.#cluster.metadata.errorOf(topic) === UNKNOWN
  }

  #retrying<Value>(what: string, attempt: (what: string) => Promise<Value>): Promise<Value> {
    return withRetries(what, this.#cluster.settings, async () => {
      try {
        return await attempt(what)
      } catch (error) {
        this.#link.onError(error)
        throw error
      }
    })
  }
}

function commitTopicsOf(offsets: readonly OffsetToCommit[]): OffsetCommitRequestTopic[] {
  const topics = new Map<string, OffsetCommitRequestTopic>()
  for (const { topic, partition, offset, metadata, leaderEpoch = -1 } of offsets) {
    let entry = topics.get(topic)
    if (entry === undefined) topics.set(topic, (entry = offsetCommitRequestTopic({ name: topic })))
    entry.partitions.push(
      offsetCommitRequestTopicPartition({
        partitionIndex: partition,
        committedOffset: BigInt(offset),
        committedLeaderEpoch: leaderEpoch,
        committedMetadata: metadata ?? '',
      }),
    )
  }
  return [...topics.values()]
}

function fetchTopicsOf(partitions: readonly TopicPartition[]): OffsetFetchRequestTopic[] {
  const topics = new Map<string, OffsetFetchRequestTopic>()
  for (const { topic, partition } of partitions) {
    let entry = topics.get(topic)
    if (entry === undefined) topics.set(topic, (entry = offsetFetchRequestTopic({ name: topic })))
    entry.partitionIndexes.push(partition)
  }
  return [...topics.values()]
}
