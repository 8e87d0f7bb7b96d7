import { forEachLimited, offset, type Offset, partitionNameOf } from '@samsa/base'
import type { MetadataEvent } from '../metadata/events.ts'
import {
  chainOf,
  epochAt,
  findGaps,
  gapsIn,
  isWhole,
  type LogShape,
  type OffsetRange,
  overlaps,
  spanOf,
  spansOf,
} from '../metadata/spans.ts'
import { METADATA_TOPIC, type RemoteSegment, SegmentState } from '../metadata/types.ts'
import type { ListedSegment } from '../segments/types.ts'
import { isUnreadableObject, TierError } from '../work/problems.ts'
import { updateOf } from './context.ts'
import { STEP_SEGMENTS } from './delete-segments.ts'
import { inspectCopy } from './inspect-copies.ts'
import { readIntactPartitionObject } from './own-objects.ts'
import { shapeOf, type ReplicaScope } from './replica-scope.ts'

const READS_AT_ONCE = 8

/** Offsets below the local log start that no finished segment has, after a search of the bucket. */
export interface CheckedGap extends OffsetRange {
  /**
   * Readers skip only an `empty` gap, for which the bucket has nothing. For a `damaged` one it has segments that are corrupt
   * or do not fit the log. An `undecided` one is empty too, but may have held the abort marker of earlier records.
   */
  readonly kind: 'empty' | 'damaged' | 'undecided'
}

/**
 * Explains the offsets that are neither local nor in a finished segment. The log start offset may be out of date, or
 * leader epochs or records of the metadata topic may be lost. Only the bucket can tell these apart.
 */
export async function closeGaps(scope: ReplicaScope): Promise<readonly CheckedGap[]> {
  const { context, partition, log, signal } = scope
  const { store } = context.host
  const currentGaps = async (): Promise<OffsetRange[]> => {
    const segments = await context.metadata.catchUp(partition)
    scope.ensureCurrent()
    return findGaps(segments, shapeOf(log))
  }
  const hasGaps = (await currentGaps()).length > 0
  await restoreLostEpochs(scope)
  // Local records lack their epochs too if a start has dropped those before a local gap.
  if (!hasGaps) return restoreEpochs(scope).then(() => [])
  await context.claim.check(signal)
  const stored = await readIntactPartitionObject(store, partition, signal)
  if (stored !== undefined) await raiseStart(scope, stored.logStartOffset)
  await restoreEpochs(scope)
  const searched = await currentGaps()
  if (searched.length === 0) return []
  ensureNoDeletionRuns(scope, searched)
  const found = await findUnrecorded(scope, searched.at(-1)!.to)
  await recordAgain(scope, found.segments, searched)
  const remaining = await currentGaps()
  const others = [
    ...found.segments,
    ...found.damaged,
    ...(context.metadata.segmentsOf(partition)?.finished() ?? []),
  ]
  const gaps: CheckedGap[] = []
  for (const gap of remaining) {
    if (!searched.some(({ from, to }) => from <= gap.from && gap.to <= to)) continue
    if (others.some((segment) => overlaps(segment, gap))) gaps.push({ ...gap, kind: 'damaged' })
    else if (gap.from === log.logStartOffset) await dropFirstGap(scope, gap, found.listed)
    else gaps.push({ ...gap, kind: (await isOpenAt(scope, gap.from)) ? 'undecided' : 'empty' })
  }
  return gaps
}

/**
 * Raises the log start offset past offsets that the bucket has nothing for. With lost metadata, a wrong prefix has nothing
 * either, and the right one's segments would be deleted later. So there must be a sign that the records are really gone:
 * the directory has later segments, or the metadata has recorded the deletion of all.
 */
async function dropFirstGap(
  scope: ReplicaScope,
  { from, to }: OffsetRange,
  listed: readonly ListedSegment[],
): Promise<void> {
  const { context, partition } = scope
  const { store } = context.host
  const segments = await context.metadata.catchUp(partition)
  const isRightDirectory = listed.some(
    ({ segmentId }) => segments.get(segmentId)?.state === SegmentState.COPY_FINISHED,
  )
  const areAllDeleted =
    context.metadata.knows(partition) &&
    segments.all().every(({ state }) => state === SegmentState.DELETE_STARTED)
  if (isRightDirectory || areAllDeleted) return raiseStart(scope, to)
  throw new TierError(
    `offsets ${from} to ${to - 1} are neither in ${METADATA_TOPIC} nor in ${store.directoryOf(partition)} in ` +
      `${store.objects.location}. Give this broker the same bucket and rsm.config.key.prefix as before. If the ` +
      `objects are lost, delete the records below offset ${to}.`,
  )
}

