/** Chooses replicas for `samsa partition reassign`. */
import { formatCount, partitionNameOf } from '@samsa/base'
import type { Admin, BrokerDescription, PartitionAssignment } from '@samsa/client'
import {
  applyMoves,
  type ClusterModel,
  defaultThresholds,
  type Operation,
  rackGoalFor,
  readModel,
} from '@samsa/reassignment'
import { CommandError } from '../frame/command-error.ts'
import { proposeOrThrow } from './propose.ts'

type PlacedBroker = Pick<BrokerDescription, 'nodeId' | 'rack'>

/** Gives partitions another replication factor, on the brokers that suit the whole cluster's goals. */
export async function resizeReplicas(
  admin: Admin,
  current: readonly PartitionAssignment[],
  factor: number,
): Promise<readonly PartitionAssignment[]> {
  const model = await readModel(admin)
  const online = model.brokers.filter(({ isOnline }) => isOnline).length
  if (factor > online) {
    throw new CommandError(
      `--replication-factor ${factor} needs ${formatCount(factor, 'online broker')}, but the cluster has ${online}.`,
    )
  }
  const topics = new Map(current.map(({ topic }) => [topic, factor]))
  const { moves, leaderless, stranded } = proposeOrThrow(model, {
    operation: { kind: 'change-replication-factor', topics },
    isBestEffort: true,
    movesOnlyRequired: true,
  })
  const selected = new Set(current.map(partitionNameOf))
  const stuck = leaderless.map(partitionNameOf).find((name) => selected.has(name))
  if (stuck !== undefined)
    throw new CommandError(
      `cannot reassign partition ${stuck}: it has no leader to copy from; see "samsa status".`,
    )
  const short = stranded.map(partitionNameOf).find((name) => selected.has(name))
  if (short !== undefined)
    throw new CommandError(
      `too few brokers can take a new replica of partition ${short}. Check for log directories that are offline or in cordoned.log.dirs.`,
    )
  const moved = new Map(moves.map((move) => [partitionNameOf(move), move.replicas]))
  return current.map((it) => ({ ...it, replicas: moved.get(partitionNameOf(it)) ?? it.replicas }))
}

/**
 * Spreads the partitions' replicas evenly by number over the given brokers, and returns the new assignments of all the
 * partitions. Throws `CommandError` if there are too few brokers.
 */
export function spreadReplicas(
  current: readonly PartitionAssignment[],
  brokers: readonly PlacedBroker[],
  factor: number | undefined,
): readonly PartitionAssignment[] {
  const ids = brokers.map(({ nodeId }) => nodeId)
  const tooLarge = current.find(({ replicas }) => (factor ?? replicas.length) > ids.length)
  if (tooLarge !== undefined) {
    throw new CommandError(
      `partition ${partitionNameOf(tooLarge)} has ${factor ?? tooLarge.replicas.length} replicas, but --brokers names ${formatCount(ids.length, 'broker')}. Name more brokers, or lower --replication-factor.`,
    )
  }
  const kept = current.map((it) => ({ ...it, replicas: dropUnlisted(it.replicas, ids, factor) }))
  let model = buildModel(kept, brokers)
  const unlisted = model.brokers.map(({ id }) => id).filter((id) => !ids.includes(id))
  const apply = (operation: Operation): void => {
    const { moves } = proposeOrThrow(model, {
      operation,
      goals: [
        rackGoalFor(model, operation),
        'ReplicaDistributionGoal',
        'TopicReplicaDistributionGoal',
        'LeaderReplicaDistributionGoal',
      ],
      thresholds: { ...defaultThresholds, balance: { ...defaultThresholds.balance, replicas: 1 } },
      isBestEffort: true,
      movesOnlyRequired: operation.kind !== 'rebalance',
    })
    model = applyMoves(model, moves)
  }
  if (unlisted.length > 0) apply({ kind: 'remove-brokers', brokerIds: unlisted })
  model = { ...model, brokers: model.brokers.filter(({ id }) => ids.includes(id)) }
  if (factor !== undefined)
    apply({
      kind: 'change-replication-factor',
      topics: new Map(current.map(({ topic }) => [topic, factor])),
    })
  apply({ kind: 'rebalance' })
  const targets = new Map(model.partitions.map((it) => [partitionNameOf(it), it.replicas]))
  return current.map((it) => {
    const replicas = targets.get(partitionNameOf(it))!
    // A partition that stays on its brokers keeps its preferred leader.
    const stays =
      replicas.length === it.replicas.length && replicas.every((id) => it.replicas.includes(id))
    return stays ? it : { ...it, replicas }
  })
}

/** If the replication factor is lowered, drops replicas on unlisted brokers, which would otherwise be copied first. */
function dropUnlisted(
  replicas: readonly number[],
  ids: readonly number[],
  factor = Infinity,
): readonly number[] {
  const surplus = Math.max(replicas.length - factor, 0)
  const dropped = new Set(
    replicas
      .filter((id) => !ids.includes(id))
      .toReversed()
      .slice(0, surplus),
  )
  return replicas.filter((id) => !dropped.has(id))
}

/** A model without load, in which only racks and the number of replicas count. */
function buildModel(
  assignments: readonly PartitionAssignment[],
  brokers: readonly PlacedBroker[],
): ClusterModel {
  const racks = new Map(brokers.map(({ nodeId, rack }) => [nodeId, rack]))
  const ids = new Set([...racks.keys(), ...assignments.flatMap(({ replicas }) => replicas)])
  return {
    brokers: [...ids]
      .toSorted((one, other) => one - other)
      .map((id) => ({
        id,
        host: '',
        rack: racks.get(id),
        isOnline: true,
        directories: [],
        cpuCores: Infinity,
        bytesInPerSecondMax: Infinity,
        bytesOutPerSecondMax: Infinity,
      })),
    partitions: assignments.map(({ topic, partition, replicas }) => ({
      topic,
      partition,
      replicas,
      directories: replicas.map(() => undefined),
      leader: replicas[0]!,
      isr: replicas,
      offlineReplicas: [],
      minIsr: 1,
      sizeBytes: 0,
      recordsInPerSecond: 0,
      bytesInPerSecond: 0,
      bytesOutPerSecond: 0,
      leaderCpu: 0,
      followerCpu: 0,
    })),
  }
}
