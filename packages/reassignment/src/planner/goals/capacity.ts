/** Goals that limit each broker's replica count or resource use. A broker whose capacity is unknown has no limit. */
import type { GoalName, Resource } from '../../model/index.ts'
import type { Placement } from '../state/placement.ts'
import { capacityOf, measure, type QuantityName } from './quantities.ts'
import { RangeGoal } from './range-goal.ts'

export function replicaCapacityGoal(placement: Placement, name: GoalName): RangeGoal | undefined {
  const limits = placement.brokers.map(() => placement.scope.thresholds.replicasPerBrokerMax)
  return limitGoal(placement, name, 'replicas', limits)
}

export function capacityGoal(
  placement: Placement,
  name: GoalName,
  resource: Resource,
  quantity: QuantityName = resource,
): RangeGoal | undefined {
  const share = placement.scope.thresholds.capacity[resource]
  const limits = placement.brokers.map(({ model }) => capacityOf(model, resource) * share)
  return limitGoal(placement, name, quantity, limits)
}

/** The free space of a cordoned directory is of no use to new replicas, so only its data counts as capacity. */
export function diskCapacityGoal(placement: Placement, name: GoalName): RangeGoal | undefined {
  const share = placement.scope.thresholds.capacity.disk
  const limits = placement.brokers.map(({ model: { directories } }, broker) => {
    if (directories.length === 0) return Infinity
    return directories
      .filter(({ isOnline }) => isOnline)
      .map(({ path, capacityBytes, isCordoned }) => {
        const limit = capacityBytes * share
        const isClosed = isCordoned && placement.brokers[broker]!.canReceive
        return isClosed ? Math.min(limit, bytesIn(placement, broker, path)) : limit
      })
      .reduce((sum, limit) => sum + limit, 0)
  })
  return limitGoal(placement, name, 'disk', limits)
}

function bytesIn(placement: Placement, broker: number, path: string): number {
  const { id } = placement.brokers[broker]!.model
  let sum = 0
  for (const slot of placement.slotsOf[broker]!) {
    const partition = placement.partitionOf[slot]!
    const { replicas, directories } = placement.model.partitions[partition]!
    if (directories[replicas.indexOf(id)] === path) sum += placement.sizeBytes[partition]!
  }
  return sum
}

function limitGoal(
  placement: Placement,
  name: GoalName,
  quantityName: QuantityName,
  limits: readonly number[],
): RangeGoal | undefined {
  const staying = limits.filter((_, broker) => placement.brokers[broker]!.isStaying)
  if (staying.every((limit) => limit === Infinity)) return undefined
  const quantity = measure(placement, quantityName)
  const { total, text } = quantity
  if (staying.every((limit) => limit >= total)) return undefined
  const room = staying.reduce((sum, limit) => sum + limit, 0)
  return new RangeGoal(placement, {
    name,
    quantity,
    ranges: limits.map((upper) => ({ lower: 0, upper, target: Math.min(upper, total) })),
    obstacle:
      total > room
        ? `The total is ${text(total)}, but there is room for ${text(room)}.`
        : undefined,
  })
}
