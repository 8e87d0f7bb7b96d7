import { partitionNameOf } from '@samsa/base'
import {
  applyMoves,
  balancedness,
  type BrokerLoad,
  type GoalResult,
  type Move,
} from '@samsa/reassignment'
import type {
  ClusterModelStats,
  ExecutionProposal,
  GoalStatus,
  OptimizationResult,
  OptimizerResult,
  Statistic,
} from '../api/index.ts'
import type { Plan } from '../core/planner.ts'
import { KIB, MIB } from '../units.ts'
import { clusterLoadOf, clusterLoadText } from './load-view.ts'
import { type Spread, spreadOf, sumOf } from './spread.ts'
import { tableText } from './text.ts'

export function executionProposalOf(move: Move): ExecutionProposal {
  return {
    topicPartition: partitionNameOf(move),
    oldLeader: move.fromLeader,
    oldReplicas: move.from,
    newReplicas: move.replicas,
    reasons: move.reasons,
    ...(move.directories.length > 0 && { logDirMoves: move.directories }),
  }
}

/** The mean, extremes and standard deviation of each kind of load over the online brokers, after the proposal. */
function statsAfter({ model, proposal }: Plan): ClusterModelStats {
  const loads = proposal.after.filter((_, at) => model.brokers[at]!.isOnline)
  const over = (valueOf: (load: BrokerLoad) => number): Spread => spreadOf(loads.map(valueOf))
  const { partitions } = applyMoves(model, proposal.moves)
  const topics = [...Map.groupBy(partitions, ({ topic }) => topic).values()].map((ofTopic) => {
    const counts = new Map<number, number>()
    for (const { replicas } of ofTopic)
      for (const id of replicas) counts.set(id, (counts.get(id) ?? 0) + 1)
    return over(({ id }) => counts.get(id) ?? 0)
  })
  const spreads: Record<keyof Statistic, Spread> = {
    cpu: over((it) => 100 * it.cpuCores),
    networkInbound: over((it) => (it.leaderBytesInPerSecond + it.followerBytesInPerSecond) / KIB),
    networkOutbound: over((it) => it.bytesOutPerSecond / KIB),
    disk: over((it) => it.diskBytes / MIB),
    potentialNwOut: over((it) => it.potentialBytesOutPerSecond / KIB),
    replicas: over((it) => it.replicas),
    leaderReplicas: over((it) => it.leaders),
    topicReplicas: {
      AVG: sumOf(topics, (it) => it.AVG / topics.length),
      STD: sumOf(topics, (it) => it.STD / topics.length),
      MAX: topics.reduce((max, it) => Math.max(max, it.MAX), 0),
      MIN: topics.reduce((min, it) => Math.min(min, it.MIN), topics[0]?.MIN ?? 0),
    },
  }
  const pick = (kind: keyof Spread): Statistic =>
    Object.fromEntries(
      Object.entries(spreads).map(([name, spread]) => [name, spread[kind]]),
    ) as Statistic
  return {
    metadata: {
      brokers: model.brokers.length,
      replicas: sumOf(proposal.after, (it) => it.replicas),
      topics: topics.length,
    },
    statistics: { AVG: pick('AVG'), MAX: pick('MAX'), MIN: pick('MIN'), STD: pick('STD') },
  }
}

function statusOf({ violation, wasViolated }: GoalResult): GoalStatus['status'] {
  if (violation !== undefined) return 'VIOLATED'
  return wasViolated ? 'FIXED' : 'NO-ACTION'
}

