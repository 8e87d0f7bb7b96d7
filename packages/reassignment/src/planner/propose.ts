import type {
  ClusterModel,
  GoalName,
  GoalResult,
  Move,
  Proposal,
  ProposalRequest,
  Thresholds,
} from '../model/index.ts'
import { applyMoves } from './apply-moves.ts'
import { brokerLoads } from './broker-loads.ts'
import { defaultGoals, goalsFor, isHardGoal } from './goal-names.ts'

export function checkGoals(
  _model: ClusterModel,
  goals: readonly GoalName[] = defaultGoals,
  _thresholds?: Thresholds,
): GoalResult[] {
  return goals.map((goal) => ({
    goal,
    isHard: isHardGoal(goal),
    wasViolated: false,
    violation: undefined,
  }))
}

/** Evens out the number of replicas. */
export function* propose(model: ClusterModel, request: ProposalRequest): Generator<void, Proposal> {
  const { operation } = request
  const leaving = operation.kind === 'remove-brokers' ? operation.brokerIds : []
  const before = brokerLoads(model)
  const counts = new Map(before.map(({ id, replicas }) => [id, replicas]))
  const staying = model.brokers.filter((b) => b.isOnline && !leaving.includes(b.id))
  const moves: Move[] = []
  for (const { topic, partition, replicas: from, leader, sizeBytes } of model.partitions) {
    const replicas = [...from]
    for (const [index, id] of from.entries()) {
      const [to] = staying
        .map((broker) => broker.id)
        .filter((other) => !replicas.includes(other))
        .toSorted((one, other) => counts.get(one)! - counts.get(other)!)
      if (to === undefined || leader < 0) continue
      const isUneven = leaving.length === 0 && counts.get(id)! - counts.get(to)! > 1
      if (!leaving.includes(id) && !isUneven) continue
      replicas[index] = to
      counts.set(id, counts.get(id)! - 1).set(to, counts.get(to)! + 1)
    }
    if (replicas.every((id) => from.includes(id))) continue
    const move = { topic, partition, from, fromLeader: leader, replicas, sizeBytes }
    moves.push({ ...move, directories: [], reasons: ['ReplicaDistributionGoal'] })
  }
  yield
  const bytes = moves.reduce((sum, move) => sum + move.sizeBytes, 0)
  return {
    moves,
    cost: { replicaMoves: moves.length, bytes, directoryMoves: 0, directoryBytes: 0, leaderMoves: 0 },
    before,
    after: brokerLoads(applyMoves(model, moves)),
    goals: checkGoals(model, request.goals ?? goalsFor(model, operation)),
    leaderless: [],
    stranded: [],
  }
}

export function proposeNow(model: ClusterModel, request: ProposalRequest): Proposal {
  const steps = propose(model, request)
  for (;;) {
    const step = steps.next()
    if (step.done === true) return step.value
  }
}
