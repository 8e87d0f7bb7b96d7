import { NO_NODE_ID, type NodeId, type Offset } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import type { LocalPartition } from '../partition/local-partition.ts'
import type { FollowerProgress } from '../partition/role/follower-progress.ts'
import type { Leading } from '../partition/role/role.ts'
import type { Requester } from '../requester.ts'

/** Whether this replica can serve a fetch: as the partition leader or, if the fetch allows it, as a follower. */
export function canServeFetch(replica: LocalPartition, acceptsFollower: boolean): boolean {
  const { errorCode } = replica
  if (errorCode === ErrorCode.NONE) return true
  if (!acceptsFollower || errorCode !== ErrorCode.NOT_LEADER_OR_FOLLOWER) return false
  if (replica.isStopped || replica.isOpening || replica.leader === NO_NODE_ID) return false
  // The high watermark and last stable offset are lowered only after a truncation, which can take seconds.
  return !replica.log.isTruncating
}

/**
 * Selects the follower from which a consumer should read the given offset (KIP-392). The follower must be in the
 * consumer's rack, in the ISR, and known to have the offset; the most caught-up one wins. Returns −1 if there is
 * none, or if the leader is in that rack.
 */
export function selectReadReplica(
  role: Leading,
  rack: string,
  at: Offset,
  brokers: Pick<Requester, 'rackOf'>,
): NodeId {
  if (brokers.rackOf(role.leader) === rack) return NO_NODE_ID
  let best: FollowerProgress | undefined
  for (const follower of role.followers) {
    const { id, logEndOffset, logStartOffset } = follower
    if (logStartOffset > at || logEndOffset < at || !role.inSync.includes(id)) continue
    if (brokers.rackOf(id) !== rack) continue
    if (best === undefined || isAhead(follower, best)) best = follower
  }
  return best?.id ?? NO_NODE_ID
}

function isAhead(one: FollowerProgress, other: FollowerProgress): boolean {
  if (one.logEndOffset !== other.logEndOffset) return one.logEndOffset > other.logEndOffset
  return one.caughtUpMs === other.caughtUpMs ? one.id > other.id : one.caughtUpMs > other.caughtUpMs
}
