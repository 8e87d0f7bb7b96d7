/**
 * The transitions of a record in a share partition, other than its acquisition (`acquire.ts`).
 *
 * | state | event | next state |
 * | --- | --- | --- |
 * | available | acquired by a member, which raises the delivery count | acquired |
 * | available | no longer in the log, aborted, or a transaction marker | archived |
 * | available | loaded in a new leader's grace period, and an earlier leader may have delivered it | acquired, unclaimed |
 * | acquired, unclaimed | renewed by any member | acquired |
 * | acquired, unclaimed | the grace period ends | available, with the earlier delivery count |
 * | acquired | accepted | acknowledged |
 * | acquired | acknowledged as a gap | archived |
 * | acquired | renewed | acquired, with a new lock |
 * | acquired | released, its lock expires, or its share session ends | available, unless the delivery limit is reached |
 * | acquired | rejected, or released at the delivery limit | archiving if the group has a dead-letter queue, else archived |
 * | acquired | its response is not sent after all | available, with the earlier delivery count |
 * | archiving | its dead letter is written, or the dead-letter queue is removed | archived |
 */
import { ErrorCode, type UnfinishedReason } from '@samsa/protocol'
import { ACCEPT, type Acknowledgement, GAP, REJECT, RELEASE, RENEW } from './acknowledgements.ts'
import type { ShareResult, StateBatch } from './share-services.ts'
import {
  ACKNOWLEDGED,
  ACQUIRED,
  ARCHIVED,
  ARCHIVING,
  AVAILABLE,
  type Lock,
  sizeOf,
  type StateRange,
  type StateRanges,
  UNCLAIMED,
} from './state-ranges.ts'

/** The configs of a share group that decide its records' transitions. */
export interface DeliveryRules {
  readonly deliveryCountLimit: number
  readonly recordLockDurationMs: number
  readonly recordLocksMax: number
  readonly skipsFinishedRecords: boolean
  readonly isRenewEnabled: boolean
  readonly hasDeadLetterQueue: boolean
}

/**
 * Applies all of a member's acknowledgements, or none of them if it returns an error. Offsets below the start offset
 * are complete already, and are ignored.
 */
export function acknowledge(
  ranges: StateRanges,
  memberId: string,
  acknowledgements: readonly Acknowledgement[],
  rules: DeliveryRules,
  nowMs: number,
): ShareResult | undefined {
  for (const acknowledgement of acknowledgements) {
    const error = checkAcknowledgement(ranges, memberId, acknowledgement, rules)
    if (error !== undefined) return error
  }
  const expiresMs = nowMs + rules.recordLockDurationMs
  for (const { firstOffset, lastOffset, type } of acknowledgements) {
    for (const range of ranges.isolate(firstOffset, lastOffset)) {
      if (type === ACCEPT) accept(ranges, range)
      else if (type === GAP) archiveGap(ranges, range)
      else if (type === RELEASE) release(ranges, range, rules)
      else if (type === REJECT) giveUp(ranges, range, rules, true)
      else range.lock = { memberId, expiresMs, recordCount: range.lock!.recordCount }
    }
  }
  ranges.normalize()
  return undefined
}

function checkAcknowledgement(
  ranges: StateRanges,
  memberId: string,
  { firstOffset, lastOffset, type, batchLastOffset }: Acknowledgement,
  rules: DeliveryRules,
): ShareResult | undefined {
  if (batchLastOffset >= ranges.endOffset) return rejectUndelivered(ranges, batchLastOffset)
  if (lastOffset < ranges.startOffset) return undefined
  for (let index = ranges.indexOf(firstOffset); index < ranges.all.length; index++) {
    const range = ranges.all[index]!
    if (range.firstOffset > lastOffset) break
    if (range.lock?.memberId === memberId) continue
    if (type === RENEW && range.lock === UNCLAIMED) continue
    const offset = Math.max(firstOffset, range.firstOffset)
    return invalidState(
      `The member does not hold offset ${offset}: its lock has expired, or it was acknowledged before.`,
    )
  }
  return type === RENEW && !rules.isRenewEnabled
    ? invalidState('The group does not allow renewals: share.renew.acknowledge.enable is false.')
    : undefined
}

/**
 * Apache Kafka returns INVALID_REQUEST only if it has records in flight and the offset is above them. It counts whole
 * batches as in flight.
 */
function rejectUndelivered(ranges: StateRanges, offset: number): ShareResult {
  const inFlightEnd = Math.max(ranges.endOffset, ranges.batchEndOffset)
  const isAbove = ranges.startOffset < inFlightEnd && offset >= inFlightEnd
  return {
    errorCode: isAbove ? ErrorCode.INVALID_REQUEST : ErrorCode.INVALID_RECORD_STATE,
    errorMessage: `Offset ${offset} has not been acquired from this partition leader.`,
  }
}

