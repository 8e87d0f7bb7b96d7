import { type Observation, partitionOf } from './observation.ts'
import type { MovementStrategy } from './options.ts'
import type { Task } from './task.ts'

type Health = Pick<Observation, 'topics' | 'minIsr'>

/** Each strategy's sort key. A move with a lower key starts earlier. */
const sortKeys: Readonly<Record<MovementStrategy, (task: Task, health: Health) => number>> = {
  BaseReplicaMovementStrategy: () => 0,
  PrioritizeSmallReplicaMovementStrategy: ({ move }) => move.sizeBytes,
  PrioritizeLargeReplicaMovementStrategy: ({ move }) => -move.sizeBytes,
  PostponeUrpReplicaMovementStrategy: ({ move }, health) => {
    const partition = partitionOf(health, move)
    return partition && partition.inSyncReplicas.length < partition.replicas.length ? 1 : 0
  },
  PrioritizeMinIsrWithOfflineReplicasStrategy: (task, health) =>
    Math.sign(Math.min(countSpareReplicas(task, health), 1)),
  PrioritizeOneAboveMinIsrWithOfflineReplicasStrategy: (task, health) =>
    countSpareReplicas(task, health) === 1 ? 0 : 1,
}

/** Returns a partition's ISR size minus its `min.insync.replicas`, or `Infinity` if none of its replicas is offline. */
function countSpareReplicas({ move }: Task, health: Health): number {
  const partition = partitionOf(health, move)
  if (partition === undefined || partition.offlineReplicas.length === 0) return Infinity
  return partition.inSyncReplicas.length - (health.minIsr.get(move.topic) ?? 1)
}

export function usesMinIsr(strategies: readonly MovementStrategy[]): boolean {
  return strategies.some((strategy) => strategy.includes('MinIsr'))
}

export function sortTasks(
  tasks: readonly Task[],
  strategies: readonly MovementStrategy[],
  health: Health,
): readonly Task[] {
  return strategies.reduceRight(
    (sorted, strategy) =>
      sorted
        .map((task) => ({ task, key: sortKeys[strategy](task, health) }))
        .sort((one, other) => one.key - other.key)
        .map(({ task }) => task),
    tasks,
  )
}
