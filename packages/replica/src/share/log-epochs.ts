/**
 * A share partition's state names offsets, and an unclean election can give those offsets to other records. So the
 * state is stored with the leader epochs of its log, and a new leader compares them with its own, as a follower does to
 * find where it must truncate (KIP-279).
 */
import { leaderEpoch, type LeaderEpoch } from '@samsa/base'
import type { PartitionLog } from '@samsa/log'
import type { EpochEndOffset, ShareLogEpochs } from '@samsa/protocol'

/** A leader would have to miss this many epochs with records in a row for the list to be too short. */
const EARLIER_EPOCHS_MAX = 16

type EpochLog = Pick<
  PartitionLog,
  'endOffsetForEpoch' | 'latestLeaderEpoch' | 'logEndOffset' | 'logStartOffset'
>

/** Like `endOffsetForEpoch`, but an epoch that the log has not reached yet ends at the log end offset, not at −1. */
function findEnd(log: EpochLog, epoch: number): EpochEndOffset {
  const { latestLeaderEpoch, logEndOffset } = log
  if (epoch < latestLeaderEpoch) return log.endOffsetForEpoch(leaderEpoch(epoch))
  const found = latestLeaderEpoch < 0 ? leaderEpoch(epoch) : latestLeaderEpoch
  return { leaderEpoch: found, endOffset: logEndOffset }
}

/** Lists the epochs that precede the leader's own in its log, newest first. */
export function listEarlierEpochs(log: EpochLog, ownEpoch: LeaderEpoch): EpochEndOffset[] {
  const ends: EpochEndOffset[] = []
  for (let later = ownEpoch; later > 0 && ends.length < EARLIER_EPOCHS_MAX;) {
    const end = findEnd(log, later - 1)
    ends.push(end)
    if (end.endOffset <= log.logStartOffset) break
    later = end.leaderEpoch
  }
  return ends
}

/** Returns the offset up to which a log has the same records as the log with these epochs. */
export function findCommonEnd(
  log: EpochLog,
  { logEpoch, earlierEpochs = [] }: ShareLogEpochs,
): number {
  let commonEnd: number = log.logEndOffset
  if (logEpoch === undefined) return commonEnd
  const newest = { leaderEpoch: leaderEpoch(logEpoch), endOffset: Infinity }
  for (const stored of [newest, ...earlierEpochs]) {
    const own = findEnd(log, stored.leaderEpoch)
    commonEnd = Math.min(commonEnd, own.endOffset, stored.endOffset)
    if (own.leaderEpoch === stored.leaderEpoch) break
  }
  return commonEnd
}
