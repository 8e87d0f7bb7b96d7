import type { TopicPartition } from '@samsa/base'

/** Cruise Control's goals by their simple class names, and `TopicLeaderReplicaDistributionGoal` for even leaders per topic. */
export type GoalName =
  | 'RackAwareGoal'
  | 'RackAwareDistributionGoal'
  | 'MinTopicLeadersPerBrokerGoal'
  | 'ReplicaCapacityGoal'
  | 'DiskCapacityGoal'
  | 'NetworkInboundCapacityGoal'
  | 'NetworkOutboundCapacityGoal'
  | 'CpuCapacityGoal'
  | 'ReplicaDistributionGoal'
  | 'PotentialNwOutGoal'
  | 'DiskUsageDistributionGoal'
  | 'NetworkInboundUsageDistributionGoal'
  | 'NetworkOutboundUsageDistributionGoal'
  | 'CpuUsageDistributionGoal'
  | 'TopicReplicaDistributionGoal'
  | 'LeaderReplicaDistributionGoal'
  | 'LeaderBytesInDistributionGoal'
  | 'TopicLeaderReplicaDistributionGoal'
  | 'PreferredLeaderElectionGoal'
  | 'IntraBrokerDiskCapacityGoal'
  | 'IntraBrokerDiskUsageDistributionGoal'

export interface BrokerDirectory {
  readonly brokerId: number
  readonly path: string
}

/** What a user asks for. The goals decide where replicas go. */
export type Operation =
  | { readonly kind: 'rebalance' }
  /** Moves replicas only to these brokers. */
  | { readonly kind: 'add-brokers'; readonly brokerIds: readonly number[] }
  /** Moves all replicas off these brokers, which may be offline, and others only if a hard goal needs it. */
  | { readonly kind: 'remove-brokers'; readonly brokerIds: readonly number[] }
  /** Moves leadership off these brokers and directories, and puts their replicas last. Copies no data. */
  | {
      readonly kind: 'demote-brokers'
      readonly brokerIds: readonly number[]
      readonly directories?: readonly BrokerDirectory[]
    }
  /** Replaces the replicas on offline brokers and in failed log directories. */
  | { readonly kind: 'fix-offline-replicas' }
  /** Moves replicas between the log directories of each broker. */
  | { readonly kind: 'rebalance-disks' }
  | { readonly kind: 'remove-disks'; readonly directories: readonly BrokerDirectory[] }
  | { readonly kind: 'change-replication-factor'; readonly topics: ReadonlyMap<string, number> }

/** A quantity that goals limit or even out. */
export type Resource = 'disk' | 'bytesIn' | 'bytesOut' | 'cpu'

/** The goals' parameters. They mean the same as Cruise Control's config keys, which the comments name. */
export interface Thresholds {
  /** `*.capacity.threshold`: the usable share of a capacity, such as 0.8. */
  readonly capacity: Readonly<Record<Resource, number>>
  /** `*.balance.threshold`: 1.1 allows 10 % around the mean. */
  readonly balance: Readonly<
    Record<Resource | 'replicas' | 'leaders' | 'topicReplicas' | 'topicLeaders', number>
  >
  /** `*.low.utilization.threshold`: if every broker uses less than this share of its capacity, none is balanced. */
  readonly lowUtilization: Readonly<Record<Resource, number>>
  /** Differences between brokers below these amounts are not worth a move. Cruise Control has no such limit. */
  readonly negligible: Readonly<Record<Resource, number>>
  /** `max.replicas.per.broker` */
  readonly replicasPerBrokerMax: number
  /** `topic.replica.count.balance.min.gap` and `.max.gap` */
  readonly topicReplicaGapMin: number
  readonly topicReplicaGapMax: number
  /** `topics.with.min.leaders.per.broker` and `min.topic.leaders.per.broker` */
  readonly topicsWithMinLeaders: ReadonlySet<string>
  readonly topicLeadersPerBrokerMin: number
}

export interface ProposalRequest {
  readonly operation: Operation
  /** In order of priority. Defaults to the goals that suit the operation. */
  readonly goals?: readonly GoalName[] | undefined
  readonly thresholds?: Thresholds | undefined
  /** Topics whose replicas move only if the operation requires it. */
  readonly excludedTopics?: ReadonlySet<string> | undefined
  /** Brokers that get no new replicas. */
  readonly excludedForReplicas?: readonly number[] | undefined
  /** Brokers that get no new leadership. */
  readonly excludedForLeadership?: readonly number[] | undefined
  /**
   * Reports a hard goal that cannot be met in `Proposal.goals` instead of throwing, and a partition that has no
   * broker to go to in `Proposal.stranded`. A hard goal then gets worse only if the operation requires it.
   */
  readonly isBestEffort?: boolean | undefined
  /** Moves only the replicas that the operation requires to move, even if a hard goal needs more. */
  readonly movesOnlyRequired?: boolean | undefined
}

/** The change of one partition: its replicas, their order, its leader, its log directories, or several of these. */
export interface Move extends TopicPartition {
  readonly from: readonly number[]
  readonly fromLeader: number
  /** The target replicas. The first becomes the leader. */
  readonly replicas: readonly number[]
  /** Moves between the log directories of a broker. */
  readonly directories: readonly DirectoryMove[]
  /** The size of one replica. */
  readonly sizeBytes: number
  /** The goals that caused the move, in order of priority, or the operation if it required the move. */
  readonly reasons: readonly (GoalName | Operation['kind'])[]
}

export interface DirectoryMove {
  readonly brokerId: number
  readonly from: string
  readonly to: string
}

/** The totals of a broker's replicas. */
export interface BrokerLoad {
  readonly id: number
  readonly replicas: number
  readonly leaders: number
  readonly diskBytes: number
  readonly leaderBytesInPerSecond: number
  readonly followerBytesInPerSecond: number
  /** To consumers and followers. */
  readonly bytesOutPerSecond: number
  /** What the broker would send if it led all its partitions. */
  readonly potentialBytesOutPerSecond: number
  readonly cpuCores: number
  readonly directories: readonly DirectoryLoad[]
}

export interface DirectoryLoad {
  readonly path: string
  readonly replicas: number
  readonly leaders: number
  readonly diskBytes: number
}

export interface GoalResult {
  readonly goal: GoalName
  readonly isHard: boolean
  readonly wasViolated: boolean
  /** What is still wrong after the proposal, as a sentence. Absent if the goal is met. */
  readonly violation: string | undefined
}

export interface ProposalCost {
  /** New replicas, which copy their data from another broker. */
  readonly replicaMoves: number
  readonly bytes: number
  readonly directoryMoves: number
  readonly directoryBytes: number
  /** Partitions that change only their leader. */
  readonly leaderMoves: number
}

export interface Proposal {
  /** Sorted by topic and partition. */
  readonly moves: readonly Move[]
  readonly cost: ProposalCost
  /** In the order of the model's brokers. */
  readonly before: readonly BrokerLoad[]
  readonly after: readonly BrokerLoad[]
  readonly goals: readonly GoalResult[]
  /** Partitions that the operation must move but that have no leader. */
  readonly leaderless: readonly TopicPartition[]
  /** Partitions that the operation must move but for which too few brokers remain. Only with `isBestEffort`. */
  readonly stranded: readonly TopicPartition[]
}

/** The operation is invalid for this cluster, or a hard goal cannot be met. The message says why and what to do. */
export class ProposalError extends Error {
  override readonly name = 'ProposalError'
  /** The hard goal that cannot be met, if that is the cause. */
  readonly goal: GoalName | undefined

  constructor(message: string, goal?: GoalName) {
    super(message)
    this.goal = goal
  }
}
