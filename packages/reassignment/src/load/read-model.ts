import { partitionNameOf } from '@samsa/base'
import type {
  Admin,
  BrokerDescription,
  LogDirectory,
  PartitionDescription,
  Reassignment,
  TopicDescription,
} from '@samsa/client'
import type { ClusterModel, ModelBroker, ModelDirectory, ModelPartition } from '../model/index.ts'

export type ModelAdmin = Pick<
  Admin,
  | 'describeCluster'
  | 'describeConfigs'
  | 'describeLogDirs'
  | 'listPartitionReassignments'
  | 'listTopics'
>

/** The capacities that an administrator gives for a broker. Brokers themselves report only their disks. */
export interface BrokerCapacity {
  readonly cpuCores?: number | undefined
  readonly bytesInPerSecondMax?: number | undefined
  readonly bytesOutPerSecondMax?: number | undefined
  /** The broker's disk capacity: one total for all log directories, or a size for each by its path. */
  readonly diskBytes?: number | ReadonlyMap<string, number> | undefined
}

export interface ModelOptions {
  readonly capacities?: ((brokerId: number) => BrokerCapacity | undefined) | undefined
}

/** A cluster's replica assignments and sizes, with the topic details that are needed to estimate traffic. */
export interface ClusterReading {
  readonly model: ClusterModel
  /** Topic IDs by name, which distinguish a recreated topic from an earlier one of the same name. */
  readonly topicIds: ReadonlyMap<string, TopicDescription['topicId']>
  readonly compactedTopics: ReadonlySet<string>
  /** The sizes of these topics are only those of their local segments, which is what a move copies. */
  readonly tieredTopics: ReadonlySet<string>
}

interface ReplicaOnDisk {
  readonly path: string
  readonly sizeBytes: number
}

/** The log directory and size of each replica, by partition name and broker ID. */
type ReplicasOnDisk = ReadonlyMap<string, ReadonlyMap<number, ReplicaOnDisk>>

/** Reads the assignments and sizes of all topics that the client may describe. All traffic in the model is zero. */
export async function readModel(
  admin: ModelAdmin,
  options: ModelOptions = {},
): Promise<ClusterModel> {
  return (await readCluster(admin, options)).model
}

export async function readCluster(
  admin: ModelAdmin,
  { capacities }: ModelOptions,
): Promise<ClusterReading> {
  const { brokers } = await admin.describeCluster({ includesFenced: true })
  // List reassignments before topics. One that finishes between the two requests then counts as in progress, and not
  // as a partition with extra replicas.
  const moving = new Map(
    (await admin.listPartitionReassignments()).map((it) => [partitionNameOf(it), it]),
  )
  const topics = await admin.listTopics()
  const [directories, configs] = await Promise.all([
    readDirectories(admin, brokers),
    readTopicConfigs(admin, topics),
  ])
  const onDisk = indexReplicas(directories)
  const online = new Set(brokers.filter((it) => !it.isFenced).map((it) => it.nodeId))
  const partitions = topics.flatMap(({ name: topic, partitions: described }, index) =>
    described.map((partition) => {
      const name = partitionNameOf({ topic, partition: partition.partition })
      const { minIsr } = configs[index]!
      return partitionOf(
        { ...partition, topic, minIsr },
        moving.get(name),
        onDisk.get(name),
        online,
      )
    }),
  )
  const registered = new Map(brokers.map((broker) => [broker.nodeId, broker]))
  const ids = new Set([...registered.keys(), ...partitions.flatMap(({ replicas }) => replicas)])
  const modelBrokers = [...ids]
    .sort((one, other) => one - other)
    .map((id) => brokerOf(id, registered.get(id), directories.get(id) ?? [], capacities?.(id)))
  return {
    model: { brokers: modelBrokers, partitions },
    topicIds: new Map(topics.map(({ name, topicId }) => [name, topicId])),
    compactedTopics: new Set(
      topics.filter((_, index) => configs[index]!.isCompacted).map(({ name }) => name),
    ),
    tieredTopics: new Set(
      topics.filter((_, index) => configs[index]!.isTiered).map(({ name }) => name),
    ),
  }
}

/** Calls DescribeLogDirs. A broker's failure is ignored, since the other replicas give its partitions' sizes. */
async function readDirectories(
  admin: ModelAdmin,
  brokers: readonly BrokerDescription[],
): Promise<ReadonlyMap<number, readonly LogDirectory[]>> {
  const brokerIds = brokers.filter(({ isFenced }) => !isFenced).map(({ nodeId }) => nodeId)
  const outcomes = await admin.describeLogDirs({ brokerIds })
  return new Map([...outcomes].map(([id, outcome]) => [id, outcome.ok ? outcome.value : []]))
}

