import { type RemoteSegment, SegmentState } from '../metadata/types.ts'
import type { RemotePartition } from '../segments/types.ts'
import { TierError } from '../work/problems.ts'
import { confirmImage, type TaskContext, updateOf } from './context.ts'

/** The segments of one step, after which the caller decides again. */
export const STEP_SEGMENTS = 300

/**
 * Deletes recorded segments: marks them, deletes their objects, and records that. The caller has checked that this
 * cluster owns the directory. `ensureStillDue` throws if the reason for the deletion no longer holds.
 */
export async function deleteSegments(
  context: TaskContext,
  partition: RemotePartition,
  segments: readonly RemoteSegment[],
  signal: AbortSignal,
  ensureStillDue: () => void,
): Promise<void> {
  const { metadata, host } = context
  await context.ownership.checkBeforeDeletion(signal)
  const startMs = host.clock.wallMs()
  ensureStillDue()
  const marks = segments
    .filter(({ state }) => state !== SegmentState.DELETE_STARTED)
    .map((segment) => updateOf(context, segment, SegmentState.DELETE_STARTED))
  const recorded = await (marks.length > 0
    ? metadata.write(partition, marks)
    : metadata.catchUp(partition))
  // Until the marks were written, tiering could be enabled again, and a new leader could rely on these segments.
  if (marks.length > 0) await confirmImage(context, signal)
  ensureStillDue()
  const marked = segments
    .flatMap(({ segmentId }) => recorded.get(segmentId) ?? [])
    .filter(({ state }) => state === SegmentState.DELETE_STARTED)
  context.count(partition.topic, 'deleteRequests', marked.length)
  const failures = await host.store.delete(marked, signal).catch((error: unknown) => {
    context.count(partition.topic, 'deleteErrors', marked.length)
    throw error
  })
  context.count(partition.topic, 'deleteErrors', failures.length)
  // A retried request of a recent upload may still create an object, so such a segment is deleted once more later.
  const isRecent = ({ state, eventTimestampMs }: RemoteSegment): boolean =>
    state === SegmentState.COPY_FINISHED && Math.abs(startMs - eventTimestampMs) < context.settleMs
  const remaining = [...failures.map(({ segment }) => segment), ...segments.filter(isRecent)]
  const remainingIds = new Set(remaining.map(({ segmentId }) => segmentId))
  const ends = marked
    .filter(({ segmentId }) => !remainingIds.has(segmentId))
    .map((segment) => updateOf(context, segment, SegmentState.DELETE_FINISHED))
  if (ends.length > 0) await metadata.write(partition, ends)
  if (failures.length > 0) throw new TierError(failures[0]!.message)
}
