import type { ClusterModel, GoalName, GoalResult, Operation } from '../model/index.ts'

/** In order of priority. A goal is hard if Cruise Control's class of that name is. */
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

/** Cruise Control's `default.goals`, followed by even leaders per topic. */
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

/** A few words for people, such as "even disk use". */
export function describeGoal(name: GoalName): string {
  return goalFacts[name][1]
}

/** Accepts a simple or a full class name. Like Cruise Control, it ignores case. */
export function parseGoalName(text: string): GoalName | undefined {
  const simple = text
    .slice(text.lastIndexOf('.') + 1)
    .trim()
    .toLowerCase()
  return goalNames.find((name) => name.toLowerCase() === simple)
}

/** Cruise Control's score from 0 to 100. Each goal weighs 1.1 times the next, and a hard goal 1.5 times more. */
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

/** `RackAwareGoal` if the racks that remain after the operation suffice for every partition, else the laxer goal. */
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

/** The goals of a request that names none. Unlike `defaultGoals`, they suit a cluster with fewer racks than replicas. */
export function goalsFor(model: ClusterModel, operation: Operation): readonly GoalName[] {
  if (operation.kind === 'rebalance-disks' || operation.kind === 'remove-disks') {
    return intraBrokerGoals
  }
  if (operation.kind === 'demote-brokers') return ['PreferredLeaderElectionGoal']
  return defaultGoals.with(0, rackGoalFor(model, operation))
}