/** Assumes Kafka's defaults for a topic whose configs the client may not describe. */
async function readTopicConfigs(
  admin: ModelAdmin,
  topics: readonly TopicDescription[],
): Promise<readonly { minIsr: number; isCompacted: boolean; isTiered: boolean }[]> {
  const keys = ['min.insync.replicas', 'cleanup.policy', 'remote.storage.enable']
  const outcomes = await admin.describeConfigs(
    topics.map(({ name }) => ({ type: 'topic', name, keys })),
  )
  return outcomes.map((outcome) => {
    const [minIsr, policy, tiered] = keys.map((key) =>
      outcome.ok ? outcome.value.find(({ name }) => name === key)?.value : undefined,
    )
    const isCompacted = policy?.includes('compact') ?? false
    return { minIsr: Number(minIsr ?? 1), isCompacted, isTiered: tiered === 'true' }
  })
}

/** A replica that is moving between log directories counts in its target directory, with its full size. */
function indexReplicas(directories: ReadonlyMap<number, readonly LogDirectory[]>): ReplicasOnDisk {
  const index = new Map<string, Map<number, ReplicaOnDisk>>()
  for (const [brokerId, ofBroker] of directories) {
    for (const { path, replicas } of ofBroker) {
      for (const replica of replicas) {
        const name = partitionNameOf(replica)
        const byBroker = index.get(name) ?? new Map<number, ReplicaOnDisk>()
        index.set(name, byBroker)
        const other = byBroker.get(brokerId)
        byBroker.set(brokerId, {
          path: other === undefined || replica.isFuture ? path : other.path,
          sizeBytes: Math.max(replica.sizeBytes, other?.sizeBytes ?? 0),
        })
      }
    }
  }
  return index
}

function partitionOf(
  described: PartitionDescription & Pick<ModelPartition, 'topic' | 'minIsr'>,
  moving: Reassignment | undefined,
  onDisk: ReadonlyMap<number, ReplicaOnDisk> | undefined,
  online: ReadonlySet<number>,
): ModelPartition {
  const { topic, partition, leaderId, minIsr } = described
  const replicas =
    moving?.replicas.filter((id) => !moving.removingReplicas.includes(id)) ?? described.replicas
  return {
    topic,
    partition,
    replicas,
    directories: replicas.map((id) => onDisk?.get(id)?.path),
    leader: leaderId < 0 || replicas.includes(leaderId) ? leaderId : replicas[0]!,
    isr: described.inSyncReplicas.filter((id) => replicas.includes(id)),
    offlineReplicas: replicas.filter(
      (id) => !online.has(id) || described.offlineReplicas.includes(id),
    ),
    minIsr,
    sizeBytes: Math.max(0, ...[...(onDisk?.values() ?? [])].map(({ sizeBytes }) => sizeBytes)),
    recordsInPerSecond: 0,
    bytesInPerSecond: 0,
    bytesOutPerSecond: 0,
    leaderCpu: 0,
    followerCpu: 0,
  }
}

function brokerOf(
  id: number,
  registration: BrokerDescription | undefined,
  directories: readonly LogDirectory[],
  capacity: BrokerCapacity = {},
): ModelBroker {
  const { diskBytes } = capacity
  const givenBytes = (path: string): number | undefined =>
    typeof diskBytes === 'number' ? diskBytes / directories.length : diskBytes?.get(path)
  return {
    id,
    host: registration?.host ?? '',
    rack: registration?.rack,
    isOnline: registration !== undefined && !registration.isFenced,
    directories: directories.map((it) => directoryOf(it, givenBytes(it.path))),
    cpuCores: capacity.cpuCores ?? Infinity,
    bytesInPerSecondMax: capacity.bytesInPerSecondMax ?? Infinity,
    bytesOutPerSecondMax: capacity.bytesOutPerSecondMax ?? Infinity,
  }
}

function directoryOf(directory: LogDirectory, givenBytes: number | undefined): ModelDirectory {
  const { path, errorCode, usableBytes, replicas, isCordoned = false } = directory
  // Capacity is free space plus the replicas' sizes. The volume's total would include space that other programs use.
  const reportedBytes =
    usableBytes < 0 ? Infinity : replicas.reduce((sum, it) => sum + it.sizeBytes, usableBytes)
  const isOnline = errorCode === 0
  return { path, capacityBytes: isOnline ? (givenBytes ?? reportedBytes) : 0, isOnline, isCordoned }
}
