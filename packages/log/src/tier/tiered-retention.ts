import { NO_OFFSET, offset, type Offset } from '@samsa/base'
import { LogPostponedError } from '../errors.ts'
import { heldBackFrom } from '../loss/loss.ts'
import type { Flusher } from '../core/flusher.ts'
import type { LogCore } from '../core/log-core.ts'
import { isTooOld, readModifiedMs, removeFirstSegments, STEP_SEGMENTS } from '../core/retention.ts'
import { unlistTieredSegments } from '../core/update-manifest.ts'
import type { Segment } from '../segment/segment.ts'
import { flushBoundary, producerSnapshotAt } from './segment-boundary.ts'

interface RetentionPlan {
  /** How many of the first segments to delete. */
  count: number
  logStartOffset: Offset
  /** Whether the active segment is due too. It must be rolled before it can be copied or deleted. */
  isAll: boolean
}

/** Runs one retention step of a tiered log, in its serial queue. Otherwise like `deleteDueSegments`. */
export async function deleteDueTieredSegments(
  core: LogCore,
  flusher: Flusher,
  highWatermark: Offset,
  nowMs: number,
  onStartOffset: () => void,
): Promise<{ count: number; isAll: boolean }> {
  if (core.isOffline) return { count: 0, isAll: false }
  const plan = await planAndFlush(core, flusher, highWatermark, nowMs).catch((error: unknown) => {
    throw core.failOrPostpone('retention', error)
  })
  if (plan.count === 0) return plan
  const before = core.logStartOffset
  const { baseOffset } = core.segments.at(plan.count)!
  // Raise the log start offset before the manifest records it, so that a crash cannot raise it unannounced.
  core.logStartOffset = offset(Math.max(before, plan.logStartOffset))
  try {
    await unlistTieredSegments(core, baseOffset, plan.logStartOffset)
    // Tiering may have been disabled meanwhile, and then the log start offset cannot be below the first segment.
    await removeFirstSegments(
      core,
      plan.count,
      core.config.isTiered ? plan.logStartOffset : baseOffset,
    )
  } catch (error) {
    throw core.fail('retention', error)
  }
  if (core.logStartOffset > before) onStartOffset()
  return plan
}

/** The producer state and the leader epochs cannot be rebuilt from deleted segments, so they are flushed first. */
async function planAndFlush(
  core: LogCore,
  flusher: Flusher,
  highWatermark: Offset,
  nowMs: number,
): Promise<RetentionPlan> {
  const plan = await planRetention(core, highWatermark, nowMs)
  if (plan.count === 0) return plan
  const { baseOffset } = core.segments.at(plan.count)!
  const keepsRecords = plan.logStartOffset < baseOffset
  if (keepsRecords && (await producerSnapshotAt(core, baseOffset)) === undefined)
    return planRetention(core, NO_OFFSET, nowMs)
  try {
    await flushBoundary(core, flusher, baseOffset)
    return plan
  } catch (error) {
    if (!(error instanceof LogPostponedError)) throw error
    if (!keepsRecords) return plan
    // The disk is full. Free the segments that earlier flushes have passed, so that the next flush can succeed.
    const flushed = core.segments.at(core.segments.floorIndex(core.recoveryPoint - 1))
    const upTo = Math.min(highWatermark, flushed?.baseOffset ?? NO_OFFSET)
    return planRetention(core, upTo, nowMs)
  }
}

/** A record of a copy only makes a segment a candidate. The replica must also have just seen the copy. */
async function planRetention(core: LogCore, upTo: number, nowMs: number): Promise<RetentionPlan> {
  const wanted = await chooseSegments(core, upTo, findCopiedEnd(core), nowMs)
  const wantedEnd = core.segments.at(wanted.count)!.baseOffset
  if (wanted.count === 0 || wantedEnd <= wanted.logStartOffset) return wanted
  const seenEnd = core.copyCheck?.(wantedEnd) ?? 0
  return seenEnd >= wantedEnd ? wanted : chooseSegments(core, upTo, seenEnd, nowMs)
}

/**
 * Chooses the first segments to delete, none of which ends above `upTo`.
 *
 * | a segment | is deleted | the log start offset |
 * | --- | --- | --- |
 * | below the log start offset | always | stays |
 * | beyond `retention.bytes`, counting only local bytes | always, since all earlier records are beyond it too | rises |
 * | older than `retention.ms` | if no remote records precede it, since those may be newer | rises |
 * | beyond `local.retention.*` | if it ends at or below `copiedEnd` | stays |
 */
async function chooseSegments(
  core: LogCore,
  upTo: number,
  copiedEnd: number,
  nowMs: number,
): Promise<RetentionPlan> {
  const { config, logStartOffset, segments, highestRemoteOffset = Infinity } = core
  const plan: RetentionPlan = { count: 0, logStartOffset, isAll: false }
  let laterBytes = core.sizeBytes
  let isAtStart = !core.hasRemoteOnlyRecords
  for (const [index, segment] of segments.all.entries()) {
    const next = segments.at(index + 1)
    const nextOffset = next?.baseOffset ?? core.logEndOffset
    if (nextOffset > upTo || (next === undefined && segment.sizeBytes === 0)) break
    laterBytes -= segment.sizeBytes
    const isBeyond = (bytesMax: number): boolean => bytesMax >= 0 && laterBytes >= bytesMax
    if (next === undefined || nextOffset > plan.logStartOffset) {
      if (segment.sizeBytes === 0) {
        // The segment is in place of lost records, which remote storage may still have.
        isAtStart &&= highestRemoteOffset < segment.baseOffset
        continue
      }
      const isExpired =
        config.isDeleted &&
        (isBeyond(config.retentionBytes) ||
          (isAtStart && (await isTooOld(core, segment, config.retentionMs, nowMs))))
      const isDue =
        isExpired ||
        (!config.isRemoteCopyDisabled &&
          (isBeyond(config.localRetentionBytes) || (await isTooOldForDisk(core, segment, nowMs))))
      if (!isDue) break
      if (next === undefined) return { ...plan, isAll: true }
      if (isExpired) plan.logStartOffset = nextOffset
      else if (nextOffset > copiedEnd) break
    }
    isAtStart = nextOffset <= plan.logStartOffset
    plan.count = index + 1
    if (plan.count >= STEP_SEGMENTS) break
  }
  return plan
}

/** The file's time counts too, because one timestamp in the future would keep this and all later segments on disk. */
async function isTooOldForDisk(core: LogCore, segment: Segment, nowMs: number): Promise<boolean> {
  const { localRetentionMs } = core.config
  if (await isTooOld(core, segment, localRetentionMs, nowMs)) return true
  return localRetentionMs >= 0 && nowMs - (await readModifiedMs(core, segment)) > localRetentionMs
}

/** A transaction whose marker may be lost stays local, because `samsa log repair` needs its batches. */
function findCopiedEnd(core: LogCore): number {
  const { highestRemoteOffset = NO_OFFSET, lacksProducers, losses } = core
  return lacksProducers ? 0 : Math.min(highestRemoteOffset + 1, heldBackFrom(losses))
}
