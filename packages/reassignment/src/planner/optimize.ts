import {
  type ClusterModel,
  type GoalName,
  type ModelPartition,
  type Move,
  type Operation,
  ProposalError,
} from '../model/index.ts'
import { applyMoves } from './apply-moves.ts'
import { createGoals } from './goals/create-goals.ts'
import type { Goal } from './goals/goal.ts'
import { runGoals, type Turn } from './search/run-goals.ts'
import { Placement } from './state/placement.ts'
import type { Scope } from './state/scope.ts'

/** The most times that the optimizer restarts from its own result. It usually converges in two or three rounds. */
const ROUNDS_MAX = 50

/** Receives the planned cluster after each optimizer phase, such as one goal's pass, that changed the assignment. */
export type TurnObserver = (turn: Turn, cluster: ClusterModel) => void

export type Violations = ReadonlyMap<GoalName, string | undefined>

export interface Plan {
  readonly moves: readonly Move[]
  /** The goal violations before the proposed moves; undefined if planning did not compute them as a by-product. */
  readonly violationsBefore?: Violations | undefined
  /** The cluster model and the remaining goal violations after the planned moves. */
  readonly cluster: ClusterModel
  readonly violations: Violations
  readonly leaderless: readonly ModelPartition[]
  readonly stranded: readonly ModelPartition[]
}

export interface Task {
  readonly kind: Operation['kind']
  readonly scope: Scope
  readonly goals: readonly GoalName[]
  readonly observe?: TurnObserver | undefined
}

/** The new replicas of a partition, with the leader first. */
interface Target {
  readonly replicas: readonly number[]
  readonly reasons: Move['reasons']
}

/** The goals that depend on which replica leads. Only with one of them does a proposal restore preferred leaders. */
const leaderGoals: readonly GoalName[] = [
  'MinTopicLeadersPerBrokerGoal',
  'NetworkOutboundCapacityGoal',
  'CpuCapacityGoal',
  'NetworkOutboundUsageDistributionGoal',
  'CpuUsageDistributionGoal',
  'LeaderReplicaDistributionGoal',
  'LeaderBytesInDistributionGoal',
  'TopicLeaderReplicaDistributionGoal',
  'PreferredLeaderElectionGoal',
]

/**
 * Moves replicas and leadership between brokers. The search in a large cluster tries only a sample of the possible
 * changes, so a fresh start may find more. Each round therefore starts afresh from the result so far, as a second
 * request would, and the first round that changes nothing is the last.
 */
export function* optimize(model: ClusterModel, task: Task): Generator<void, Plan> {
  const targets = new Map<number, Target>()
  let moves: Move[] = []
  let cluster = model
  let violationsBefore: Violations | undefined
  for (let round = 0; ; round++) {
    const placement = yield* Placement.build(cluster, task.scope)
    const goals = yield* createGoals(placement, task.goals)
    requireHardGoals(task, goals, (goal) => goal.obstacle())
    if (round === 0 && placement.equalsModel()) violationsBefore = yield* findViolations(goals)
    const changes = round < ROUNDS_MAX ? yield* runRound(placement, goals, task) : undefined
    if (changes === undefined || changes.size === 0) {
      const violations = yield* findViolations(goals)
      requireHardGoals(task, goals, (goal) => violations.get(goal.name))
      const { leaderless, stranded } = placement.required
      return { moves, violationsBefore, cluster, violations, leaderless, stranded }
    }
    for (const [index, { replicas, reasons }] of changes) {
      targets.set(index, {
        replicas,
        reasons: [...(targets.get(index)?.reasons ?? []), ...reasons],
      })
    }
    yield
    moves = toMoves(model, targets, task)
    yield
    cluster = applyMoves(model, moves)
  }
}

/** Returns the goal violations of the current replica assignment, without planning any move. */
export function* judge(
  model: ClusterModel,
  scope: Scope,
  names: readonly GoalName[],
): Generator<void, Violations> {
  return yield* findViolations(yield* createGoals(yield* Placement.build(model, scope), names))
}

function* findViolations(goals: readonly Goal[]): Generator<void, Violations> {
  const violations = new Map<GoalName, string | undefined>()
  for (const goal of goals) {
    violations.set(goal.name, goal.violation())
    yield
  }
  return violations
}

function* runRound(
  placement: Placement,
  goals: readonly Goal[],
  task: Task,
): Generator<void, Map<number, Target>> {
  const reasons = yield* runGoals(placement, goals, (turn) => {
    if (task.observe === undefined) return
    const moves = toMoves(placement.model, findTargets(placement, new Map(), task), task)
    task.observe(turn, applyMoves(placement.model, moves))
  })
  return findTargets(placement, reasons, task)
}

