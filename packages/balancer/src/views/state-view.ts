import {
  defaultGoals,
  type Execution,
  type MoveCounts,
  type MoveType,
  type Progress,
} from '@samsa/reassignment'
import type {
  AnalyzerState,
  AnomalyDetectorState,
  AnomalyType,
  ExecutionTask,
  ExecutorState,
  MonitorState,
} from '../api/index.ts'
import type { AnomalyTrack } from '../core/anomaly-detector.ts'
import type { BalancerCore } from '../core/balancer-core.ts'
import { MIB } from '../units.ts'
import { executionProposalOf } from './proposal-view.ts'

export const anomalyTypes: readonly AnomalyType[] = [
  'BROKER_FAILURE',
  'DISK_FAILURE',
  'GOAL_VIOLATION',
  'METRIC_ANOMALY',
  'TOPIC_ANOMALY',
  'MAINTENANCE_EVENT',
]

export function monitorStateOf({ sampler }: BalancerCore): MonitorState {
  const { samples, partitions, monitoredShare } = sampler.state
  const valid = Math.round(partitions * monitoredShare)
  const running = samples === 0 ? 'LOADING' : 'RUNNING'
  return {
    state: sampler.isPaused ? 'PAUSED' : running,
    trained: false,
    trainingPct: 0,
    numMonitoredWindows: Math.min(samples, 1),
    numValidPartitions: valid,
    numTotalPartitions: partitions,
    monitoringCoveragePct: samples === 0 ? 0 : 100 * monitoredShare,
    numFlawedPartitions: partitions - valid,
    ...(sampler.pauseReason !== undefined && { reasonOfLatestPauseOrResume: sampler.pauseReason }),
    ...(sampler.problem !== undefined && { error: sampler.problem }),
  }
}

export function analyzerStateOf(
  { config: { goals }, sampler }: BalancerCore,
  isVerbose: boolean,
): AnalyzerState {
  const isProposalReady = sampler.state.samples > 0
  const readyGoals = goals.defaults ?? defaultGoals.filter((goal) => goals.allowed.includes(goal))
  const status = isProposalReady ? 'ready' : 'notReady'
  // Cruise Control reports how much load data each goal needs. In Samsa, one load sample is enough for every goal.
  const modelCompleteRequirement = {
    requiredNumSnapshots: 1,
    minMonitoredPartitionsPercentage: 0,
    includeAllTopics: true,
  }
  return {
    isProposalReady,
    readyGoals: isProposalReady ? readyGoals : [],
    ...(isVerbose && {
      goalReadiness: readyGoals.map((name) => ({ name, status, modelCompleteRequirement })),
    }),
  }
}

export function executorStateOf(
  { executor, history, state }: BalancerCore,
  isVerbose: boolean,
): ExecutorState {
  const { ongoing, run } = executor
  const error =
    state.problem ?? (state.wasRead ? undefined : "The balancer's topic is not read yet.")
  const common = {
    recentlyRemovedBrokers: history.recentBrokers('removed'),
    recentlyDemotedBrokers: history.recentBrokers('demoted'),
    ...(error !== undefined && { error }),
  }
  if (ongoing === undefined) return { state: 'NO_TASK_IN_PROGRESS', ...common }
  const trigger = {
    [ongoing.isSelfHealing ? 'triggeredSelfHealingTaskId' : 'triggeredUserTaskId']: ongoing.id,
    triggeredTaskReason: ongoing.reason,
    ...common,
  }
  if (run?.execution !== undefined) {
    return {
      state: phaseOf(run.execution.progress),
      ...trigger,
      ...movementsOf(run.execution, isVerbose),
    }
  }
  if (history.unfinished === undefined)
    return { state: 'GENERATING_PROPOSALS_FOR_EXECUTION', ...trigger }
  return {
    state: 'STARTING_EXECUTION',
    ...trigger,
    waitingFor:
      'Another balancer runs this execution. This one resumes it if the other has stopped.',
  }
}

function phaseOf({ phase, counts }: Progress): ExecutorState['state'] {
  if (phase === 'stopping') return 'STOPPING_EXECUTION'
  const types = ['replica', 'directory', 'leader'] as const
  const type =
    types.find((it) => counts[it].pending + counts[it].moving > 0) ??
    types.findLast((it) => counts[it].total > 0)
  if (type === 'leader') return 'LEADER_MOVEMENT_TASK_IN_PROGRESS'
  return `${type === 'directory' ? 'INTRA' : 'INTER'}_BROKER_REPLICA_MOVEMENT_TASK_IN_PROGRESS`
}

