import { forEachLimited, offset, type Offset, partitionNameOf } from '@samsa/base'
import type { MetadataEvent } from '../metadata/events.ts'
import type { PartitionSegments } from '../metadata/partition-segments.ts'
import {
  chainOf,
  epochAt,
  gapsIn,
  type LogShape,
  type OffsetRange,
  overlaps,
  spanOf,
  spansOf,
} from '../metadata/spans.ts'
import { type RemoteSegment, SegmentState } from '../metadata/types.ts'
import type { ListedSegment } from '../segments/types.ts'
import { codeOf, TierError } from '../work/problems.ts'
import { updateOf } from './context.ts'
import { STEP_SEGMENTS } from './delete-segments.ts'
import { readIntactPartitionObject } from './own-objects.ts'
import { shapeOf, type Term } from './term.ts'

const READS_AT_ONCE = 8

/** Offsets below the local log start that no finished segment has, after a look into the bucket. */
export interface CheckedGap extends OffsetRange {
  /** Whether the bucket has nothing for it. Otherwise it has segments that are damaged or do not fit the log. */
  readonly isEmpty: boolean
}

export function findGaps(segments: PartitionSegments, log: LogShape): OffsetRange[] {
  const chain = chainOf(spansOf(segments.finished(), log), log.logStartOffset)
  return gapsIn(chain, { from: log.logStartOffset, to: log.localLogStartOffset })
}

/**
 * Explains the offsets that are neither local nor in a finished segment. The log start offset may be out of date, or
 * leader epochs or records of the metadata topic may be lost. Only the bucket can tell these apart.
 */
export async function closeGaps(term: Term): Promise<readonly CheckedGap[]> {
  const { context, partition, log, signal } = term
  const { store } = context.host
  const currentGaps = async (): Promise<OffsetRange[]> => {
    const segments = await context.metadata.catchUp(partition)
    term.ensureCurrent()
    return findGaps(segments, shapeOf(log))
  }
  if ((await currentGaps()).length === 0) return []
  await context.claim.check(signal)
  const stored = await readIntactPartitionObject(store, partition, signal)
  if (stored !== undefined) await raiseStart(term, stored.logStartOffset)
  await restoreEpochs(term)
  const searched = await currentGaps()
  if (searched.length === 0) return []
  ensureNoDeletionRuns(term, searched)
  const found = await findUnrecorded(term, searched.at(-1)!.to)
  await recordAgain(term, found.segments, searched)
  const remaining = await currentGaps()
  const others = [
    ...found.segments,
    ...found.damaged,
    ...(context.metadata.segmentsOf(partition)?.finished() ?? []),
  ]
  const gaps = remaining
    .filter((gap) => searched.some(({ from, to }) => from <= gap.from && gap.to <= to))
    .map((gap) => ({ ...gap, isEmpty: !others.some((segment) => overlaps(segment, gap)) }))
  if (gaps[0]?.isEmpty === true && gaps[0].from === log.logStartOffset)
    await raiseStart(term, gaps.shift()!.to)
  return gaps
}

/** A segment that is recorded again while its deletion is on its way would count as a copy, and have no objects. */
function ensureNoDeletionRuns({ context, partition }: Term, gaps: readonly OffsetRange[]): void {
  const nowMs = context.host.clock.wallMs()
  const isRunning = (segment: RemoteSegment): boolean =>
    segment.state === SegmentState.DELETE_STARTED &&
    Math.abs(nowMs - segment.eventTimestampMs) < context.settleMs &&
    gaps.some((gap) => overlaps(segment, gap))
  if (context.metadata.segmentsOf(partition)?.all().some(isRunning))
    throw new TierError('some of them were marked for deletion a moment ago.')
}

/** Never passes the local log start, so that no local record is deleted because of what the bucket says. */
async function raiseStart(term: Term, to: Offset): Promise<void> {
  term.ensureCurrent()
  const start = offset(Math.min(to, term.log.localLogStartOffset))
  if (start > term.log.logStartOffset) await term.log.deleteRecordsBefore(start)
}

async function restoreEpochs(term: Term): Promise<void> {
  const { context, log, signal } = term
  const { store } = context.host
  const known = log.tier.leaderEpochs[0]?.startOffset ?? log.localLogStartOffset
  if (known <= log.logStartOffset) return
  const at = offset(known - 1)
  const candidates = context.metadata.segmentsOf(term.partition)?.containing(at) ?? []
  // An offset with its leader epoch identifies all earlier records. Two epochs would mean two histories.
  if (new Set(candidates.map(({ leaderEpochs }) => epochAt(leaderEpochs, at))).size !== 1) return
  const segment = candidates[0]!
  const manifest = await store.readManifest(segment, signal)
  const checkpoint = await store.readIndex(segment, manifest, 'leaderEpoch', signal)
  term.ensureCurrent()
  log.tier.restoreEarlierEpochs(checkpoint)
}

interface Unrecorded {
  readonly segments: RemoteSegment[]
  readonly damaged: { readonly startOffset: Offset; readonly endOffset: Offset }[]
}

/** Lists the segments below `to` that have a manifest, and so were uploaded completely, but are not finished. */
async function findUnrecorded(term: Term, to: Offset): Promise<Unrecorded> {
  const { context, partition } = term
  const listing = (await context.host.store.listSegments(partition, term.signal)).segments
  const recorded = await context.metadata.catchUp(partition)
  const found: Unrecorded = { segments: [], damaged: [] }
  const candidates = listing.filter(
    ({ manifest, startOffset, segmentId }) =>
      manifest !== undefined &&
      startOffset < to &&
      recorded.get(segmentId)?.state !== SegmentState.COPY_FINISHED,
  )
  await forEachLimited(candidates, READS_AT_ONCE, async (listed) => {
    // One corrupt response must not make a segment look damaged.
    const segment = (await readSegment(term, listed)) ?? (await readSegment(term, listed))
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
  { context, partition, signal }: Term,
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
    if (String(codeOf(error)).startsWith('REMOTE_OBJECT_')) return undefined
    throw error
  }
}

async function recordAgain(
  term: Term,
  found: readonly RemoteSegment[],
  gaps: readonly OffsetRange[],
): Promise<void> {
  const { context, partition } = term
  const log = shapeOf(term.log)
  const needed = found.filter((segment) => {
    const span = spanOf(segment, log)
    return span !== undefined && gaps.some((gap) => overlaps(span, gap))
  })
  for (let at = 0; at < needed.length; at += STEP_SEGMENTS) {
    term.ensureCurrent()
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
