import type { ClusterModel, GoalName, ProposalRequest, Thresholds } from '../../model/index.ts'
import { defaultThresholds } from '../thresholds.ts'

/** What a request allows and requires, in the form that the optimizer reads. Brokers are given by ID. */
export interface Scope {
  readonly thresholds: Thresholds
  readonly leaving: ReadonlySet<number>
  /** The brokers that are being added, if the request adds brokers. Only they get new replicas. */
  readonly joining: ReadonlySet<number> | undefined
  readonly replicationFactors: ReadonlyMap<string, number> | undefined
  readonly replacesOfflineReplicas: boolean
  readonly excludedTopics: ReadonlySet<string>
  readonly excludedForReplicas: ReadonlySet<number>
  readonly excludedForLeadership: ReadonlySet<number>
  /**
   * The brokers with a failed log directory, if the operation replaces offline replicas. Goals move no replicas to
   * them: assigning an offline replica to its own broker again would change nothing, and leave it in the failed
   * directory.
   */
  readonly damaged: ReadonlySet<number>
  /** Which goals may move more partitions than the requested operation, such as a broker removal, has to move. */
  readonly freeGoals: 'all' | 'hard' | 'none'
  /**
   * Whether planning assumes that partitions are led by their preferred leaders instead of their current ones, because
   * the controller's automatic leader rebalancing would soon elect them anyway.
   */
  readonly assumesPreferredLeaders: boolean
  readonly isBestEffort: boolean
  /** Names a broker in messages, or a log directory when the planner treats a broker's directories as brokers. */
  readonly nameOf: (brokerId: number) => string
}

export function buildScope(
  model: ClusterModel,
  request: ProposalRequest,
  goals: readonly GoalName[],
): Scope {
  const { operation } = request
  const { kind } = operation
  const isOpenEnded = kind === 'rebalance' || kind === 'add-brokers'
  const freeGoals = isOpenEnded ? 'all' : request.movesOnlyRequired === true ? 'none' : 'hard'
  const dropsOffline = kind === 'fix-offline-replicas' || kind === 'change-replication-factor'
  return {
    thresholds: request.thresholds ?? defaultThresholds,
    leaving: new Set(kind === 'remove-brokers' ? operation.brokerIds : []),
    joining: kind === 'add-brokers' ? new Set(operation.brokerIds) : undefined,
    replicationFactors: kind === 'change-replication-factor' ? operation.topics : undefined,
    replacesOfflineReplicas: kind === 'fix-offline-replicas',
    excludedTopics: request.excludedTopics ?? new Set(),
    excludedForReplicas: new Set(request.excludedForReplicas),
    excludedForLeadership: new Set(request.excludedForLeadership),
    damaged: new Set(dropsOffline ? findDamagedBrokers(model) : []),
    freeGoals,
    assumesPreferredLeaders:
      isOpenEnded || (freeGoals === 'hard' && goals.includes('PreferredLeaderElectionGoal')),
    isBestEffort: request.isBestEffort === true,
    nameOf: (id) => `broker ${id}`,
  }
}

/** Copies the planner's options without the operation (such as a broker removal), to check the cluster as it is. */
export function withoutOperation(scope: Scope): Scope {
  return {
    ...scope,
    leaving: new Set(),
    replicationFactors: undefined,
    replacesOfflineReplicas: false,
    assumesPreferredLeaders: false,
  }
}

function findDamagedBrokers({ brokers, partitions }: ClusterModel): number[] {
  return [
    ...brokers
      .filter((one) => one.directories.some(({ isOnline }) => !isOnline))
      .map(({ id }) => id),
    ...partitions.flatMap(({ offlineReplicas }) => offlineReplicas),
  ]
}
