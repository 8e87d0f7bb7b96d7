import { hasCommitted } from './leadership.ts'
import type { RaftState } from './state.ts'

/**
 * Whether this replica has all recently committed records: it is a leader that has committed in its own epoch, or a
 * follower that has reached the leader's high watermark. False for a replica without a leader.
 */
export function isCaughtUp({ highWatermark, role }: RaftState): boolean {
  if (role.name === 'leader') return hasCommitted(role, highWatermark)
  if (role.name !== 'follower') return false
  return role.leaderHighWatermark >= 0 && highWatermark >= role.leaderHighWatermark
}
