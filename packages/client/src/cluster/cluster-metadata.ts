import type { Address, Uuid } from '@samsa/base'
import { ErrorCode, type MetadataResponse, type MetadataResponseTopic } from '@samsa/protocol'

export interface KnownPartition {
  readonly partition: number
  /** The leader's broker ID; -1 if there is no leader. */
  readonly leaderId: number
  readonly leaderEpoch: number
  readonly replicas: readonly number[]
  readonly inSyncReplicas: readonly number[]
}

export interface KnownTopic {
  readonly name: string
  readonly topicId: Uuid
  /** The topic's partitions, indexed by partition number. */
  readonly partitions: readonly KnownPartition[]
}

/** The client's cache of the cluster metadata. */
export class ClusterMetadata {
  readonly brokers: Map<number, Address> = new Map()
  readonly #topics = new Map<string, KnownTopic>()
  /** The last error code of each topic that could not be described. */
  readonly #errors = new Map<string, number>()
  clusterId: string | null = null
  controllerId = -1

  topic(name: string): KnownTopic | undefined {
    return this.#topics.get(name)
  }

  forget(name: string): void {
    this.#topics.delete(name)
    this.#errors.delete(name)
  }

  errorOf(name: string): number {
    return this.#errors.get(name) ?? ErrorCode.NONE
  }

  /** The leader's broker ID; -1 if unknown. */
  leaderOf(topic: string, partition: number): number {
    return this.#topics.get(topic)?.partitions[partition]?.leaderId ?? -1
  }

  /** The leader epoch; -1 if unknown. */
  leaderEpochOf(topic: string, partition: number): number {
    return this.#topics.get(topic)?.partitions[partition]?.leaderEpoch ?? -1
  }

  /**
   * Updates the cache. The response may come from a stale broker, so partitions with an older leader epoch are
   * ignored.
   */
  apply(response: MetadataResponse): void {
    this.clusterId = response.clusterId
    this.controllerId = response.controllerId
    this.brokers.clear()
    for (const { nodeId, host, port } of response.brokers) this.brokers.set(nodeId, { host, port })
    for (const topic of response.topics) this.#applyTopic(topic)
  }

  /** Lists the cached topics for which the response has an older leader epoch. */
  topicsAheadOf({ topics }: MetadataResponse): readonly KnownTopic[] {
    return topics.flatMap((topic) => {
      const known = this.#topics.get(topic.name ?? '')
      return known !== undefined && listOlderPartitions(topic, known).length > 0 ? known : []
    })
  }

  /** Replaces a topic if one of its partitions has an older leader epoch in all responses than it had `before` them. */
  rewind(before: KnownTopic, responses: readonly MetadataResponse[]): void {
    const topics = responses.flatMap(
      (it) => it.topics.find(({ name }) => name === before.name) ?? [],
    )
    if (topics.length < responses.length) return
    const [first = [], ...others] = topics.map((topic) => listOlderPartitions(topic, before))
    const isRewound = first.some((partition) => others.every((older) => older.includes(partition)))
    if (isRewound && this.#topics.delete(before.name))
      for (const topic of topics) this.#applyTopic(topic)
  }

  #applyTopic(topic: MetadataResponseTopic): void {
    const name = topic.name ?? ''
    if (topic.errorCode !== ErrorCode.NONE) {
      this.#topics.delete(name)
      this.#errors.set(name, topic.errorCode)
      return
    }
    this.#errors.delete(name)
    const before = this.#topics.get(name)
    const known = before?.topicId === topic.topicId ? before.partitions : []
    const partitions: KnownPartition[] = []
    for (const received of topic.partitions) {
      const newest = known[received.partitionIndex]
      if (newest !== undefined && newest.leaderEpoch > received.leaderEpoch) {
        partitions[received.partitionIndex] = newest
        continue
      }
      partitions[received.partitionIndex] = {
        partition: received.partitionIndex,
        leaderId: received.leaderId,
        leaderEpoch: received.leaderEpoch,
        replicas: received.replicaNodes,
        inSyncReplicas: received.isrNodes,
      }
    }
    this.#topics.set(name, { name, topicId: topic.topicId, partitions })
  }
}

function listOlderPartitions(topic: MetadataResponseTopic, known: KnownTopic): readonly number[] {
  if (topic.topicId !== known.topicId) return []
  return topic.partitions
    .filter((it) => it.leaderEpoch < (known.partitions[it.partitionIndex]?.leaderEpoch ?? -1))
    .map(({ partitionIndex }) => partitionIndex)
}
