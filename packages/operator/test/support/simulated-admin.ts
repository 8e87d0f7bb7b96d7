/** What a simulated cluster remembers, and how one of its brokers answers. */
import { failure, success } from '@samsa/base'
import {
  type ConfigEntry,
  type PartitionDescription,
  type QuorumDescription,
  RefusedError,
  type TopicDescription,
} from '@samsa/client'
import { testUuid } from '@samsa/testkit/by-hand'
import type { ClusterAdmin } from '../../src/cluster/cluster-pass.ts'
import { ports } from '../../src/model/names.ts'

const HIGH_WATERMARK = 100
const LAG_MS = 60_000
const INVALID_CONFIG = 40
const INVALID_UPDATE_VERSION = 95
const IN_SYNC_MIN = 'min.insync.replicas'

export interface SimulatedNode {
  readonly id: number
  readonly podName: string
  readonly host: string
  readonly isBroker: boolean
  readonly isController: boolean
  readonly isUp: boolean
}

export interface SimulatedTopic {
  /** For each partition its brokers. */
  readonly replicas: readonly (readonly number[])[]
  readonly inSyncMin: number | undefined
}

/** What pods do not tell of a cluster. Tests read and change it. */
export class ClusterMemory {
  leaderId = -1
  leaderEpoch = 0
  /** Of `metadata.version`; undefined until the cluster has been up. */
  featureLevel: number | undefined
  defaultQuotas: Readonly<Record<string, number>> = {}
  readonly topics: Map<string, SimulatedTopic> = new Map()
  readonly registered: Set<number> = new Set()
  /** Brokers that the cluster leaves out although their pods are ready. */
  readonly fenced: Set<number> = new Set()
  /** Brokers whose replicas are out of sync. */
  readonly outOfSync: Set<number> = new Set()
  /** Nodes that are behind in the metadata log: to them all replicas are in sync. */
  readonly lagging: Set<number> = new Set()
  /** Brokers that lead nothing which another can lead, until there is an election. */
  readonly displaced: Set<number> = new Set()
  /** The dynamic defaults of all brokers. */
  readonly configs: Map<string, string> = new Map()
  readonly refusedKeys: Set<string> = new Set()
  /** Log directories that hold a replica. */
  readonly occupiedDirectories: Set<string> = new Set()
  /** Requests that were to change something. */
  readonly changes: string[] = []
}

export interface View {
  readonly nodes: readonly SimulatedNode[]
  /** The broker that answers. */
  readonly asked: SimulatedNode
  readonly memory: ClusterMemory
  readonly clusterId: string
  readonly nowMs: number
}

export function adminOf(reach: () => Promise<View>, close: () => void): ClusterAdmin {
  const change = async (request: string): Promise<ClusterMemory> => {
    const { memory } = await reach()
    memory.changes.push(request)
    return memory
  }
  return {
    ...questionsOf(reach),
    close,
    unregisterBroker: async (id) => void (await change(`unregister ${id}`)).registered.delete(id),
    async electPreferredLeaders(partitions) {
      const memory = await change('elect')
      for (const { topic, partition } of partitions) {
        memory.displaced.delete(memory.topics.get(topic)!.replicas[partition]![0]!)
      }
      return partitions.map(() => success(undefined))
    },
    async alterConfigs([given]) {
      const { set = {}, remove = [] } = given!
      const { configs, refusedKeys } = await change('configs')
      if (Object.keys(set).some((key) => refusedKeys.has(key)) || remove.includes(IN_SYNC_MIN)) {
        return [failure(new RefusedError('IncrementalAlterConfigs', INVALID_CONFIG, 'Not so.'))]
      }
      for (const [key, value] of Object.entries(set)) configs.set(key, value)
      for (const key of remove) configs.delete(key)
      return [success(undefined)]
    },
    async alterClientQuotas([given]) {
      const { set = {}, remove = [] } = given!
      const memory = await change('quotas')
      if (Object.keys(set).some((key) => memory.refusedKeys.has(key))) {
        return [failure(new RefusedError('AlterClientQuotas', INVALID_CONFIG, 'Not so.'))]
      }
      const all = Object.entries({ ...memory.defaultQuotas, ...set })
      memory.defaultQuotas = Object.fromEntries(all.filter(([key]) => !remove.includes(key)))
      return [success(undefined)]
    },
    async updateFeatures([update]) {
      const memory = await change('features')
      if (update!.level < memory.featureLevel!) {
        throw new RefusedError('UpdateFeatures', INVALID_UPDATE_VERSION, 'It would lose metadata.')
      }
      memory.featureLevel = update!.level
    },
  }
}

