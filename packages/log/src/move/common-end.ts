import { leaderEpoch, NO_LEADER_EPOCH, NO_OFFSET, offset, type Offset } from '@samsa/base'
import type { PartitionLog } from '../types.ts'

type Epochs = Pick<PartitionLog, 'latestLeaderEpoch' | 'logEndOffset' | 'endOffsetForEpoch'>

/**
 * Returns the offset up to which two logs have the same batches (KIP-101). All batches of an epoch come from one
 * leader, so the logs agree up to the end of their last common epoch in the shorter log. Returns −1 if they have no
 * common epoch.
 */
export function commonEnd(one: Epochs, other: Epochs): Offset {
  let epoch = Math.min(one.latestLeaderEpoch, other.latestLeaderEpoch)
  if (Math.max(one.latestLeaderEpoch, other.latestLeaderEpoch) === NO_LEADER_EPOCH) {
    return offset(Math.min(one.logEndOffset, other.logEndOffset))
  }
  while (epoch >= 0) {
    const here = one.endOffsetForEpoch(leaderEpoch(epoch))
    const there = other.endOffsetForEpoch(leaderEpoch(epoch))
    if (here.endOffset < 0 || there.endOffset < 0) break
    if (here.leaderEpoch === there.leaderEpoch) {
      return offset(Math.min(here.endOffset, there.endOffset))
    }
    epoch = Math.min(here.leaderEpoch, there.leaderEpoch)
  }
  return NO_OFFSET
}
