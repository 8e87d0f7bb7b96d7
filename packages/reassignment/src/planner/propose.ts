import type { TopicPartition } from '@samsa/base'
import type {
  ClusterModel,
  GoalName,
  GoalResult,
  Move,
  Operation,
  Proposal,
  ProposalCost,
  ProposalRequest,
  Thresholds,
} from '../model/index.ts'
import { brokerLoads } from './broker-loads.ts'
import { demote } from './demote.ts'
import { judgeDirectories, optimizeDirectories } from './directories.ts'
import { goalsFor, intraBrokerGoals, isHardGoal } from './goal-names.ts'
import {
  judge,
  optimize,
  type Plan,
  type Task,
  type TurnObserver,
  type Violations,
} from './optimize.ts'
import { buildScope, type Scope, withoutOperation } from './state/scope.ts'
import { validateRequest } from './validate-request.ts'

/**
 * Computes the moves for a request. The result depends only on the arguments. The generator yields often, so that the
 * caller can serve others in between or give up.
 *
 * @throws ProposalError if the request is invalid or a hard goal cannot be met.
 */
export function* propose(
  model: ClusterModel,
  request: ProposalRequest,
  observe?: TurnObserver,
): Generator<void, Proposal> {
  const { operation } = request
  // As in Cruise Control, demoting brokers ignores the requested goals and uses `PreferredLeaderElectionGoal`.
  const requested = operation.kind === 'demote-brokers' ? undefined : request.goals
  const goals = [...new Set(requested ?? goalsFor(model, operation))]
  validateRequest(model, operation, goals)
  const scope = buildScope(model, request, goals)
  const plan = yield* planOperation(model, operation, {
    kind: operation.kind,
    scope,
    goals,
    observe,
  })
  const before = plan.violationsBefore ?? (yield* judgeAll(model, withoutOperation(scope), goals))
  const loadsBefore = brokerLoads(model)
  yield
  return {
    moves: plan.moves,
    cost: costOf(plan.moves),
    before: loadsBefore,
    after: brokerLoads(plan.cluster),
    goals: toResults(goals, before, plan.violations),
    leaderless: plan.leaderless.map(toTopicPartition),
    stranded: plan.stranded.map(toTopicPartition),
  }
}

export function proposeNow(
  model: ClusterModel,
  request: ProposalRequest,
  observe?: TurnObserver,
): Proposal {
  return runToEnd(propose(model, request, observe))
}

/** Reports which goals the current replicas and leaders violate. The goals default to those of a rebalance. */
export function checkGoals(
  model: ClusterModel,
  goals: readonly GoalName[] = goalsFor(model, { kind: 'rebalance' }),
  thresholds?: Thresholds,
): GoalResult[] {
  const scope = buildScope(model, { operation: { kind: 'rebalance' }, thresholds }, goals)
  const violations = runToEnd(judgeAll(model, withoutOperation(scope), goals))
  return toResults(goals, violations, violations)
}

function* planOperation(
  model: ClusterModel,
  operation: Operation,
  task: Task,
): Generator<void, Plan> {
  if (operation.kind === 'rebalance-disks') {
    return yield* optimizeDirectories(
      model,
      { ...task, scope: { ...task.scope, freeGoals: 'all' } },
      [],
    )
  }
  if (operation.kind === 'remove-disks') {
    return yield* optimizeDirectories(model, task, operation.directories)
  }
  if (operation.kind !== 'demote-brokers') return yield* optimize(model, task)
  const plan = demote(model, task.scope, operation)
  return {
    ...plan,
    violations: yield* judge(plan.cluster, withoutOperation(task.scope), task.goals),
  }
}

function* judgeAll(
  model: ClusterModel,
  scope: Scope,
  goals: readonly GoalName[],
): Generator<void, Violations> {
  const within = goals.filter((goal) => intraBrokerGoals.includes(goal))
  const between = goals.filter((goal) => !intraBrokerGoals.includes(goal))
  return new Map([
    ...(between.length > 0 ? yield* judge(model, scope, between) : []),
    ...(within.length > 0 ? yield* judgeDirectories(model, scope, within) : []),
  ])
}

function toResults(
  goals: readonly GoalName[],
  before: Violations,
  after: Violations,
): GoalResult[] {
  return goals.map((goal) => ({
    goal,
    isHard: isHardGoal(goal),
    wasViolated: before.get(goal) !== undefined,
    violation: after.get(goal),
  }))
}

function costOf(moves: readonly Move[]): ProposalCost {
  const cost = { replicaMoves: 0, bytes: 0, directoryMoves: 0, directoryBytes: 0, leaderMoves: 0 }
  for (const { from, replicas, directories, sizeBytes } of moves) {
    const added = replicas.filter((id) => !from.includes(id)).length
    cost.replicaMoves += added
    cost.bytes += added * sizeBytes
    cost.directoryMoves += directories.length
    cost.directoryBytes += directories.length * sizeBytes
    if (added === 0 && directories.length === 0 && replicas.length === from.length)
      cost.leaderMoves++
  }
  return cost
}

function toTopicPartition({ topic, partition }: TopicPartition): TopicPartition {
  return { topic, partition }
}

function runToEnd<T>(steps: Generator<void, T>): T {
  for (;;) {
    const step = steps.next()
    if (step.done === true) return step.value
  }
}