type Question = Extract<keyof ClusterAdmin, `describe${string}` | 'listTopics'>

function questionsOf(reach: () => Promise<View>): Pick<ClusterAdmin, Question> {
  return {
    describeQuorum: async () => quorumOf(await reach()),
    async listTopics() {
      const view = await reach()
      return topicsOf(view, view.memory.lagging.has(view.asked.id))
    },
    async describeCluster({ includesFenced = false } = {}) {
      const view = await reach()
      const up = unfencedOf(view)
      const brokers = [...(includesFenced ? view.memory.registered : up)].map((nodeId) => ({
        nodeId,
        host: view.nodes.find(({ id }) => id === nodeId)?.host ?? '',
        port: ports.replication,
        ...(!up.has(nodeId) && { isFenced: true as const }),
      }))
      return { clusterId: view.clusterId, controllerId: view.asked.id, brokers }
    },
    async describeConfigs(queries) {
      const { memory } = await reach()
      const valuesOf = (topic: string): Iterable<readonly [string, string]> =>
        topic === '' ? memory.configs : [[IN_SYNC_MIN, String(inSyncMinOf(memory, topic))]]
      return queries.map(({ name }) => success([...valuesOf(name)].map(entryOf)))
    },
    describeClientQuotas: async () => [
      { entity: { user: null }, quotas: (await reach()).memory.defaultQuotas },
    ],
    async describeFeatures() {
      const level = (await reach()).memory.featureLevel!
      return [{ name: 'metadata.version', level, levelMin: 7, levelMax: 30 }]
    },
    async describeLogDirs({ brokerIds = [] } = {}) {
      const replica = { topic: 'orders', partition: 0, sizeBytes: 1, offsetLag: 0, isFuture: false }
      const rest = { errorCode: 0, totalBytes: -1, usableBytes: -1, replicas: [replica] }
      const all = [...(await reach()).memory.occupiedDirectories].map((path) => ({ path, ...rest }))
      return new Map(brokerIds.map((id) => [id, success(all)]))
    },
  }
}

function entryOf([name, value]: readonly [string, string]): ConfigEntry {
  const source = 'DYNAMIC_DEFAULT_BROKER_CONFIG'
  return { name, value, source, isReadOnly: false, isSensitive: false, synonyms: [] }
}

export function inSyncMinOf({ topics, configs }: ClusterMemory, topic: string): number {
  return topics.get(topic)?.inSyncMin ?? Number(configs.get(IN_SYNC_MIN) ?? 1)
}

function quorumOf({ nodes, memory, nowMs }: View): QuorumDescription {
  const replicasOf = (members: readonly SimulatedNode[]) =>
    members.map(({ id, isUp }) => ({
      replicaId: id,
      logEndOffset: isUp ? HIGH_WATERMARK - Number(memory.lagging.has(id)) : -1,
      lastFetchTimestamp: isUp ? nowMs : -1,
      lastCaughtUpTimestamp: isUp ? nowMs - (memory.lagging.has(id) ? LAG_MS : 0) : -1,
    }))
  return {
    leaderId: memory.leaderId,
    leaderEpoch: memory.leaderEpoch,
    highWatermark: HIGH_WATERMARK,
    voters: replicasOf(nodes.filter(({ isController }) => isController)),
    observers: replicasOf(nodes.filter(({ isController, isUp }) => !isController && isUp)),
  }
}

function unfencedOf({ nodes, memory }: Pick<View, 'nodes' | 'memory'>): ReadonlySet<number> {
  const up = nodes.filter(({ id, isBroker, isUp }) => isBroker && isUp && !memory.fenced.has(id))
  return new Set(up.map(({ id }) => id))
}

export function topicsOf(
  view: Pick<View, 'nodes' | 'memory'>,
  isStale = false,
): TopicDescription[] {
  const { topics, outOfSync, displaced } = view.memory
  const up = unfencedOf(view)
  const partitionOf = (replicas: readonly number[], partition: number): PartitionDescription => {
    const inSyncReplicas = replicas.filter((id) => up.has(id) && (isStale || !outOfSync.has(id)))
    return {
      partition,
      leaderId: inSyncReplicas.find((id) => !displaced.has(id)) ?? inSyncReplicas[0] ?? -1,
      leaderEpoch: 0,
      replicas,
      inSyncReplicas,
      offlineReplicas: replicas.filter((id) => !up.has(id)),
    }
  }
  return [...topics].map(([name, { replicas }], at) => ({
    name,
    topicId: testUuid(at + 1),
    isInternal: name.startsWith('__'),
    partitions: replicas.map(partitionOf),
  }))
}
