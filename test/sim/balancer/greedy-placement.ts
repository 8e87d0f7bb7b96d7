import type { ClusterModel, ModelBroker, ModelPartition } from '@samsa/reassignment'
import { isRequired } from './check-moves.ts'
import type { Case } from './random-case.ts'
import { capacityOf, hasRoom, loads, type Rules } from './rules.ts'

/**
 * Places all replicas from scratch: the largest first, in an unused rack, on the emptiest broker. If that meets
 * the hard goals, a solution plainly exists. Returns `undefined` for requests that restrict moves further.
 */
export function placeGreedily(one: Case, rules: Rules): ClusterModel | undefined {
  const { model, request } = one
  const { operation, excludedForReplicas = [], excludedForLeadership = [] } = request
  const kinds = ['rebalance', 'remove-brokers', 'change-replication-factor']
  if (!kinds.includes(operation.kind) || request.movesOnlyRequired) return undefined
  if (model.partitions.some((it) => rules.isFrozen({ ...it, replicas: [] }))) return undefined
  const brokers = rules.staying.filter((it) => hasRoom(it) && !excludedForReplicas.includes(it.id))
  const factors = operation.kind === 'change-replication-factor' ? operation.topics : undefined
  const resources = ['disk', 'bytesIn', 'bytesOut', 'cpu', 'replicas'] as const
  const used = new Map(brokers.map((broker) => [broker, resources.map(() => 0)]))
  const placed = new Map<ModelPartition, ModelPartition>()
  for (const partition of model.partitions.toSorted((a, b) => b.sizeBytes - a.sizeBytes)) {
    const hosts: ModelBroker[] = []
    while (hosts.length < (factors?.get(partition.topic) ?? partition.replicas.length)) {
      const withIt = (broker: ModelBroker): number[] =>
        resources.map((resource, index) => {
          const capacity =
            resource === 'replicas'
              ? request.thresholds!.replicasPerBrokerMax
              : capacityOf(broker, resource)
          return (
            used.get(broker)![index]! + loads[resource](partition, hosts.length === 0) / capacity
          )
        })
      const cost = (broker: ModelBroker): number =>
        1000 * hosts.filter(({ rack }) => rack !== undefined && rack === broker.rack).length +
        Math.max(...withIt(broker))
      const [host] = brokers
        .filter(
          (it) =>
            !hosts.includes(it) && (hosts.length > 0 || !excludedForLeadership.includes(it.id)),
        )
        .toSorted((a, b) => cost(a) - cost(b))
      if (host === undefined) return undefined
      used.set(host, withIt(host))
      hosts.push(host)
    }
    const replicas = hosts.map(({ id }) => id)
    const result = { ...partition, replicas, leader: replicas[0]!, isr: replicas }
    if (isRequired(one, result)) return undefined
    placed.set(partition, result)
  }
  return { ...model, partitions: model.partitions.map((partition) => placed.get(partition)!) }
}
