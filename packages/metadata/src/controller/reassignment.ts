import type { NodeId } from '@samsa/base'
import type { PartitionImage } from '../image/image.ts'

/** A partition's replicas during a reassignment (KIP-455). */
export interface ReplicaAssignment {
  /** The reassignment's target replicas in order, followed by the replicas being removed. */
  readonly replicas: readonly NodeId[]
  readonly adding: readonly NodeId[]
  readonly removing: readonly NodeId[]
}

export interface AssignmentAndIsr extends ReplicaAssignment {
  readonly isr: readonly NodeId[]
}

const NO_REPLICAS: readonly NodeId[] = []

export function assignmentOf(partition: PartitionImage): ReplicaAssignment {
  const { replicas, addingReplicas, removingReplicas } = partition
  return { replicas, adding: addingReplicas, removing: removingReplicas }
}

export function isReassigning({ addingReplicas, removingReplicas }: PartitionImage): boolean {
  return addingReplicas.length > 0 || removingReplicas.length > 0
}

/**
 * Computes which replicas a reassignment adds and removes. If the target has no new replica, those already being
 * added stay marked as adding, because tools resubmit the same plan just to change the throttle.
 */
export function startReassignment(
  { replicas: current, addingReplicas }: PartitionImage,
  target: readonly NodeId[],
): ReplicaAssignment {
  const removing = without(current, target).sort((a, b) => a - b)
  const further = without(target, current).sort((a, b) => a - b)
  const adding = further.length > 0 ? further : without(addingReplicas, removing)
  return { replicas: [...target, ...removing], adding, removing }
}

/**
 * Completes a reassignment once all replicas being added are in the ISR; otherwise returns the input unchanged. If
 * the replication factor decreases, all remaining replicas must be in sync too, so that the ISR does not shrink
 * needlessly.
 */
export function maybeCompleteReassignment(current: AssignmentAndIsr): AssignmentAndIsr {
  const { adding, removing } = current
  if (adding.length === 0 && removing.length === 0) return current
  const isr = without(current.isr, removing)
  const replicas = without(current.replicas, removing)
  const isComplete =
    isr.length > 0 &&
    hasAll(isr, adding) &&
    (adding.length >= removing.length || hasAll(isr, replicas))
  return isComplete ? { replicas, isr, adding: NO_REPLICAS, removing: NO_REPLICAS } : current
}

/**
 * Cancels a reassignment by dropping the replicas that it was adding. If that leaves the ISR empty, an out-of-sync
 * replica must lead, and the result is marked as unclean.
 */
export function revertReassignment(
  partition: PartitionImage,
): AssignmentAndIsr & { readonly isUnclean: boolean } {
  const replicas = without(partition.replicas, partition.addingReplicas)
  const isr = without(partition.isr, partition.addingReplicas)
  const isUnclean = isr.length === 0
  return {
    replicas,
    isr: isUnclean ? replicas.slice(0, 1) : isr,
    adding: NO_REPLICAS,
    removing: NO_REPLICAS,
    isUnclean,
  }
}

function without(ids: readonly NodeId[], others: readonly NodeId[]): NodeId[] {
  return ids.filter((id) => !others.includes(id))
}

function hasAll(ids: readonly NodeId[], wanted: readonly NodeId[]): boolean {
  return wanted.every((id) => ids.includes(id))
}
