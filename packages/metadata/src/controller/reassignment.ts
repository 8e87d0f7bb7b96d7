import type { NodeId } from '@samsa/base'
import type { PartitionImage } from '../image/image.ts'

/** Who holds a partition while it moves (KIP-455). */
export interface ReplicaAssignment {
  /** The new replicas in their order, then those that will go. */
  readonly replicas: readonly NodeId[]
  readonly adding: readonly NodeId[]
  readonly removing: readonly NodeId[]
}

/** An assignment with its in-sync replicas. */
export interface AssignmentAndIsr extends ReplicaAssignment {
  readonly isr: readonly NodeId[]
}

const NOBODY: readonly NodeId[] = []

export function assignmentOf(partition: PartitionImage): ReplicaAssignment {
  const { replicas, addingReplicas, removingReplicas } = partition
  return { replicas, adding: addingReplicas, removing: removingReplicas }
}

export function isReassigning({ addingReplicas, removingReplicas }: PartitionImage): boolean {
  return addingReplicas.length > 0 || removingReplicas.length > 0
}

/**
 * The move of a partition to the `target` replicas. One that names no further replica goes on adding those of the
 * move under way: tools send their plan again to change its throttle.
 */
export function reassignment(
  { replicas: current, addingReplicas }: PartitionImage,
  target: readonly NodeId[],
): ReplicaAssignment {
  const removing = without(current, target).sort((a, b) => a - b)
  const further = without(target, current).sort((a, b) => a - b)
  const adding = further.length > 0 ? further : without(addingReplicas, removing)
  return { replicas: [...target, ...removing], adding, removing }
}

/**
 * Ends a move whose new replicas are all in sync; else, and where there is no move, it stays as it is.
 * With fewer replicas after it than before, all that stay have to be in sync: the ISR would shrink
 * for nothing.
 */
export function completed(moving: AssignmentAndIsr): AssignmentAndIsr {
  const { adding, removing } = moving
  if (adding.length === 0 && removing.length === 0) return moving
  const isr = without(moving.isr, removing)
  const replicas = without(moving.replicas, removing)
  const isComplete =
    isr.length > 0 &&
    hasAll(isr, adding) &&
    (adding.length >= removing.length || hasAll(isr, replicas))
  return isComplete ? { replicas, isr, adding: NOBODY, removing: NOBODY } : moving
}

/**
 * Takes a move back: without the replicas that it added. `isUnclean` where only those were in sync, so
 * that another one has to lead.
 */
export function reverted(
  partition: PartitionImage,
): AssignmentAndIsr & { readonly isUnclean: boolean } {
  const replicas = without(partition.replicas, partition.addingReplicas)
  const isr = without(partition.isr, partition.addingReplicas)
  const isUnclean = isr.length === 0
  return {
    replicas,
    isr: isUnclean ? replicas.slice(0, 1) : isr,
    adding: NOBODY,
    removing: NOBODY,
    isUnclean,
  }
}

function without(ids: readonly NodeId[], others: readonly NodeId[]): NodeId[] {
  return ids.filter((id) => !others.includes(id))
}

function hasAll(ids: readonly NodeId[], wanted: readonly NodeId[]): boolean {
  return wanted.every((id) => ids.includes(id))
}
