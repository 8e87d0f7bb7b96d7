import type { TopicPartition } from '@samsa/base'

/** A cluster's replica assignments and load at one time. It is plain data, so that it can be sent to a thread. */
export interface ClusterModel {
  /** Sorted by ID. Includes every broker that a partition lists, even if it is not registered. */
  readonly brokers: readonly ModelBroker[]
  /** Sorted by topic and partition. */
  readonly partitions: readonly ModelPartition[]
}

export interface ModelBroker {
  readonly id: number
  readonly host: string
  /** A broker without a rack counts as alone in its rack. */
  readonly rack: string | undefined
  /** False if the broker is fenced or not registered. */
  readonly isOnline: boolean
  /** Empty if the broker did not describe them. Its disk capacity is then unknown. */
  readonly directories: readonly ModelDirectory[]
  /** Capacities are `Infinity` if unknown. */
  readonly cpuCores: number
  readonly bytesInPerSecondMax: number
  readonly bytesOutPerSecondMax: number
}

export interface ModelDirectory {
  readonly path: string
  readonly capacityBytes: number
  readonly isOnline: boolean
  /** A cordoned directory keeps its replicas and gets no new ones. */
  readonly isCordoned: boolean
}

/** A partition that is being reassigned has its target replicas. */
export interface ModelPartition extends TopicPartition {
  /** Broker IDs, with the preferred leader first. */
  readonly replicas: readonly number[]
  /** The log directory of each replica, if known. */
  readonly directories: readonly (string | undefined)[]
  /** -1 if the partition has no leader. Such a partition cannot move, because there is no replica to copy from. */
  readonly leader: number
  readonly isr: readonly number[]
  /** The replicas in a failed log directory or on an offline broker. */
  readonly offlineReplicas: readonly number[]
  readonly minIsr: number
  /** The size of one replica. */
  readonly sizeBytes: number
  readonly recordsInPerSecond: number
  /** What producers send to the leader, and what each follower fetches. */
  readonly bytesInPerSecond: number
  /** What consumers fetch. The leader also sends `bytesInPerSecond` to each follower. */
  readonly bytesOutPerSecond: number
  /** Estimated CPU use in cores. */
  readonly leaderCpu: number
  readonly followerCpu: number
}
