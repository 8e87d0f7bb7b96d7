import type { ClusterModel, ModelPartition, Move, Operation } from '../model/index.ts'
import { applyMoves } from './apply-moves.ts'
import type { Plan } from './optimize.ts'
import type { Scope } from './state/scope.ts'

/**
 * Demotes brokers by putting their replicas last in each replica list. A partition that loses its leader gets the
 * in-sync replica whose broker leads the fewest partitions, and stays as it is if it has no such replica.
 */
export function demote(
  model: ClusterModel,
  scope: Scope,
  operation: Extract<Operation, { kind: 'demote-brokers' }>,
): Omit<Plan, 'violations'> {
  const leaders = new Map(model.brokers.map(({ id }) => [id, 0]))
  const count = (id: number, change: number): void =>
    void leaders.set(id, leaders.get(id)! + change)
  for (const { leader } of model.partitions) if (leader >= 0) count(leader, 1)
  const moves: Move[] = []
  const leaderless: ModelPartition[] = []
  for (const one of model.partitions) {
    const { topic, partition, replicas: from, leader, sizeBytes } = one
    const demoted = from.filter(
      (id, index) =>
        operation.brokerIds.includes(id) ||
        operation.directories?.some(
          ({ brokerId, path }) => brokerId === id && path === one.directories[index],
        ),
    )
    if (demoted.length === 0) continue
    if (leader < 0) {
      leaderless.push(one)
      continue
    }
    const kept = from.filter((id) => !demoted.includes(id))
    const electable = kept.filter(
      (id) => id === leader || (one.isr.includes(id) && !scope.excludedForLeadership.has(id)),
    )
    const first =
      [from[0]!, leader].find((id) => electable.includes(id)) ??
      electable.toSorted((a, b) => leaders.get(a)! - leaders.get(b)!)[0]
    if (first === undefined) continue
    const replicas = [first, ...kept.filter((id) => id !== first), ...demoted]
    if (!demoted.includes(leader) && from.slice(0, kept.length).every((id) => kept.includes(id)))
      continue
    count(leader, -1)
    count(first, 1)
    const reasons = [operation.kind]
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
  return { moves, cluster: applyMoves(model, moves), leaderless, stranded: [] }
}
