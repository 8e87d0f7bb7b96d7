import type { ClusterModel, ModelBroker, ModelPartition, Move } from '../model/index.ts'

/** The cluster after the moves have finished. A move of a partition that the model lacks is ignored. */
export function applyMoves(model: ClusterModel, moves: readonly Move[]): ClusterModel {
  const brokers = new Map(model.brokers.map((broker) => [broker.id, broker]))
  const byTopic = Map.groupBy(moves, ({ topic }) => topic)
  const lookup = new Map(
    [...byTopic].map(([topic, some]) => [topic, new Map(some.map((one) => [one.partition, one]))]),
  )
  const partitions = model.partitions.map((partition) => {
    const move = lookup.get(partition.topic)?.get(partition.partition)
    return move === undefined ? partition : applyMove(partition, move, brokers)
  })
  return { ...model, partitions }
}

function applyMove(
  partition: ModelPartition,
  move: Move,
  brokers: ReadonlyMap<number, ModelBroker>,
): ModelPartition {
  const { replicas } = move
  const isNew = (id: number): boolean => !partition.replicas.includes(id)
  // Assume that the first target replica is in sync and leads after the move, unless only log directories change.
  const movesOnlyDirectories =
    move.directories.length > 0 && replicas.every((id, index) => id === partition.replicas[index])
  const leader = movesOnlyDirectories ? partition.leader : replicas[0]!
  const isr = replicas.filter((id) => id === leader || isNew(id) || partition.isr.includes(id))
  const directories = replicas.map((id) => {
    if (isNew(id)) return soleDirectoryOf(brokers.get(id))
    const to = move.directories.find(({ brokerId }) => brokerId === id)?.to
    return to ?? partition.directories[partition.replicas.indexOf(id)]
  })
  return {
    ...partition,
    replicas,
    directories,
    leader,
    isr,
    offlineReplicas: partition.offlineReplicas.filter((id) => replicas.includes(id)),
  }
}

/**
 * Returns a broker's only usable log directory, in which any new replica must be created. Returns undefined if there
 * are several, because the planner cannot predict which one the broker will choose.
 */
function soleDirectoryOf(broker: ModelBroker | undefined): string | undefined {
  const usable = broker?.directories.filter((one) => one.isOnline && !one.isCordoned)
  return usable?.length === 1 ? usable[0]!.path : undefined
}
