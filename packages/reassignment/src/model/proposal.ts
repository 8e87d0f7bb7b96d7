import type { TopicPartition } from '@samsa/base'

/** Cruise Control's goals by simple class name, plus `TopicLeaderReplicaDistributionGoal` for even topic leaders. */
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

/** The change that a user requests, such as a rebalance or a broker's removal. The goals decide where replicas go. */
export type Operation =
  | { readonly kind: 'rebalance' }
  /** Adding brokers moves replicas only to the added brokers, never between the existing ones. */
  | { readonly kind: 'add-brokers'; readonly brokerIds: readonly number[] }
  /** Moves all replicas off the given brokers, even offline ones. Other replicas move only for a hard goal. */
  | { readonly kind: 'remove-brokers'; readonly brokerIds: readonly number[] }
  /** Moves leadership off the given brokers and log directories, and lists their replicas last. Copies no data. */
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

/** A broker resource whose use the balancing goals limit or even out. */
export type Resource = 'disk' | 'bytesIn' | 'bytesOut' | 'cpu'

/** The thresholds of the balancing goals. Most correspond to a Cruise Control config key and have the same meaning. */
export interface Thresholds {
  /** `*.capacity.threshold`: the fraction of a broker's disk, network or CPU capacity that may be used, such as 0.8. */
  readonly capacity: Readonly<Record<Resource, number>>
  /** `*.balance.threshold`: how far a broker's load may be from the mean. For example, 1.1 allows 10 %. */
  readonly balance: Readonly<
    Record<Resource | 'replicas' | 'leaders' | 'topicReplicas' | 'topicLeaders', number>
  >
  /**
   * `*.low.utilization.threshold`: while every broker uses less than this fraction of its capacity for a resource, the
   * planner does not try to even out the use of that resource.
   */
  readonly lowUtilization: Readonly<Record<Resource, number>>
  /** For each resource, the imbalance that is too small to be worth a move. Cruise Control has no such limit. */
  readonly negligible: Readonly<Record<Resource, number>>
  /** `max.replicas.per.broker`: the most replicas that `ReplicaCapacityGoal` allows on one broker. */
  readonly replicasPerBrokerMax: number
  /**
   * `topic.replica.count.balance.min.gap` and `.max.gap`. A broker's number of replicas of a topic may differ from the
   * mean by a percentage. That allowed difference, counted in replicas, is clamped between these two values.
   */
  readonly topicReplicaGapMin: number
  readonly topicReplicaGapMax: number
  /** `topics.with.min.leaders.per.broker`: topics that need `min.topic.leaders.per.broker` leaders on each broker. */
  readonly topicsWithMinLeaders: ReadonlySet<string>
  readonly topicLeadersPerBrokerMin: number
}

export interface ProposalRequest {
  readonly operation: Operation
  /** The goals to optimize, in order of priority. Defaults to the goals that suit the operation. */
  readonly goals?: readonly GoalName[] | undefined
  readonly thresholds?: Thresholds | undefined
  /** Topics whose replicas move only if the operation requires it. */
  readonly excludedTopics?: ReadonlySet<string> | undefined
  /** Brokers that get no new replicas. */
  readonly excludedForReplicas?: readonly number[] | undefined
  /** Brokers that get no new leadership. */
  readonly excludedForLeadership?: readonly number[] | undefined
  /**
   * Whether to return a partial proposal instead of throwing. Hard goals that cannot be met are then reported in
   * `Proposal.goals`, and partitions for which too few brokers remain in `Proposal.stranded`. Only moves that the
   * operation requires, such as those off a removed broker, may make a hard goal's violation worse.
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
  /** The size of one replica of the partition, which is how much each new replica has to copy. */
  readonly sizeBytes: number
  /** The goals that caused the move, in order of priority, or the operation if it required the move. */
  readonly reasons: readonly (GoalName | Operation['kind'])[]
}

export interface DirectoryMove {
  readonly brokerId: number
  readonly from: string
  readonly to: string
}

/** A broker's load, summed over the replicas that it hosts. */
export interface BrokerLoad {
  readonly id: number
  readonly replicas: number
  readonly leaders: number
  readonly diskBytes: number
  readonly leaderBytesInPerSecond: number
  readonly followerBytesInPerSecond: number
  /** The byte rate that the broker sends to consumers and followers together. */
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
  /** A sentence that says how the goal is still violated after the proposal. Undefined if the goal is met. */
  readonly violation: string | undefined
}

export interface ProposalCost {
  /** The number of new replicas, each of which copies its data from another broker. */
  readonly replicaMoves: number
  readonly bytes: number
  readonly directoryMoves: number
  readonly directoryBytes: number
  /** The number of partitions that change only their leader or replica order, and so copy no data. */
  readonly leaderMoves: number
}

export interface Proposal {
  /** The proposed partition moves, sorted by topic name and partition number. */
  readonly moves: readonly Move[]
  readonly cost: ProposalCost
  /** Each broker's load before and after the proposed moves, in the order of the cluster model's brokers. */
  readonly before: readonly BrokerLoad[]
  readonly after: readonly BrokerLoad[]
  readonly goals: readonly GoalResult[]
  /** Partitions that the operation must move but that have no leader. */
  readonly leaderless: readonly TopicPartition[]
  /** Partitions that must move but for which too few brokers remain. Empty unless the request sets `isBestEffort`. */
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
