/** The JSON of loads and proposals. Sizes are in MiB and rates in KiB per second, as in Cruise Control. */

export interface HostStats {
  readonly Host: string
  readonly Rack: string
  readonly DiskMB: number
  /** 0 if the capacity is unknown. */
  readonly DiskPct: number
  readonly CpuPct: number
  readonly LeaderNwInRate: number
  readonly FollowerNwInRate: number
  readonly NwOutRate: number
  readonly PnwOutRate: number
  readonly Replicas: number
  readonly Leaders: number
  /** Capacities are -1 if unknown. */
  readonly DiskCapacityMB: number
  readonly NetworkInCapacity: number
  readonly NetworkOutCapacity: number
  readonly NumCore: number
}

export interface DiskStats {
  readonly DiskMB: number | 'DEAD'
  readonly DiskPct: number | 'DEAD'
  readonly NumLeaderReplicas: number
  readonly NumReplicas: number
}

export interface BrokerStats extends HostStats {
  readonly Broker: number
  readonly BrokerState: 'ALIVE' | 'DEAD' | 'NEW' | 'DEMOTED' | 'BAD_DISKS'
  readonly DiskState?: Readonly<Record<string, DiskStats>>
}

/** The response of `load`, and the load before and after a proposal. */
export interface ClusterLoad {
  readonly version?: number
  readonly hosts: readonly HostStats[]
  readonly brokers: readonly BrokerStats[]
}

export interface ExecutionProposal {
  /** `TOPIC-PARTITION`, as Cruise Control's OpenAPI files say. */
  readonly topicPartition: string
  readonly oldLeader: number
  readonly oldReplicas: readonly number[]
  readonly newReplicas: readonly number[]
  /** Samsa's addition: the goals or the operation behind the move. */
  readonly reasons: readonly string[]
  /** Samsa's addition: the moves between the log directories of a broker. */
  readonly logDirMoves?: readonly {
    readonly brokerId: number
    readonly from: string
    readonly to: string
  }[]
}

/** Strimzi copies this to the `optimizationResult` of a KafkaRebalance. */
export interface OptimizerResult {
  readonly numReplicaMovements: number
  readonly dataToMoveMB: number
  readonly numIntraBrokerReplicaMovements: number
  readonly intraBrokerDataToMoveMB: number
  readonly numLeaderMovements: number
  readonly recentWindows: number
  readonly monitoredPartitionsPercentage: number
  readonly excludedTopics: readonly string[]
  readonly excludedBrokersForReplicaMove: readonly number[]
  readonly excludedBrokersForLeadership: readonly number[]
  readonly onDemandBalancednessScoreBefore: number
  readonly onDemandBalancednessScoreAfter: number
  readonly provisionStatus: 'UNDER_PROVISIONED' | 'RIGHT_SIZED' | 'OVER_PROVISIONED' | 'UNDECIDED'
  readonly provisionRecommendation: string
}

export type Statistic = Readonly<
  Record<
    | 'cpu'
    | 'networkInbound'
    | 'networkOutbound'
    | 'disk'
    | 'potentialNwOut'
    | 'replicas'
    | 'leaderReplicas'
    | 'topicReplicas',
    number
  >
>

export interface ClusterModelStats {
  readonly metadata: {
    readonly brokers: number
    readonly replicas: number
    readonly topics: number
  }
  readonly statistics: Readonly<Record<'AVG' | 'MAX' | 'MIN' | 'STD', Statistic>>
}

export interface GoalStatus {
  readonly goal: string
  readonly status: 'VIOLATED' | 'FIXED' | 'NO-ACTION'
  /** The cluster after the whole proposal. */
  readonly clusterModelStats: ClusterModelStats
  readonly optimizationTimeMs: number
  /** Samsa's addition: what is still wrong. */
  readonly violation?: string
}

/** The response of `proposals`, `rebalance` and the other endpoints that move replicas. */
export interface OptimizationResult {
  readonly version: number
  readonly summary: OptimizerResult
  readonly goalSummary: readonly GoalStatus[]
  /** Only with `verbose=true`. */
  readonly proposals?: readonly ExecutionProposal[]
  /** Only with `verbose=true`. */
  readonly loadBeforeOptimization?: ClusterLoad
  readonly loadAfterOptimization: ClusterLoad
}
