import type { ExecutionProposal } from './proposals.ts'

export interface ExecutionTask {
  readonly executionId: number
  readonly type: 'INTER_BROKER_REPLICA_ACTION' | 'INTRA_BROKER_REPLICA_ACTION' | 'LEADER_ACTION'
  readonly state: 'PENDING' | 'IN_PROGRESS' | 'ABORTING' | 'ABORTED' | 'DEAD' | 'COMPLETED'
  readonly proposal: ExecutionProposal
  readonly brokerId: number
}

/** The executor's part of the `state` response. Move counts and data sizes (MiB) appear only during an execution. */
export interface ExecutorState {
  readonly state:
    | 'NO_TASK_IN_PROGRESS'
    | 'GENERATING_PROPOSALS_FOR_EXECUTION'
    | 'STARTING_EXECUTION'
    | 'INTER_BROKER_REPLICA_MOVEMENT_TASK_IN_PROGRESS'
    | 'INTRA_BROKER_REPLICA_MOVEMENT_TASK_IN_PROGRESS'
    | 'LEADER_MOVEMENT_TASK_IN_PROGRESS'
    | 'STOPPING_EXECUTION'
  readonly recentlyRemovedBrokers: readonly number[]
  readonly recentlyDemotedBrokers: readonly number[]
  readonly triggeredUserTaskId?: string
  readonly triggeredSelfHealingTaskId?: string
  /** Why the execution was started, with a suffix such as `(Client: 10.0.0.1, Date: 2026-01-31T12:00:00Z)`. */
  readonly triggeredTaskReason?: string
  readonly numTotalPartitionMovements?: number
  readonly numPendingPartitionMovements?: number
  readonly numInProgressPartitionMovements?: number
  readonly numFinishedPartitionMovements?: number
  readonly numCancelledPartitionMovements?: number
  readonly finishedDataMovement?: number
  readonly totalDataToMove?: number
  readonly maximumConcurrentPartitionMovementsPerBroker?: number
  readonly numTotalIntraBrokerPartitionMovements?: number
  readonly numPendingIntraBrokerPartitionMovements?: number
  readonly numInProgressIntraBrokerPartitionMovements?: number
  readonly numFinishedIntraBrokerPartitionMovements?: number
  readonly numCancelledIntraBrokerPartitionMovements?: number
  readonly finishedIntraBrokerDataMovement?: number
  readonly totalIntraBrokerDataToMove?: number
  readonly maximumConcurrentIntraBrokerPartitionMovementsPerBroker?: number
  readonly numTotalLeadershipMovements?: number
  readonly numPendingLeadershipMovements?: number
  readonly numFinishedLeadershipMovements?: number
  readonly numCancelledLeadershipMovements?: number
  readonly clusterLeaderMovementConcurrency?: number
  readonly maximumBrokerLeaderMovementConcurrency?: number
  /** The partition moves in flight are listed only if the request has `verbose=true`. */
  readonly inProgressPartitionMovement?: readonly ExecutionTask[]
  readonly inProgressIntraBrokerPartitionMovement?: readonly ExecutionTask[]
  /** Unlike Cruise Control, Samsa also reports an execution's remaining time and what it is waiting for. */
  readonly estimatedTimeToCompletionMs?: number
  readonly waitingFor?: string
  /** Why this balancer cannot execute proposals at present: its state topic is unavailable or not read yet. */
  readonly error?: string
}

export interface MonitorState {
  readonly state: 'LOADING' | 'RUNNING' | 'PAUSED'
  readonly trained: boolean
  readonly trainingPct: number
  readonly numMonitoredWindows: number
  readonly numValidPartitions: number
  readonly numTotalPartitions: number
  readonly monitoringCoveragePct: number
  readonly numFlawedPartitions: number
  readonly reasonOfLatestPauseOrResume?: string
  readonly error?: string
}

export interface AnalyzerState {
  readonly isProposalReady: boolean
  readonly readyGoals: readonly string[]
  /** The readiness of each goal is listed only if the request has `verbose=true`. */
  readonly goalReadiness?: readonly GoalReadiness[]
}

export interface GoalReadiness {
  readonly name: string
  readonly status: 'ready' | 'notReady'
  readonly modelCompleteRequirement: {
    readonly requiredNumSnapshots: number
    readonly minMonitoredPartitionsPercentage: number
    readonly includeAllTopics: boolean
  }
}

export type AnomalyType =
  | 'GOAL_VIOLATION'
  | 'BROKER_FAILURE'
  | 'DISK_FAILURE'
  | 'METRIC_ANOMALY'
  | 'TOPIC_ANOMALY'
  | 'MAINTENANCE_EVENT'

export interface AnomalyDetails {
  readonly anomalyId: string
  readonly detectionMs: number
  readonly statusUpdateMs: number
  readonly status:
    | 'DETECTED'
    | 'IGNORED'
    | 'CHECK_WITH_DELAY'
    | 'FIX_STARTED'
    | 'FIX_FAILED_TO_START'
  /** Describes the anomaly, and why self-healing has or has not started to fix it. */
  readonly description: string
  readonly fixableViolatedGoals?: readonly string[]
  readonly unfixableViolatedGoals?: readonly string[]
  readonly failedBrokersByTimeMs?: Readonly<Record<string, number>>
  readonly failedDisksByTimeMs?: Readonly<Record<string, Readonly<Record<string, number>>>>
}

export interface AnomalyDetectorState {
  readonly selfHealingEnabled: readonly AnomalyType[]
  readonly selfHealingDisabled: readonly AnomalyType[]
  readonly selfHealingEnabledRatio: Readonly<Record<AnomalyType, number>>
  readonly recentGoalViolations: readonly AnomalyDetails[]
  readonly recentBrokerFailures: readonly AnomalyDetails[]
  readonly recentDiskFailures: readonly AnomalyDetails[]
  readonly recentMetricAnomalies: readonly AnomalyDetails[]
  readonly recentTopicAnomalies: readonly AnomalyDetails[]
  readonly recentMaintenanceEvents: readonly AnomalyDetails[]
  readonly metrics: {
    readonly meanTimeBetweenAnomaliesMs: Readonly<Record<AnomalyType, number>>
    readonly meanTimeToStartFixMs: number
    readonly numSelfHealingStarted: number
    readonly numSelfHealingFailedToStart: number
    readonly ongoingAnomalyDurationMs: number
  }
  readonly ongoingSelfHealingAnomaly?: string
  readonly balancednessScore: number
}

/** The response of the `state` endpoint. The request's `substates` parameter selects its sections. */
export interface BalancerState {
  readonly version: number
  readonly MonitorState?: MonitorState
  readonly ExecutorState?: ExecutorState
  readonly AnalyzerState?: AnalyzerState
  readonly AnomalyDetectorState?: AnomalyDetectorState
}
