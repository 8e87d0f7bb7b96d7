import type { GoalName } from '../../model/index.ts'
import type { Placement } from '../state/placement.ts'
import { capacityGoal, diskCapacityGoal, replicaCapacityGoal } from './capacity.ts'
import { countGoal, leaderBytesInGoal, usageGoal } from './distribution.ts'
import type { Goal } from './goal.ts'
import { preferredLeadersGoal } from './preferred-leaders.ts'
import { RackGoal } from './racks.ts'
import { minTopicLeadersGoal, topicLeadersGoal, topicReplicasGoal } from './topics.ts'

/** Creates a goal, or returns undefined if no assignment could violate it, as with unknown capacity or no traffic. */
type GoalFactory = (placement: Placement, name: GoalName) => Goal | undefined

const factories: Readonly<Record<GoalName, GoalFactory>> = {
  RackAwareGoal: (placement) => new RackGoal(placement, 'RackAwareGoal'),
  RackAwareDistributionGoal: (placement) => new RackGoal(placement, 'RackAwareDistributionGoal'),
  MinTopicLeadersPerBrokerGoal: minTopicLeadersGoal,
  ReplicaCapacityGoal: replicaCapacityGoal,
  DiskCapacityGoal: diskCapacityGoal,
  NetworkInboundCapacityGoal: (...args) => capacityGoal(...args, 'bytesIn'),
  NetworkOutboundCapacityGoal: (...args) => capacityGoal(...args, 'bytesOut'),
  CpuCapacityGoal: (...args) => capacityGoal(...args, 'cpu'),
  ReplicaDistributionGoal: (...args) => countGoal(...args, 'replicas'),
  PotentialNwOutGoal: (...args) => capacityGoal(...args, 'bytesOut', 'potentialBytesOut'),
  DiskUsageDistributionGoal: (...args) => usageGoal(...args, 'disk'),
  NetworkInboundUsageDistributionGoal: (...args) => usageGoal(...args, 'bytesIn'),
  NetworkOutboundUsageDistributionGoal: (...args) => usageGoal(...args, 'bytesOut'),
  CpuUsageDistributionGoal: (...args) => usageGoal(...args, 'cpu'),
  TopicReplicaDistributionGoal: topicReplicasGoal,
  LeaderReplicaDistributionGoal: (...args) => countGoal(...args, 'leaders'),
  LeaderBytesInDistributionGoal: leaderBytesInGoal,
  TopicLeaderReplicaDistributionGoal: topicLeadersGoal,
  PreferredLeaderElectionGoal: preferredLeadersGoal,
  // The intra-broker goals reuse the disk goals, on a model in which each log directory acts as a broker.
  IntraBrokerDiskCapacityGoal: diskCapacityGoal,
  IntraBrokerDiskUsageDistributionGoal: (...args) => usageGoal(...args, 'disk'),
}

/** Creates the named goals, except those that no replica assignment could violate. */
export function* createGoals(
  placement: Placement,
  names: readonly GoalName[],
): Generator<void, Goal[]> {
  const goals: Goal[] = []
  for (const name of names) {
    const goal = factories[name](placement, name)
    if (goal !== undefined) goals.push(goal)
    yield
  }
  return goals
}