const invalidState = (errorMessage: string): ShareResult => ({
  errorCode: ErrorCode.INVALID_RECORD_STATE,
  errorMessage,
})

/** Releases the records of the selected locks, and returns their number. They keep their raised delivery count. */
export function releaseLocks(
  ranges: StateRanges,
  rules: DeliveryRules,
  isSelected: (lock: Lock) => boolean,
): number {
  let count = 0
  for (const range of ranges.all) {
    if (range.lock === undefined || !isSelected(range.lock)) continue
    count += sizeOf(range)
    release(ranges, range, rules)
  }
  if (count > 0) ranges.normalize()
  return count
}

/** Undoes an acquisition whose records never reach the member, so that it does not count as a delivery. */
export function cancelAcquisition(ranges: StateRanges, lock: Lock): void {
  for (const range of ranges.all) if (range.lock === lock) undoAcquisition(range)
  ranges.normalize()
}

export function undoAcquisition(range: StateRange): void {
  range.state = AVAILABLE
  range.lock = undefined
  range.isPartlyCompacted = false
  range.deliveryCount--
}

/**
 * Archives those of the offsets that are in the given state. The reason is null for offsets that the group was never
 * meant to get. The caller must normalize the ranges afterwards.
 */
export function archive(
  ranges: StateRanges,
  firstOffset: number,
  lastOffset: number,
  state: typeof AVAILABLE | typeof ARCHIVING,
  reason: UnfinishedReason | null,
): void {
  for (const range of ranges.isolate(firstOffset, lastOffset)) {
    if (range.state === state) archiveRange(ranges, range, reason)
  }
}

/**
 * Returns the ranges that the share coordinator has yet to store, and marks them as sent. Locks are never stored, so an
 * acquired record is stored as it was before its acquisition.
 */
export function takeChanges(ranges: StateRanges): StateBatch[] {
  const changes: StateBatch[] = []
  for (const range of ranges.all) {
    if (!range.isChanged) continue
    range.isChanged = false
    const isAcquired = range.state === ACQUIRED
    changes.push({
      firstOffset: range.firstOffset,
      lastOffset: range.lastOffset,
      deliveryState: isAcquired ? AVAILABLE : range.state,
      deliveryCount: isAcquired ? range.deliveryCount - 1 : range.deliveryCount,
    })
  }
  return changes
}

/** Marks offsets as changed, such as those of a failed write, so that the next write has them. */
export function restoreChanges(
  ranges: StateRanges,
  changes: readonly Pick<StateBatch, 'firstOffset' | 'lastOffset'>[],
): void {
  for (const { firstOffset, lastOffset } of changes) {
    for (const range of ranges.isolate(firstOffset, lastOffset)) range.isChanged = true
  }
  ranges.normalize()
}

function accept(ranges: StateRanges, range: StateRange): void {
  unlock(range, ACKNOWLEDGED)
  ranges.onAccepted?.(sizeOf(range))
}

/** In a batch that has all its records, a gap is a record that the member has dealt with in another way. */
function archiveGap(ranges: StateRanges, range: StateRange): void {
  archiveRange(ranges, range, range.isPartlyCompacted ? 'compacted' : null)
}

function release(ranges: StateRanges, range: StateRange, rules: DeliveryRules): void {
  if (range.deliveryCount >= rules.deliveryCountLimit) return giveUp(ranges, range, rules, false)
  const { recordCount } = range.lock!
  unlock(range, AVAILABLE)
  range.lastDeliverySize = recordCount
}

function giveUp(
  ranges: StateRanges,
  range: StateRange,
  rules: DeliveryRules,
  isRejected: boolean,
): void {
  if (!rules.hasDeadLetterQueue)
    return archiveRange(ranges, range, isRejected ? 'rejected' : 'delivery-limit')
  unlock(range, ARCHIVING)
  range.isRejected = isRejected
}

/** The only transition to archived, so that no record leaves its group without a reason. */
function archiveRange(
  ranges: StateRanges,
  range: StateRange,
  reason: UnfinishedReason | null,
): void {
  const { firstOffset, lastOffset } = range
  unlock(range, ARCHIVED)
  if (reason !== null)
    ranges.onUnfinished?.({ reason, count: sizeOf(range), firstOffset, lastOffset })
}

function unlock(range: StateRange, state: number): void {
  range.state = state
  range.lock = undefined
  range.lastDeliverySize = 0
  range.isPartlyCompacted = false
  range.isRejected = false
  range.isChanged = true
}
