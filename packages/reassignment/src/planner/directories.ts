/**
 * Plans moves between the log directories of each broker. It reuses the optimizer for moves between brokers, by giving
 * it a cluster whose brokers are one broker's directories, and whose partitions have one replica.
 */
import {
  type BrokerDirectory,
  type ClusterModel,
  type GoalName,
  type ModelBroker,
  type ModelPartition,
  type Move,
  ProposalError,
} from '../model/index.ts'
import { applyMoves } from './apply-moves.ts'
import { judge, optimize, type Plan, type Task, type Violations } from './optimize.ts'
import type { Scope } from './state/scope.ts'

interface BrokerView {
  readonly broker: ModelBroker
  /** A model in which each log directory of one broker acts as a broker, with the directory's index as its ID. */
  readonly cluster: ClusterModel
  readonly scope: Scope
}

export function* optimizeDirectories(
  model: ClusterModel,
  task: Task,
  removed: readonly BrokerDirectory[],
): Generator<void, Plan> {
  const moves = new Map<string, Move>()
  const violations = new Map<GoalName, string | undefined>()
  const originals = new Map(model.partitions.map((one) => [keyOf(one), one]))
  for (const { broker, cluster, scope } of viewBrokers(model, task.scope, removed)) {
    if (removed.length > 0 && scope.leaving.size === 0) continue
    requireDestination(broker, cluster, scope)
    const plan = yield* optimize(cluster, { kind: task.kind, goals: task.goals, scope })
    mergeViolations(violations, plan.violations)
    for (const move of plan.moves) {
      const { topic, partition, replicas, leader, sizeBytes } = originals.get(keyOf(move))!
      const earlier = moves.get(keyOf(move))
      const from = broker.directories[move.from[0]!]!.path
      const to = broker.directories[move.replicas[0]!]!.path
      const reasons = [...(earlier?.reasons ?? []), ...move.reasons]
      moves.set(keyOf(move), {
        topic,
        partition,
        from: replicas,
        fromLeader: leader,
        replicas,
        directories: [...(earlier?.directories ?? []), { brokerId: broker.id, from, to }],
        sizeBytes,
        reasons: [task.kind, ...task.goals].filter((reason) => reasons.includes(reason)),
      })
    }
  }
  const sorted = [...originals.keys()].flatMap((key) => moves.get(key) ?? [])
  return {
    moves: sorted,
    cluster: applyMoves(model, sorted),
    violations,
    leaderless: [],
    stranded: [],
  }
}

export function* judgeDirectories(
  model: ClusterModel,
  scope: Scope,
  goals: readonly GoalName[],
): Generator<void, Violations> {
  const violations = new Map<GoalName, string | undefined>()
  for (const view of viewBrokers(model, scope, [])) {
    mergeViolations(violations, yield* judge(view.cluster, view.scope, goals))
  }
  return violations
}

function keyOf({ topic, partition }: Pick<Move, 'topic' | 'partition'>): string {
  return `${partition} ${topic}`
}

function mergeViolations(all: Map<GoalName, string | undefined>, more: Violations): void {
  for (const [goal, violation] of more) all.set(goal, all.get(goal) ?? violation)
}

function requireDestination(broker: ModelBroker, cluster: ClusterModel, scope: Scope): void {
  const held = cluster.partitions.find(({ leader }) => scope.leaving.has(leader))
  const canReceive = broker.directories.some(
    ({ isOnline, isCordoned }, index) => isOnline && !isCordoned && !scope.leaving.has(index),
  )
  if (held === undefined || canReceive) return
  throw new ProposalError(
    `Broker ${broker.id} has no other log directory that can take the replicas of ` +
      `${broker.directories[held.leader]!.path}. Add or uncordon one, or move the replicas to other brokers.`,
  )
}

function* viewBrokers(
  model: ClusterModel,
  scope: Scope,
  removed: readonly BrokerDirectory[],
): Generator<BrokerView> {
  const hosted = new Map(model.brokers.map(({ id }): [number, ModelPartition[]] => [id, []]))
  for (const one of model.partitions) for (const id of one.replicas) hosted.get(id)?.push(one)
  for (const broker of model.brokers) {
    const { id, directories } = broker
    if (!broker.isOnline || directories.length === 0) continue
    const indexOf = (path: string | undefined): number =>
      directories.findIndex((directory) => directory.path === path)
    const brokers = directories.map((directory, index) => ({
      ...broker,
      id: index,
      rack: undefined,
      isOnline: directory.isOnline,
      directories: [directory],
    }))
    const partitions = hosted.get(id)!.flatMap((partition): ModelPartition[] => {
      const leader = indexOf(partition.directories[partition.replicas.indexOf(id)])
      if (directories[leader]?.isOnline !== true || partition.offlineReplicas.includes(id))
        return []
      const replicas = [leader]
      const paths = [directories[leader].path]
      return [
        { ...partition, replicas, directories: paths, leader, isr: replicas, offlineReplicas: [] },
      ]
    })
    yield {
      broker,
      cluster: { brokers, partitions },
      scope: {
        ...scope,
        leaving: new Set(
          removed.filter((one) => one.brokerId === id).map(({ path }) => indexOf(path)),
        ),
        excludedForReplicas: new Set(),
        excludedForLeadership: new Set(),
        nameOf: (index) => `log directory ${directories[index]!.path} of broker ${id}`,
      },
    }
  }
}