/**
 * A cluster from a backup still lists the segments that have expired since, and consumers would wait at the first one.
 * This raises the log start offset past those that are gone and that the partition object says were deleted.
 */
export async function skipExpiredSegments(scope: ReplicaScope): Promise<void> {
  const { context, log, partition, signal } = scope
  const { store } = context.host
  const stored = await readIntactPartitionObject(store, partition, signal)
  if (stored === undefined || stored.logStartOffset <= log.logStartOffset) return
  const segments = (await context.metadata.catchUp(partition)).finished()
  let start = log.logStartOffset
  for (const span of chainOf(spansOf(segments, shapeOf(log)), start)) {
    if (span.startOffset > start || span.endOffset >= stored.logStartOffset) break
    if ((await inspectCopy(store, span.segment, signal)) === undefined) break
    start = offset(span.endOffset + 1)
  }
  await raiseStart(scope, start)
}

/** Whether a transaction may be open after the segment that ends before this offset. */
async function isOpenAt(
  { context, log, partition, signal }: ReplicaScope,
  at: Offset,
): Promise<boolean> {
  const { store } = context.host
  const before = context.metadata.segmentsOf(partition)?.containing(offset(at - 1)) ?? []
  const segment = spansOf(before, shapeOf(log)).find(isWhole)?.segment
  if (segment === undefined) return true
  const manifest = await store.readManifest(segment, signal)
  const snapshot = await store.readIndex(segment, manifest, 'producerSnapshot', signal)
  return log.tier.findOpenTransactions(snapshot).length > 0
}

/** A segment that is recorded again while its deletion is in flight would count as a copy, and have no objects. */
function ensureNoDeletionRuns(
  { context, partition }: ReplicaScope,
  gaps: readonly OffsetRange[],
): void {
  const nowMs = context.host.clock.wallMs()
  const isRunning = (segment: RemoteSegment): boolean =>
    segment.state === SegmentState.DELETE_STARTED &&
    Math.abs(nowMs - segment.eventTimestampMs) < context.settleMs &&
    gaps.some((gap) => overlaps(segment, gap))
  if (context.metadata.segmentsOf(partition)?.all().some(isRunning))
    throw new TierError('segments that the log needs were marked for deletion a moment ago.')
}

/** Never passes the local log start, so that no local record is deleted because of what the bucket says. */
async function raiseStart(scope: ReplicaScope, to: Offset): Promise<void> {
  scope.ensureCurrent()
  const start = offset(Math.min(to, scope.log.localLogStartOffset))
  if (start > scope.log.logStartOffset) await scope.log.deleteRecordsBefore(start)
}

export async function restoreEpochs(scope: ReplicaScope): Promise<void> {
  const { context, log, signal } = scope
  const { store } = context.host
  const known = log.tier.leaderEpochs[0]?.startOffset ?? log.localLogStartOffset
  if (known <= log.logStartOffset) return
  const at = offset(known - 1)
  const candidates = context.metadata.segmentsOf(scope.partition)?.containing(at) ?? []
  // An offset with its leader epoch identifies all earlier records. Two epochs would mean two histories.
  if (new Set(candidates.map(({ leaderEpochs }) => epochAt(leaderEpochs, at))).size !== 1) return
  const segment = candidates[0]!
  const manifest = await store.readManifest(segment, signal)
  const checkpoint = await store.readIndex(segment, manifest, 'leaderEpoch', signal)
  scope.ensureCurrent()
  log.tier.restoreEarlierEpochs(checkpoint)
}

/** Recovery lets the epoch after a local gap begin there. If the bucket has it earlier, the gap's copy is this log's. */
async function restoreLostEpochs(scope: ReplicaScope): Promise<void> {
  const { context, log, partition, signal } = scope
  const { store } = context.host
  for (const gap of log.tier.lostGaps()) {
    const next = log.tier.leaderEpochs.find(({ startOffset }) => startOffset === gap.to)
    if (next === undefined || next === log.tier.leaderEpochs[0]) continue
    const [last, segments] = [offset(gap.to - 1), context.metadata.segmentsOf(partition)]
    const segment = [last, next.startOffset]
      .flatMap(
        (at) =>
          segments?.containing(at).filter((it) => epochAt(it.leaderEpochs, at) === next.epoch) ??
          [],
      )
      .at(0)
    if (segment === undefined) continue
    const manifest = await store.readManifest(segment, signal)
    const checkpoint = await store.readIndex(segment, manifest, 'leaderEpoch', signal)
    scope.ensureCurrent()
    log.tier.addEpochsIn(gap, checkpoint)
  }
}

