import type { NodeId } from '@samsa/base'
import { isThrottled } from '@samsa/config'
import type { LocalPartition } from '../partition/local-partition.ts'
import { isMaximallyInSync } from '../partition/role/role.ts'
import type { Pace } from '../throttle/pace.ts'

/** `leader.replication.throttled.rate`, shared by the followers that fetch from this node. */
export type LeaderPace = Pace<NodeId>

/** Whether what followers get of the partition counts for the rate. */
export function isCounted(replica: LocalPartition, pace: LeaderPace): boolean {
  const { hosted, partition, leader } = replica
  return isThrottled(hosted.config.leaderThrottled, partition, leader) && pace.isLimited
}

/** Whether the follower has to wait for turns: not one that is in sync or joins, as commits wait for it. */
export function isPaced(replica: LocalPartition, follower: NodeId, pace: LeaderPace): boolean {
  const { role } = replica
  return isCounted(replica, pace) && role.name === 'leading' && !isMaximallyInSync(role, follower)
}
