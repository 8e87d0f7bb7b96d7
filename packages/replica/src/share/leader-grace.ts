/**
 * Applies `samsa.share.leader.grace.ms`. Locks are never stored, so a new leader does not know which records the members
 * of an earlier leader still hold. For the grace period, it keeps all candidates under `UNCLAIMED`, a lock that passes to
 * the first member that renews it.
 */
import type { LocalPartition } from '../partition/local-partition.ts'
import type { GroupRules } from './share-environment.ts'
import { undoAcquisition } from './record-states.ts'
import { ACQUIRED, AVAILABLE, type StateRanges, UNCLAIMED } from './state-ranges.ts'

/** Returns how much of the grace period is left. A group that forbids renewals has none. */
export function graceLeftMs(replica: LocalPartition, rules: GroupRules, nowMs: number): number {
  if (!rules.isRenewEnabled) return 0
  return Math.max(0, replica.leadingSinceMs + rules.leaderGraceMs - nowMs)
}

/**
 * Locks the available records that an earlier leader could have delivered. Its lock limit kept it from getting further
 * than `recordLocksMax` beyond the stored state.
 */
export function holdUnclaimed(
  ranges: StateRanges,
  logStartOffset: number,
  epochStartOffset: number,
  recordLocksMax: number,
): void {
  const reachedOffset = Math.max(ranges.endOffset, logStartOffset) + recordLocksMax
  const lastOffset = Math.min(reachedOffset, epochStartOffset) - 1
  for (const range of ranges.isolate(logStartOffset, lastOffset)) {
    if (range.state !== AVAILABLE) continue
    range.state = ACQUIRED
    range.lock = UNCLAIMED
    // The stored count lacks the delivery that a renewal continues.
    range.deliveryCount++
  }
  ranges.normalize()
}

/** Makes the unclaimed records below an offset available, with the delivery count that they were loaded with. */
export function releaseUnclaimed(ranges: StateRanges, belowOffset: number): void {
  const lastOffset = Math.min(belowOffset, ranges.endOffset) - 1
  for (const range of ranges.isolate(ranges.startOffset, lastOffset)) {
    if (range.lock === UNCLAIMED) undoAcquisition(range)
  }
  ranges.normalize()
}