interface Unrecorded {
  /** All segments in the directory, recorded or not. */
  readonly listed: readonly ListedSegment[]
  readonly segments: RemoteSegment[]
  readonly damaged: { readonly startOffset: Offset; readonly endOffset: Offset }[]
}

/** Lists the segments below `to` that have a manifest, and so were uploaded completely, but are not finished. */
async function findUnrecorded(scope: ReplicaScope, to: Offset): Promise<Unrecorded> {
  const { context, partition } = scope
  const listing = (await context.host.store.listSegments(partition, scope.signal)).segments
  const recorded = await context.metadata.catchUp(partition)
  const found: Unrecorded = { listed: listing, segments: [], damaged: [] }
  const candidates = listing.filter(
    ({ manifest, startOffset, segmentId }) =>
      manifest !== undefined &&
      startOffset < to &&
      recorded.get(segmentId)?.state !== SegmentState.COPY_FINISHED,
  )
  await forEachLimited(candidates, READS_AT_ONCE, async (listed) => {
    // One corrupt response must not make a segment look damaged.
    const segment = (await readSegment(scope, listed)) ?? (await readSegment(scope, listed))
    const customMetadata = recorded.get(listed.segmentId)?.customMetadata ?? null
    if (segment !== undefined) return void found.segments.push({ ...segment, customMetadata })
    const { startOffset } = listed
    const next = listing.find((other) => other.startOffset > startOffset)?.startOffset ?? to
    found.damaged.push({ startOffset, endOffset: offset(next - 1) })
  })
  found.segments.sort((one, other) => one.startOffset - other.startOffset)
  return found
}

async function readSegment(
  { context, partition, signal }: ReplicaScope,
  listed: ListedSegment,
): Promise<RemoteSegment | undefined> {
  try {
    const { info, sizeBytes, storedBytes, indexes } = await context.host.store.readManifest(
      listed,
      signal,
    )
    if (
      listed.log?.sizeBytes !== storedBytes.log ||
      listed.indexes?.sizeBytes !== storedBytes.indexes
    )
      return undefined
    const isTransactionIndexEmpty = (indexes.transaction?.sizeBytes ?? 0) === 0
    const name = { ...partition, segmentId: listed.segmentId, startOffset: listed.startOffset }
    const state = SegmentState.COPY_STARTED
    return { ...info, ...name, sizeBytes, customMetadata: null, isTransactionIndexEmpty, state }
  } catch (error) {
    if (isUnreadableObject(error)) return undefined
    throw error
  }
}

/**
 * Fills the gaps with the segments that were uploaded last. A cluster that is restored from a backup uses leader epochs
 * again, so only the time tells its segments from those of the history that it lost.
 */
function chooseNewest(
  found: readonly RemoteSegment[],
  gaps: readonly OffsetRange[],
  log: LogShape,
): RemoteSegment[] {
  const chosen: RemoteSegment[] = []
  let open = gaps
  const byTime = found.toSorted((one, other) => one.eventTimestampMs - other.eventTimestampMs)
  for (const segment of byTime.toReversed()) {
    const span = spanOf(segment, log)
    if (span === undefined || !open.some((gap) => overlaps(span, gap))) continue
    chosen.push(segment)
    open = open.flatMap((gap) => gapsIn([span], gap))
  }
  return chosen.toReversed()
}

async function recordAgain(
  scope: ReplicaScope,
  found: readonly RemoteSegment[],
  gaps: readonly OffsetRange[],
): Promise<void> {
  const { context, partition } = scope
  const needed = chooseNewest(found, gaps, shapeOf(scope.log))
  for (let at = 0; at < needed.length; at += STEP_SEGMENTS) {
    scope.ensureCurrent()
    // The first record ends a deletion that was started. It is ignored in any other state.
    const events = needed
      .slice(at, at + STEP_SEGMENTS)
      .flatMap((segment): MetadataEvent[] => [
        updateOf(context, segment, SegmentState.DELETE_FINISHED),
        { type: 'segment', value: segment },
        updateOf(context, segment, SegmentState.COPY_FINISHED),
      ])
    await context.metadata.write(partition, events)
  }
  if (needed.length === 0) return
  const fields = { partition: partitionNameOf(partition), segments: needed.length }
  context.host.logger.log(
    'warn',
    'recorded remote segments that the metadata topic had lost',
    fields,
  )
}
