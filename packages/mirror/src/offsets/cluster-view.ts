import { partitionNameOf, type TopicPartition, ZERO_UUID } from '@samsa/base'
import {
  Admin,
  DeliveryError,
  type GroupListing,
  PartitionReader,
  Producer,
  type TopicDescription,
} from '@samsa/client'
import type { FlowCluster } from '../flow/flow.ts'
import type { MapRecord } from './map-format.ts'
import { OffsetMap } from './offset-map.ts'
import { type TailClient, type TailState, TopicTail } from './topic-tail.ts'

const CONCURRENT_CALLS_MAX = 16

/**
 * The clients and topic metadata of a mirror's source or target cluster, and the contents of its `mm2-offset-map`
 * topic, which records the offsets that mirrored records got on that cluster.
 */
export class ClusterView {
  readonly alias: string
  readonly admin: Admin
  readonly client: TailClient
  readonly mapTopic: string
  readonly map: OffsetMap
  /** The cluster's topics by name. Undefined until `readTopics` has succeeded. */
  topics: ReadonlyMap<string, TopicDescription> | undefined
  readonly #cluster: FlowCluster
  readonly #mapTail: TopicTail
  #producer: Producer | undefined
  #isClosed = false

  constructor(cluster: FlowCluster, mapTopic: string) {
    const { admin, consumer } = cluster.clients
    this.#cluster = cluster
    this.alias = cluster.alias
    this.admin = new Admin(admin)
    const { operationMsMax = 60_000 } = admin
    const options = { ...consumer, operationMsMax, isolationLevel: 'read_committed' } as const
    this.client = { reader: new PartitionReader(options), clock: admin.clock }
    this.mapTopic = mapTopic
    this.map = new OffsetMap((offset) => this.#mapTail.readRecord(offset))
    this.#mapTail = this.tail(mapTopic, this.map)
  }

  tail(topic: string, state: TailState): TopicTail {
    return new TopicTail(this.client, topic, state)
  }

  async readTopics(): Promise<void> {
    this.topics = new Map((await this.admin.listTopics()).map((topic) => [topic.name, topic]))
  }

  /** Catches up with the topic that maps source to target offsets. Resolves with false if ACLs deny reading it. */
  readMap(): Promise<boolean> {
    return this.#mapTail.catchUp()
  }

  /** Produces to the topic that maps source to target offsets, with `acks=all`. Rejects with `ClientError`. */
  async writeMap(records: readonly MapRecord[]): Promise<void> {
    if (this.#isClosed) return
    const options = { acks: -1, isIdempotent: true, lingerMs: 0 } as const
    this.#producer ??= new Producer({ ...this.#cluster.clients.producer, ...options })
    try {
      await this.#producer.sendAll(
        records.map((it) => ({ ...it, topic: this.mapTopic, partition: 0 })),
      )
    } catch (error) {
      throw error instanceof DeliveryError ? error.failed[0]!.error : error
    }
  }

  hasPartition({ topic, partition }: TopicPartition): boolean {
    return partition < (this.topics?.get(topic)?.partitions.length ?? 0)
  }

  /** Whether a topic still has this topic ID, and so was not deleted or recreated. True if that cannot be known. */
  isCurrent(topic: string, topicId: string): boolean {
    if (this.topics === undefined) return true
    const current = this.topics.get(topic)?.topicId
    return current !== undefined && isSameTopicId(current, topicId)
  }

  /** Lists start or end offsets, keyed by `topic-partition`. Leaves out partitions that are missing or offline. */
  async listOffsets(
    partitions: readonly TopicPartition[],
    at: 'earliest' | 'latest',
    isolationLevel: 'read_uncommitted' | 'read_committed' = 'read_uncommitted',
  ): Promise<ReadonlyMap<string, number>> {
    const online = partitions.filter(
      ({ topic, partition }) =>
        (this.topics?.get(topic)?.partitions[partition]?.leaderId ?? -1) >= 0,
    )
    const queries = new Map(
      online.map(({ topic, partition }) => [
        partitionNameOf({ topic, partition }),
        { topic, partition, at },
      ]),
    )
    if (queries.size === 0) return new Map()
    const found = await this.admin.listOffsets([...queries.values()], isolationLevel)
    return new Map(
      [...queries.keys()].flatMap((name, index) => {
        const outcome = found[index]!
        return outcome.ok ? [[name, outcome.value.offset] as const] : []
      }),
    )
  }

  close(): void {
    this.#isClosed = true
    this.admin.close()
    this.client.reader.close()
    this.#producer?.abort()
  }
}

/** Compares topic IDs. An unknown ID (empty, or the zero UUID of a broker without topic IDs) matches any other. */
function isSameTopicId(one: string, other: string): boolean {
  return one === other || [one, other].some((id) => id === '' || id === ZERO_UUID)
}

/** Lists the groups that can have offsets, and whether each has members. */
export async function listConsumerGroups(admin: Admin): Promise<ReadonlyMap<string, boolean>> {
  const groups = (await admin.listGroups()).filter(isConsumerGroup)
  return new Map(groups.map((it) => [it.groupId, !['', 'Empty', 'Dead'].includes(it.state)]))
}

export function isConsumerGroup({ protocolType, type }: GroupListing): boolean {
  return type !== 'share' && ['', 'consumer', 'streams'].includes(protocolType)
}

/** Runs a few requests concurrently, because each round trip to a distant cluster is slow. */
export async function mapInSlices<Item, Value>(
  items: readonly Item[],
  call: (item: Item) => Promise<Value>,
): Promise<Value[]> {
  const values: Value[] = []
  for (let at = 0; at < items.length; at += CONCURRENT_CALLS_MAX)
    values.push(...(await Promise.all(items.slice(at, at + CONCURRENT_CALLS_MAX).map(call))))
  return values
}
