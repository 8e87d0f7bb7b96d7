/** Goals that count each topic's replicas or leaders on each broker. They ignore excluded topics. */
import type { GoalName } from '../../model/index.ts'
import type { Placement } from '../state/placement.ts'
import { counted } from '../words.ts'
import { countRange, countSharingBrokers } from './distribution.ts'
import { measure } from './quantities.ts'
import { type Range, RangeGoal, unlimited } from './range-goal.ts'

/** When moves are compared, spreading one topic evenly matters less than evening out the brokers' total loads. */
const EVENNESS_WEIGHT = 0.2

export function topicReplicasGoal(placement: Placement, name: GoalName): RangeGoal | undefined {
  const { balance, topicReplicaGapMin, topicReplicaGapMax } = placement.scope.thresholds
  const withinGaps = (gap: number): number =>
    Math.max(topicReplicaGapMin, Math.min(gap, topicReplicaGapMax))
  return evenTopicsGoal(placement, name, 'replicas', (mean) => {
    const { lower, upper } = countRange(mean, balance.topicReplicas)
    return {
      lower: Math.max(0, Math.floor(mean) - withinGaps(Math.floor(mean) - lower)),
      upper: Math.ceil(mean) + withinGaps(upper - Math.ceil(mean)),
      target: mean,
    }
  })
}

export function topicLeadersGoal(placement: Placement, name: GoalName): RangeGoal | undefined {
  const threshold = placement.scope.thresholds.balance.topicLeaders
  return evenTopicsGoal(placement, name, 'leaders', (mean) => countRange(mean, threshold))
}

/** Requires a minimum of a topic's leaders on each broker. A minimum of 0 means an equal share, rounded down. */
export function minTopicLeadersGoal(placement: Placement, name: GoalName): RangeGoal | undefined {
  const { brokers, topics, scope } = placement
  const { topicsWithMinLeaders, topicLeadersPerBrokerMin } = scope.thresholds
  const hasLowerLimit = (broker: number): boolean =>
    brokers[broker]!.isSharing && brokers[broker]!.canLead
  const eligible = brokers.filter((_, broker) => hasLowerLimit(broker)).length
  if (eligible === 0 || !topics.some((topic) => topicsWithMinLeaders.has(topic))) return undefined
  let obstacle: string | undefined
  const ranges = countByTopic(placement, 'leaders').map((leaders, index) => {
    const topic = topics[index]!
    if (!topicsWithMinLeaders.has(topic) || scope.excludedTopics.has(topic)) return unlimited
    const lower = topicLeadersPerBrokerMin || Math.floor(leaders / eligible)
    if (lower * eligible > leaders) {
      obstacle ??=
        `Topic ${topic} has ${counted(leaders, 'leader')}, ` +
        `too few to give ${lower} to each of ${counted(eligible, 'broker')}.`
    }
    return { lower, upper: Infinity, target: lower }
  })
  const quantity = measure(placement, 'leaders')
  return new RangeGoal(placement, {
    name,
    quantity,
    ranges,
    isPerTopic: true,
    hasLowerLimit,
    obstacle,
  })
}

function evenTopicsGoal(
  placement: Placement,
  name: GoalName,
  counts: 'replicas' | 'leaders',
  rangeOf: (mean: number) => Range,
): RangeGoal | undefined {
  const quantity = measure(placement, counts)
  const sharing = countSharingBrokers(placement)
  if (quantity.total === 0 || sharing === 0) return undefined
  const ranges = countByTopic(placement, counts).map((count, topic) =>
    placement.scope.excludedTopics.has(placement.topics[topic]!)
      ? unlimited
      : rangeOf(count / sharing),
  )
  const evennessWeight = EVENNESS_WEIGHT
  return new RangeGoal(placement, { name, quantity, ranges, isPerTopic: true, evennessWeight })
}

function countByTopic(placement: Placement, counts: 'replicas' | 'leaders'): number[] {
  const { topics, topicOf, partitionOf, isLoad } = placement
  const sums = topics.map(() => 0)
  for (let slot = 0; slot < isLoad.length; slot++) {
    if (counts === 'leaders' && !placement.isLeader(slot)) continue
    sums[topicOf[partitionOf[slot]!]!]! += isLoad[slot]!
  }
  return sums
}
