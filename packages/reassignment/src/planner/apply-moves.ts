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
  // A move ends with the election of its first replica, which must be in sync by then.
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

/** A broker chooses the directory of a new replica itself, so it is known only if there is no choice. */
function soleDirectoryOf(broker: ModelBroker | undefined): string | undefined {
  const usable = broker?.directories.filter((one) => one.isOnline && !one.isCordoned)
  return usable?.length === 1 ? usable[0]!.path : undefined
}
