import type { TopicPartition } from '@samsa/base'

/** A cluster's replica assignments and load at one time. It is plain data, so that it can be sent to a thread. */
export interface ClusterModel {
  /** The brokers, sorted by ID. Includes every broker that a partition lists, even if it is not registered. */
  readonly brokers: readonly ModelBroker[]
  /** The cluster's partitions, sorted by topic name and partition number. */
  readonly partitions: readonly ModelPartition[]
}

export interface ModelBroker {
  readonly id: number
  readonly host: string
  /** A broker without a rack counts as alone in its rack. */
  readonly rack: string | undefined
  /** False if the broker is fenced or not registered. */
  readonly isOnline: boolean
  /** The broker's log directories. Empty if it did not describe them, in which case its disk capacity is unknown. */
  readonly directories: readonly ModelDirectory[]
  /** A broker's CPU and network capacities are `Infinity` if they are unknown. */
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

/** A partition's replicas and load. During a reassignment, the partition is shown with its target replicas. */
export interface ModelPartition extends TopicPartition {
  /** The broker IDs of the partition's replicas, with the preferred leader first. */
  readonly replicas: readonly number[]
  /** The log directory of each replica, if known. */
  readonly directories: readonly (string | undefined)[]
  /** The leader's broker ID, or -1. A leaderless partition cannot move, because there is no replica to copy from. */
  readonly leader: number
  readonly isr: readonly number[]
  /** The replicas in a failed log directory or on an offline broker. */
  readonly offlineReplicas: readonly number[]
  readonly minIsr: number
  /** The size of one replica of the partition, not the sum over all replicas. */
  readonly sizeBytes: number
  readonly recordsInPerSecond: number
  /** The byte rate that producers send to the partition's leader, which is also the rate that each follower fetches. */
  readonly bytesInPerSecond: number
  /** The byte rate that consumers fetch from the partition. Replication to followers is not included. */
  readonly bytesOutPerSecond: number
  /** The estimated CPU use of the partition's leader and of each follower, in cores. */
  readonly leaderCpu: number
  readonly followerCpu: number
}
