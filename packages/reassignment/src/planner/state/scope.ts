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
   * Brokers with a failed log directory, in an operation that takes offline replicas away. Goals move nothing to
   * them, because a replica that returned would stay in the failed directory.
   */
  readonly damaged: ReadonlySet<number>
  /** The goals that may change partitions which the operation does not require to change. */
  readonly freeGoals: 'all' | 'hard' | 'none'
  /** Whether goals start from the preferred leaders, to which the controller would soon return leadership. */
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

/** Removes the requested operation, such as a broker removal, so that goals are checked on the cluster as it is. */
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
