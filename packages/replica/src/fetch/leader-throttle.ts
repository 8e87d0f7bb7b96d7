import type { NodeId } from '@samsa/base'
import { isThrottled } from '@samsa/config'
import type { LocalPartition } from '../partition/local-partition.ts'
import { isMaximallyInSync } from '../partition/role/role.ts'
import type { ReplicationThrottle } from '../throttle/replication-throttle.ts'

/** The throttle for `leader.replication.throttled.rate`, shared by all followers that fetch from this node. */
export type LeaderThrottle = ReplicationThrottle<NodeId>

/** Whether the bytes that followers fetch from this partition count against the throttle rate. */
export function countsTowardThrottle(replica: LocalPartition, throttle: LeaderThrottle): boolean {
  const { hosted, partition, leader } = replica
  return isThrottled(hosted.config.leaderThrottled, partition, leader) && throttle.isLimited
}

/**
 * Whether the follower must wait for the throttle. A follower that is in or joining the ISR does not, because
 * commits wait for it.
 */
export function isFollowerThrottled(
  replica: LocalPartition,
  follower: NodeId,
  throttle: LeaderThrottle,
): boolean {
  const { role } = replica
  return (
    countsTowardThrottle(replica, throttle) &&
    role.name === 'leading' &&
    !isMaximallyInSync(role, follower)
  )
}