function summaryOf(
  { proposal: { cost, goals, moves }, request, shortfall }: Plan,
  monitoredShare: number,
): OptimizerResult {
  // Removing a replica copies no data, but counts as a replica movement, as it does in Cruise Control.
  const removed = sumOf(moves, ({ from, replicas }) => Math.max(from.length - replicas.length, 0))
  return {
    numReplicaMovements: cost.replicaMoves + removed,
    dataToMoveMB: Math.ceil(cost.bytes / MIB),
    numIntraBrokerReplicaMovements: cost.directoryMoves,
    intraBrokerDataToMoveMB: Math.ceil(cost.directoryBytes / MIB),
    numLeaderMovements: cost.leaderMoves,
    recentWindows: 1,
    monitoredPartitionsPercentage: 100 * monitoredShare,
    excludedTopics: [...(request.excludedTopics ?? [])],
    excludedBrokersForReplicaMove: request.excludedForReplicas ?? [],
    excludedBrokersForLeadership: request.excludedForLeadership ?? [],
    onDemandBalancednessScoreBefore: balancedness(
      goals.map((it) => ({ ...it, violation: it.wasViolated ? 'before' : undefined })),
    ),
    onDemandBalancednessScoreAfter: balancedness(goals),
    provisionStatus: 'UNDECIDED',
    provisionRecommendation: shortfall ?? '',
  }
}

/** Builds the response for a proposal, without the list of partition moves, which can be very long. */
export function optimizationResultOf(
  plan: Plan,
  monitoredShare: number,
  isVerbose: boolean,
): OptimizationResult {
  const {
    model,
    proposal,
    request: { operation },
  } = plan
  const options = { operation, showsDisks: operation.kind.endsWith('-disks') }
  const clusterModelStats = statsAfter(plan)
  return {
    version: 1,
    summary: summaryOf(plan, monitoredShare),
    goalSummary: proposal.goals.map((result) => ({
      goal: result.goal,
      status: statusOf(result),
      ...(result.violation !== undefined && { violation: result.violation }),
      optimizationTimeMs: Math.round(plan.durationMs / proposal.goals.length),
      clusterModelStats,
    })),
    ...(isVerbose && { loadBeforeOptimization: clusterLoadOf(model, proposal.before, options) }),
    loadAfterOptimization: clusterLoadOf(model, proposal.after, options),
  }
}

export function optimizationResultText(result: OptimizationResult): string {
  const {
    summary,
    goalSummary,
    proposals = [],
    loadBeforeOptimization: before,
    loadAfterOptimization: after,
  } = result
  const listed = (title: string, items: readonly (string | number)[]): string =>
    items.length === 0 ? '' : `${title}: ${items.join(', ')}\n`
  const moves = proposals.map((it) => [
    it.topicPartition,
    it.oldReplicas.join(','),
    [
      it.newReplicas.join(','),
      ...(it.logDirMoves ?? []).map(({ brokerId, to }) => `${brokerId}:${to}`),
    ].join(' '),
    it.reasons.join(', '),
  ])
  const sections = [
    `The proposal has ${summary.numReplicaMovements} replica moves between brokers (${summary.dataToMoveMB} MB), ` +
      `${summary.numIntraBrokerReplicaMovements} between log directories (${summary.intraBrokerDataToMoveMB} MB) ` +
      `and ${summary.numLeaderMovements} leader changes.\n` +
      `Balancedness: ${summary.onDemandBalancednessScoreBefore.toFixed(1)} before, ${summary.onDemandBalancednessScoreAfter.toFixed(1)} after.\n` +
      listed('Excluded topics', summary.excludedTopics) +
      listed('Brokers that get no replicas', summary.excludedBrokersForReplicaMove) +
      listed('Brokers that get no leaders', summary.excludedBrokersForLeadership),
    summary.provisionRecommendation && `${summary.provisionRecommendation}\n`,
    tableText(
      [['GOAL', 'STATUS'], ...goalSummary.map((it) => [it.goal, it.status, it.violation ?? ''])],
      3,
    ),
    moves.length === 0 ? '' : tableText([['PARTITION', 'FROM', 'TO', 'REASON'], ...moves], 4),
    before === undefined ? '' : `Load before:\n${clusterLoadText(before)}`,
    `Load after:\n${clusterLoadText(after)}`,
  ]
  return sections.filter((section) => section !== '').join('\n')
}
