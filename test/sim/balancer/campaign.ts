import assert from 'node:assert/strict'
import {
  applyMoves,
  type ClusterModel,
  type GoalName,
  isHardGoal,
  type Proposal,
  ProposalError,
  proposeNow,
  type TurnObserver,
} from '@samsa/reassignment'
import { checkMoves, goalsOf } from './check-moves.ts'
import { placeGreedily } from './greedy-placement.ts'
import { type Case, randomCase } from './random-case.ts'
import { Rules, sum } from './rules.ts'

/** The planner rounds loads and limits, and the rules do not. */
const TOLERANCE = 1e-5

export type Outcome =
  | { readonly kind: 'proposed'; readonly moves: number }
  | { readonly kind: 'refused'; readonly cause: string; readonly isAvoidable: boolean }

/** Plans one random case, and throws an `AssertionError` if the proposal breaks a promise. */
export function runSeed(seed: number): Outcome {
  const one = randomCase(seed)
  const { model, request } = one
  const goals = goalsOf(one)
  const watch = watchTurns(one, goals)
  const roundStarts: ClusterModel[] = []
  let lastSeen: ClusterModel | undefined
  let proposal: Proposal
  try {
    proposal = proposeNow(model, request, (turn, cluster) => {
      watch(turn, cluster)
      if (turn === 'start') roundStarts.push(cluster)
      lastSeen = cluster
    })
  } catch (error) {
    if (!(error instanceof ProposalError)) throw error
    assert(!request.isBestEffort || error.goal === undefined, 'a best effort is refused')
    const cause = error.goal ?? `${request.operation.kind}: too few brokers or log directories`
    return { kind: 'refused', cause, isAvoidable: hasPlainSolution(one, goals) }
  }
  const after = applyMoves(model, proposal.moves)
  if (lastSeen !== undefined)
    assert.deepEqual(layoutOf(lastSeen), layoutOf(after), 'the turns do not end in the proposal')
  checkMoves(one, proposal, after)
  checkLeaders(model, roundStarts, after)
  checkResults(one, proposal, after)
  if (seed % 5 === 0) assert.deepEqual(proposeNow(model, request), proposal, 'not deterministic')
  assert.deepEqual(proposeNow(after, request).moves, [], 'a second run proposes moves')
  return { kind: 'proposed', moves: proposal.moves.length }
}

/** A round that starts without a lagging replica, as a second request would, takes its broker for a new one. */
function checkLeaders(
  model: ClusterModel,
  roundStarts: readonly ClusterModel[],
  after: ClusterModel,
): void {
  for (const [index, { leader }] of after.partitions.entries()) {
    const lacksIt = ({ partitions }: ClusterModel): boolean =>
      !partitions[index]!.replicas.includes(leader)
    const isInSync = model.partitions[index]!.isr.includes(leader)
    assert(
      isInSync || lacksIt(model) || roundStarts.slice(1).some(lacksIt),
      'an out-of-sync replica leads',
    )
  }
}

function layoutOf({ partitions }: ClusterModel): string[] {
  return partitions.map(({ leader, replicas }) => `${leader} of ${replicas.join()}`)
}

function watchTurns({ request }: Case, goals: readonly GoalName[]): TurnObserver {
  let rules: Rules
  let previous: ClusterModel
  return (turn, cluster) => {
    if (turn === 'start') rules = new Rules(cluster, request)
    else {
      for (const goal of turn === 'undo' ? goals : goals.slice(0, goals.indexOf(turn))) {
        const rule = rules.of(goal)
        const [before, after] = [rule(previous), rule(cluster)]
        const isWorse = isHardGoal(goal)
          ? after.some((penalty, index) => penalty > before[index]! + TOLERANCE)
          : sum(after) > sum(before) * (1 + TOLERANCE) + TOLERANCE
        assert(!isWorse, `${turn} makes ${goal} worse: from ${sum(before)} to ${sum(after)}`)
      }
    }
    previous = cluster
  }
}

function checkResults({ request }: Case, proposal: Proposal, after: ClusterModel): void {
  const [met, violated] = [new Rules(after, request), new Rules(after, request, TOLERANCE)]
  for (const { goal, isHard, violation } of proposal.goals) {
    assert(violation === undefined || !isHard || request.isBestEffort, `${goal} is broken`)
    if (goal === 'IntraBrokerDiskCapacityGoal' && violation === undefined) {
      checkDirectoryCapacities(after, request)
    }
    if (goal.startsWith('Intra') || goal === 'PreferredLeaderElectionGoal') continue
    const penalty = sum((violation === undefined ? met : violated).of(goal)(after))
    if (violation === undefined)
      assert(penalty <= TOLERANCE, `${goal} is violated, but reported as met`)
    else assert(penalty > 0, `${goal} is met, but reported as violated: ${violation}`)
  }
}

function checkDirectoryCapacities(after: ClusterModel, request: Case['request']): void {
  const { operation, thresholds } = request
  for (const { id, directories } of after.brokers) {
    const isConcerned =
      operation.kind !== 'remove-disks' || operation.directories.some((it) => it.brokerId === id)
    for (const { path, capacityBytes } of directories.filter((it) => it.isOnline && isConcerned)) {
      const held = after.partitions.filter((it) => it.directories[it.replicas.indexOf(id)] === path)
      const bytes = sum(held.map(({ sizeBytes }) => sizeBytes))
      assert(
        bytes <= capacityBytes * thresholds!.capacity.disk,
        `${path} of broker ${id} is too full`,
      )
    }
  }
}

function hasPlainSolution(one: Case, goals: readonly GoalName[]): boolean {
  const rules = new Rules(one.model, one.request)
  const placed = placeGreedily(one, rules)
  // A soft goal that comes first may rightly keep a hard goal from being met.
  const hard = goals.filter(isHardGoal)
  if (placed === undefined || !hard.every((goal, index) => goals[index] === goal)) return false
  return hard.every((goal) => sum(rules.of(goal)(placed)) === 0)
}
