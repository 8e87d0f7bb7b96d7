import type { ClusterModel, GoalName, GoalResult, Operation } from '../model/index.ts'

/** All balancing goals in order of priority. A goal is hard (mandatory) if Cruise Control's class of that name is. */
const goalFacts: Readonly<Record<GoalName, readonly ['hard' | 'soft', string]>> = {
  RackAwareGoal: ['hard', 'replicas in different racks'],
  RackAwareDistributionGoal: ['hard', 'replicas spread over racks'],
  MinTopicLeadersPerBrokerGoal: ['hard', 'minimum leaders per topic'],
  ReplicaCapacityGoal: ['hard', 'replica limit'],
  DiskCapacityGoal: ['hard', 'disk capacity'],
  NetworkInboundCapacityGoal: ['hard', 'inbound network capacity'],
  NetworkOutboundCapacityGoal: ['hard', 'outbound network capacity'],
  CpuCapacityGoal: ['hard', 'CPU capacity'],
  ReplicaDistributionGoal: ['soft', 'even replicas'],
  PotentialNwOutGoal: ['soft', 'outbound capacity after a failover'],
  DiskUsageDistributionGoal: ['soft', 'even disk use'],
  NetworkInboundUsageDistributionGoal: ['soft', 'even inbound traffic'],
  NetworkOutboundUsageDistributionGoal: ['soft', 'even outbound traffic'],
  CpuUsageDistributionGoal: ['soft', 'even CPU use'],
  TopicReplicaDistributionGoal: ['soft', 'even replicas per topic'],
  LeaderReplicaDistributionGoal: ['soft', 'even leaders'],
  LeaderBytesInDistributionGoal: ['soft', 'even producer traffic'],
  TopicLeaderReplicaDistributionGoal: ['soft', 'even leaders per topic'],
  PreferredLeaderElectionGoal: ['soft', 'preferred leaders'],
  IntraBrokerDiskCapacityGoal: ['hard', 'log directory capacity'],
  IntraBrokerDiskUsageDistributionGoal: ['soft', 'even log directories'],
}

export const goalNames: readonly GoalName[] = Object.keys(goalFacts).filter(isGoalName)

/** The goals of the operations that move replicas between the log directories of a broker. */
export const intraBrokerGoals: readonly GoalName[] = [
  'IntraBrokerDiskCapacityGoal',
  'IntraBrokerDiskUsageDistributionGoal',
]

/** The default goals are Cruise Control's `default.goals`, followed by a goal that evens out each topic's leaders. */
export const defaultGoals: readonly GoalName[] = goalNames.filter(
  (name) =>
    name !== 'RackAwareDistributionGoal' &&
    name !== 'PreferredLeaderElectionGoal' &&
    !intraBrokerGoals.includes(name),
)

function isGoalName(text: string): text is GoalName {
  return Object.hasOwn(goalFacts, text)
}

export function isHardGoal(name: GoalName): boolean {
  return goalFacts[name][0] === 'hard'
}

/** Returns a goal's short description for messages to users, such as "even disk use". */
export function describeGoal(name: GoalName): string {
  return goalFacts[name][1]
}

/** Finds a goal by its simple or fully qualified Java class name, ignoring case as Cruise Control does. */
export function parseGoalName(text: string): GoalName | undefined {
  const simple = text
    .slice(text.lastIndexOf('.') + 1)
    .trim()
    .toLowerCase()
  return goalNames.find((name) => name.toLowerCase() === simple)
}

/**
 * Computes Cruise Control's balancedness score: the weighted percentage of the goals that are met. Each step up in
 * priority multiplies a goal's weight by 1.1, and a hard goal's weight is further multiplied by 1.5.
 */
export function balancedness(results: readonly GoalResult[]): number {
  let total = 0
  let met = 0
  for (const [index, { isHard, violation }] of results.entries()) {
    const weight = 1.1 ** (results.length - 1 - index) * (isHard ? 1.5 : 1)
    total += weight
    if (violation === undefined) met += weight
  }
  return total === 0 ? 100 : 100 * (met / total)
}

/** Picks `RackAwareGoal` if enough racks remain for every partition's replicas, else `RackAwareDistributionGoal`. */
export function rackGoalFor(model: ClusterModel, operation?: Operation): GoalName {
  const leaving = operation?.kind === 'remove-brokers' ? operation.brokerIds : []
  const factors = operation?.kind === 'change-replication-factor' ? operation.topics : undefined
  const racks = new Set(
    model.brokers
      .filter(({ id, isOnline }) => isOnline && !leaving.includes(id))
      .map(({ id, rack }) => rack ?? id),
  )
  const fits = model.partitions.every(
    ({ topic, replicas }) => (factors?.get(topic) ?? replicas.length) <= racks.size,
  )
  return fits ? 'RackAwareGoal' : 'RackAwareDistributionGoal'
}

/** Chooses the goals for a request that names none. Rack awareness is relaxed if there are too few racks. */
export function goalsFor(model: ClusterModel, operation: Operation): readonly GoalName[] {
  if (operation.kind === 'rebalance-disks' || operation.kind === 'remove-disks') {
    return intraBrokerGoals
  }
  if (operation.kind === 'demote-brokers') return ['PreferredLeaderElectionGoal']
  return defaultGoals.with(0, rackGoalFor(model, operation))
}