function movementsOf(
  { options: { concurrency }, progress }: Execution,
  isVerbose: boolean,
): Partial<ExecutorState> {
  const {
    counts: { replica, directory, leader },
    directoryBytes,
    remainingMs,
    waitingFor,
  } = progress
  const dropped = (counts: MoveCounts): number => counts.skipped + counts.cancelled + counts.failed
  const tasksOf = (type: MoveType): ExecutionTask[] =>
    progress.inFlight
      .filter((it) => it.type === type)
      .map(({ move }, executionId) => ({
        executionId,
        type: type === 'replica' ? 'INTER_BROKER_REPLICA_ACTION' : 'INTRA_BROKER_REPLICA_ACTION',
        state: 'IN_PROGRESS',
        proposal: executionProposalOf(move),
        brokerId: move.directories[0]?.brokerId ?? -1,
      }))
  return {
    numTotalPartitionMovements: replica.total,
    numPendingPartitionMovements: replica.pending,
    numInProgressPartitionMovements: replica.moving,
    numFinishedPartitionMovements: replica.done,
    numCancelledPartitionMovements: dropped(replica),
    finishedDataMovement: Math.floor((progress.copiedBytes - directoryBytes.copied) / MIB),
    totalDataToMove: Math.ceil((progress.totalBytes - directoryBytes.total) / MIB),
    maximumConcurrentPartitionMovementsPerBroker: concurrency.replicaMovesPerBroker,
    ...(directory.total > 0 && {
      numTotalIntraBrokerPartitionMovements: directory.total,
      numPendingIntraBrokerPartitionMovements: directory.pending,
      numInProgressIntraBrokerPartitionMovements: directory.moving,
      numFinishedIntraBrokerPartitionMovements: directory.done,
      numCancelledIntraBrokerPartitionMovements: dropped(directory),
      finishedIntraBrokerDataMovement: Math.floor(directoryBytes.copied / MIB),
      totalIntraBrokerDataToMove: Math.ceil(directoryBytes.total / MIB),
      maximumConcurrentIntraBrokerPartitionMovementsPerBroker: concurrency.directoryMovesPerBroker,
    }),
    numTotalLeadershipMovements: leader.total,
    numPendingLeadershipMovements: leader.pending + leader.moving,
    numFinishedLeadershipMovements: leader.done,
    numCancelledLeadershipMovements: dropped(leader),
    clusterLeaderMovementConcurrency: concurrency.leaderMovesPerCluster,
    maximumBrokerLeaderMovementConcurrency: concurrency.leaderMovesPerBroker,
    ...(remainingMs !== undefined && { estimatedTimeToCompletionMs: Math.round(remainingMs) }),
    ...(waitingFor !== undefined && { waitingFor }),
    ...(isVerbose && {
      inProgressPartitionMovement: tasksOf('replica'),
      inProgressIntraBrokerPartitionMovement: tasksOf('directory'),
    }),
  }
}

export function anomalyDetectorStateOf({
  clock,
  detector,
  executor: { ongoing },
}: BalancerCore): AnomalyDetectorState {
  const { fixes } = detector
  const healed: ReadonlySet<AnomalyType> = detector.healed
  const tracks: Partial<Record<AnomalyType, AnomalyTrack>> = detector.tracks
  const byType = (valueOf: (type: AnomalyType) => number) =>
    Object.fromEntries(anomalyTypes.map((type) => [type, valueOf(type)])) as Record<
      AnomalyType,
      number
    >
  const present = Object.values(tracks).flatMap(({ key, recent }) =>
    key === undefined ? [] : recent.slice(-1),
  )
  const fixed = ongoing?.isSelfHealing
    ? present.find(({ status }) => status === 'FIX_STARTED')
    : undefined
  return {
    selfHealingEnabled: anomalyTypes.filter((type) => healed.has(type)),
    selfHealingDisabled: anomalyTypes.filter((type) => !healed.has(type)),
    selfHealingEnabledRatio: byType((type) => Number(healed.has(type))),
    recentBrokerFailures: [...detector.tracks.BROKER_FAILURE.recent],
    recentDiskFailures: [...detector.tracks.DISK_FAILURE.recent],
    recentGoalViolations: [...detector.tracks.GOAL_VIOLATION.recent],
    recentMetricAnomalies: [],
    recentTopicAnomalies: [],
    recentMaintenanceEvents: [],
    metrics: {
      meanTimeBetweenAnomaliesMs: byType((type) => {
        const { recent = [] } = tracks[type] ?? {}
        return recent.length < 2
          ? 0
          : (recent.at(-1)!.detectionMs - recent[0]!.detectionMs) / (recent.length - 1)
      }),
      meanTimeToStartFixMs: fixes.delayMs / (fixes.started || 1),
      numSelfHealingStarted: fixes.started,
      numSelfHealingFailedToStart: fixes.failed,
      ongoingAnomalyDurationMs: Math.max(
        0,
        ...present.map(({ detectionMs }) => clock.wallMs() - detectionMs),
      ),
    },
    ...(fixed !== undefined && { ongoingSelfHealingAnomaly: fixed.anomalyId }),
    balancednessScore: detector.balancedness,
  }
}
