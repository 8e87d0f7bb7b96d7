/** What a simulated cluster is and remembers. */
import type { TopicPartition, Uuid } from '@samsa/base'

export interface SimulatedNode {
  readonly id: number
  readonly podName: string
  readonly host: string
  readonly isBroker: boolean
  readonly isController: boolean
  readonly isUp: boolean
  readonly logDirs: readonly string[]
  /** Of its metadata log: another one with each new volume. */
  readonly directoryId: Uuid
}

export interface SimulatedTopic {
  /** For each partition its brokers. */
  readonly replicas: readonly (readonly number[])[]
  readonly inSyncMin: number | undefined
}

export interface SimulatedMove extends TopicPartition {
  readonly from: readonly number[]
  readonly to: readonly number[]
  readonly endMs: number
}

/** A replica in a log directory. */
export interface StoredReplica extends TopicPartition {
  readonly brokerId: number
  path: string
  copy?: { readonly path: string; readonly endMs: number } | undefined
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
  /** Paths of log directories that have failed. */
  readonly failedDirectories: Set<string> = new Set()
  /** Brokers that do not describe their log directories. */
  readonly silent: Set<number> = new Set()
  /** Nodes that are behind in the metadata log: to them all replicas are in sync. */
  readonly lagging: Set<number> = new Set()
  /** Brokers that lead nothing which another can lead, until there is an election. */
  readonly displaced: Set<number> = new Set()
  /** The dynamic defaults of all brokers. */
  readonly configs: Map<string, string> = new Map()
  readonly refusedKeys: Set<string> = new Set()
  /** By the partitions' names. `topics` has the replicas from before. */
  readonly moves: Map<string, SimulatedMove> = new Map()
  /** Log directories hold these alone, whatever `topics` says. */
  readonly stored: StoredReplica[] = []
  /** No move and no copy ends. */
  isCopyingStalled = false
  /** `cordoned.log.dirs`, by the brokers' ids. */
  readonly cordons: Map<number, string> = new Map()
  /** Their directories by their ids; undefined while `kraft.version` is 0. */
  voters: Map<number, Uuid> | undefined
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

/** The ids of all voters, and the nodes that can cast those votes. */
export function electorateOf({ nodes, memory: { voters } }: Pick<View, 'nodes' | 'memory'>): {
  readonly ids: readonly number[]
  readonly up: readonly SimulatedNode[]
} {
  const controllers = nodes.filter(({ isController }) => isController)
  const voting = controllers.filter(
    ({ id, directoryId }) => voters === undefined || voters.get(id) === directoryId,
  )
  const ids = voters === undefined ? controllers.map(({ id }) => id) : [...voters.keys()]
  return { ids, up: voting.filter(({ isUp }) => isUp) }
}