function findTargets(
  placement: Placement,
  goalsByPartition: ReadonlyMap<number, readonly GoalName[]>,
  task: Task,
): Map<number, Target> {
  const { model, brokerOf, firstSlot, leaderSlot, startingLeader, isTouched } = placement
  const electsPreferred = task.goals.some((name) => leaderGoals.includes(name))
  const idOf = (slot: number): number => model.brokers[brokerOf[slot]!]!.id
  const targets = new Map<number, Target>()
  for (let index = 0; index < model.partitions.length; index++) {
    const partition = model.partitions[index]!
    if (partition.leader < 0) continue
    const leader = idOf(leaderSlot[index]!)
    const hasNewLeader = brokerOf[leaderSlot[index]!] !== startingLeader[index]
    const isElection = electsPreferred && leader !== partition.leader
    if (isTouched[index] === 0 && !hasNewLeader && !isElection) continue
    const ids: number[] = []
    for (let slot = firstSlot[index]!; slot < firstSlot[index + 1]!; slot++) ids.push(idOf(slot))
    const isChanged = hasNewLeader || !hasSameMembers(ids, partition.replicas)
    if (!isChanged && !isElection) continue
    const reasons = isChanged
      ? [
          ...(placement.required.replicas.has(index) ? [task.kind] : []),
          ...(goalsByPartition.get(index) ?? []),
        ]
      : (['PreferredLeaderElectionGoal'] as const)
    targets.set(index, { replicas: [leader, ...ids.filter((id) => id !== leader)], reasons })
  }
  return targets
}

function toMoves(model: ClusterModel, targets: ReadonlyMap<number, Target>, task: Task): Move[] {
  const order = [...new Set([task.kind, ...task.goals, 'PreferredLeaderElectionGoal' as const])]
  const moves: Move[] = []
  for (const index of Int32Array.from(targets.keys()).sort()) {
    const { topic, partition, replicas: from, leader, sizeBytes } = model.partitions[index]!
    const target = targets.get(index)!
    const isSame = target.replicas[0] === from[0] && hasSameMembers(target.replicas, from)
    if (isSame && leader === from[0]) continue
    const replicas = isSame ? from : target.replicas
    const reasons = order.filter((reason) => target.reasons.includes(reason))
    moves.push({
      topic,
      partition,
      from,
      fromLeader: leader,
      replicas,
      directories: [],
      sizeBytes,
      reasons,
    })
  }
  return moves
}

function hasSameMembers(one: readonly number[], other: readonly number[]): boolean {
  return one.length === other.length && one.every((id) => other.includes(id))
}

function requireHardGoals(
  { scope }: Task,
  goals: readonly Goal[],
  findProblem: (goal: Goal) => string | undefined,
): void {
  if (scope.isBestEffort) return
  for (const goal of goals.filter(({ isHard }) => isHard)) {
    const problem = findProblem(goal)
    if (problem === undefined) continue
    const mayBeRestricted = scope.joining !== undefined && goal.obstacle() === undefined
    const remedy = mayBeRestricted ? JOINING_REMEDY : remedies[goal.name]
    throw new ProposalError(`${goal.name} cannot be met. ${problem} ${remedy}`, goal.name)
  }
}

const JOINING_REMEDY = 'No moves to the new brokers alone fix that. Run a full rebalance.'

const remedies: Readonly<Partial<Record<GoalName, string>>> = {
  RackAwareGoal: 'Add a broker in another rack, or use RackAwareDistributionGoal instead.',
  RackAwareDistributionGoal: 'Add a broker to the rack that has the fewest.',
  MinTopicLeadersPerBrokerGoal: 'Add partitions, or lower min.topic.leaders.per.broker.',
  ReplicaCapacityGoal: 'Add a broker, or raise max.replicas.per.broker.',
  DiskCapacityGoal: 'Add a broker or disk space, delete data, or raise disk.capacity.threshold.',
  NetworkInboundCapacityGoal: 'Add a broker, or raise network.inbound.capacity.threshold.',
  NetworkOutboundCapacityGoal: 'Add a broker, or raise network.outbound.capacity.threshold.',
  CpuCapacityGoal: 'Add a broker or CPU cores, or raise cpu.capacity.threshold.',
  IntraBrokerDiskCapacityGoal:
    'Add disk space, move replicas to other brokers, or raise disk.capacity.threshold.',
}
