import { partitionNameOf } from '@samsa/base'
import { type ClusterModel, type ModelPartition, ProposalError } from '../../model/index.ts'
import { counted } from '../words.ts'
import type { BrokerRole } from './brokers.ts'
import type { Scope } from './scope.ts'

/** In place of a broker ID: a replica whose broker is still to be chosen. */
export const UNPLACED = -1

export interface RequiredChanges {
  /** The new replica list of each partition that must change, with `UNPLACED` where a broker is yet to be chosen. */
  readonly replicas: ReadonlyMap<number, readonly number[]>
  readonly leaderless: readonly ModelPartition[]
  readonly stranded: readonly ModelPartition[]
}

/** Finds the replicas that the operation removes and adds, whatever the goals are. */
export function findRequiredChanges(
  model: ClusterModel,
  scope: Scope,
  brokers: readonly BrokerRole[],
): RequiredChanges {
  const replicas = new Map<number, readonly number[]>()
  const leaderless: ModelPartition[] = []
  const stranded: ModelPartition[] = []
  const { leaving, replacesOfflineReplicas, replicationFactors } = scope
  if (leaving.size === 0 && !replacesOfflineReplicas && replicationFactors === undefined) {
    return { replicas, leaderless, stranded }
  }
  const roles = new Map(brokers.map((role) => [role.model.id, role]))
  const receivers = brokers.filter((role) => role.canReceive).map((role) => role.model.id)
  const counts = new Map<number, number>()
  for (const partition of model.partitions) {
    for (const id of partition.replicas) counts.set(id, (counts.get(id) ?? 0) + 1)
  }
  for (const [index, partition] of model.partitions.entries()) {
    const factor = replicationFactors?.get(partition.topic) ?? partition.replicas.length
    const isGone = (id: number): boolean =>
      leaving.has(id) || (replacesOfflineReplicas && isOffline(partition, roles.get(id)!))
    if (factor === partition.replicas.length && !partition.replicas.some(isGone)) continue
    if (partition.leader < 0) {
      leaderless.push(partition)
      continue
    }
    const target = partition.replicas.map((id) => (isGone(id) ? UNPLACED : id))
    while (target.length < factor) target.push(UNPLACED)
    while (target.length > factor) {
      const id = chooseReplicaToDrop(partition, target, roles, counts)
      target.splice(target.indexOf(id), 1)
      counts.set(id, counts.get(id)! - 1)
    }
    const needed = target.filter((id) => id === UNPLACED).length
    const free = receivers.filter((id) => !partition.replicas.includes(id)).length
    if (needed <= free) replicas.set(index, target)
    else if (scope.isBestEffort) stranded.push(partition)
    else throw tooFewBrokers(partition, factor, factor - needed + free)
  }
  return { replicas, leaderless, stranded }
}

export function isOffline(partition: ModelPartition, broker: BrokerRole): boolean {
  return !broker.model.isOnline || partition.offlineReplicas.includes(broker.model.id)
}

/** Drops the replica whose loss costs least: offline, out of sync, in a shared rack, or on the fullest broker. */
function chooseReplicaToDrop(
  partition: ModelPartition,
  replicas: readonly number[],
  roles: ReadonlyMap<number, BrokerRole>,
  counts: ReadonlyMap<number, number>,
): number {
  const health = (id: number): number =>
    isOffline(partition, roles.get(id)!) ? 0 : partition.isr.includes(id) ? 2 : 1
  const inRack = (id: number): number =>
    replicas.filter((other) => roles.get(other)!.rack === roles.get(id)!.rack).length
  return replicas
    .filter((id) => id !== partition.leader)
    .toReversed()
    .toSorted(
      (one, other) =>
        health(one) - health(other) ||
        inRack(other) - inRack(one) ||
        counts.get(other)! - counts.get(one)!,
    )[0]!
}

function tooFewBrokers(partition: ModelPartition, factor: number, usable: number): ProposalError {
  return new ProposalError(
    `Partition ${partitionNameOf(partition)} needs ${counted(factor, 'replica')}, but only ` +
      `${counted(usable, 'broker')} can hold one. Add a broker, or use a lower replication factor.`,
  )
}
