/** Distribution goals, which keep each broker's replica count, leader count or resource use near the cluster's mean. */
import type { GoalName, Resource } from '../../model/index.ts'
import type { Placement } from '../state/placement.ts'
import { capacityOf, measure } from './quantities.ts'
import { type Range, RangeGoal } from './range-goal.ts'

/** As in Cruise Control, goals use only 90 % of the allowed imbalance, so that a cluster stays balanced for a while. */
const BALANCE_MARGIN = 0.9

export function countSharingBrokers(placement: Placement): number {
  return placement.brokers.filter(({ isSharing }) => isSharing).length
}

/** The allowed range of a broker's replica or leader count, rounded away from the mean as in Cruise Control. */
export function countRange(mean: number, threshold: number): Range {
  const margin = (threshold - 1) * BALANCE_MARGIN
  const lower = Math.floor(mean * Math.max(0, 1 - margin))
  return { lower, upper: Math.ceil(mean * (1 + margin)), target: mean }
}

/**
 * The allowed range of a broker's replica or leader count, with both limits rounded towards the mean. Cruise Control
 * rounds away from the mean, so at a mean of 1 it accepts one broker with 0 replicas and another with 2.
 */
export function narrowCountRange(mean: number, threshold: number): Range {
  const margin = (threshold - 1) * BALANCE_MARGIN
  return {
    lower: Math.min(Math.ceil(mean * Math.max(0, 1 - margin)), Math.floor(mean)),
    upper: Math.max(Math.floor(mean * (1 + margin)), Math.ceil(mean)),
    target: mean,
  }
}

export function countGoal(
  placement: Placement,
  name: GoalName,
  counts: 'replicas' | 'leaders',
  rangeOf: typeof countRange = countRange,
): RangeGoal | undefined {
  const quantity = measure(placement, counts)
  const sharing = countSharingBrokers(placement)
  if (quantity.total === 0 || sharing === 0) return undefined
  const range = rangeOf(quantity.total / sharing, placement.scope.thresholds.balance[counts])
  const ranges = placement.brokers.map(() => range)
  return new RangeGoal(placement, { name, quantity, ranges, evennessWeight: 1 })
}

/** Evens out the brokers' utilization of a resource. If any capacity is unknown, all brokers count as equally large. */
export function usageGoal(
  placement: Placement,
  name: GoalName,
  resource: Resource,
): RangeGoal | undefined {
  const { brokers, scope } = placement
  const { balance, lowUtilization, negligible } = scope.thresholds
  const quantity = measure(placement, resource)
  const capacities = brokers.map(({ model, isStaying }) =>
    isStaying ? capacityOf(model, resource) : 0,
  )
  const isKnown = capacities.every((capacity) => Number.isFinite(capacity))
  const sizes = isKnown ? capacities : brokers.map(() => 1)
  const totalSize = sizes.reduce(
    (sum, size, index) => sum + (brokers[index]!.isSharing ? size : 0),
    0,
  )
  if (quantity.total === 0 || totalSize === 0) return undefined
  const utilization = quantity.total / totalSize
  const isLow = isKnown && utilization <= lowUtilization[resource]
  const margin = (balance[resource] - 1) * BALANCE_MARGIN
  const ranges = sizes.map((size) => {
    const target = utilization * size
    const distance = Math.max(target * margin, negligible[resource])
    if (!isLow) return { lower: Math.max(0, target - distance), upper: target + distance, target }
    const upper = Math.max(target + distance, size * lowUtilization[resource] * BALANCE_MARGIN)
    return { lower: 0, upper, target }
  })
  return new RangeGoal(placement, { name, quantity, ranges, evennessWeight: 1 })
}

/** Evens out producer traffic. As in Cruise Control, there is only an upper limit, not scaled by broker capacity. */
export function leaderBytesInGoal(placement: Placement, name: GoalName): RangeGoal | undefined {
  const { balance, lowUtilization, negligible } = placement.scope.thresholds
  const quantity = measure(placement, 'leaderBytesIn')
  const sharing = countSharingBrokers(placement)
  if (quantity.total === 0 || sharing === 0) return undefined
  const target = quantity.total / sharing
  const ranges = placement.brokers.map(({ model: { bytesInPerSecondMax: capacity } }) => {
    const low = Number.isFinite(capacity) ? capacity * lowUtilization.bytesIn : 0
    const upper = Math.max(target * balance.bytesIn, target + negligible.bytesIn, low)
    return { lower: 0, upper, target }
  })
  return new RangeGoal(placement, { name, quantity, ranges, evennessWeight: 1 })
}
