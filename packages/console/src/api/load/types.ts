import type { Empty, Int64Text, Read } from '../frame/types.ts'

export interface LoadContract {
  'load.list': Read<Empty, ClusterLoad>
}

/** Counts only the topics that the user may describe. A figure is null if it is denied or was not reported in time. */
export interface BrokerLoad {
  readonly id: number
  readonly rack: string | null
  readonly isOnline: boolean
  readonly replicas: number
  readonly leaders: number
  readonly sizeBytes: number | null
  /** The used share of the broker's fullest disk, from 0 to 1. */
  readonly diskUsage: number | null
  /** The sum of the end offsets of the partitions that the broker leads, whose growth is the write rate. */
  readonly endOffsetSum: Int64Text | null
  /** Changes with the set of those partitions. Sums with different values cannot be compared. */
  readonly leadershipHash: string
}

export interface ClusterLoad {
  readonly brokers: readonly BrokerLoad[]
  /** When the offsets were read, in ms since 1970. */
  readonly sampledAtMs: number
}
