import { offset, type Offset } from '@samsa/base'
import { BatchView, MAGIC_V2, RECORD_BATCH_OVERHEAD } from '@samsa/protocol'
import type { LogCore } from '../partition/log-core.ts'
import type { Log } from '../partition/log.ts'
import { largestTimestampOf } from '../partition/retention.ts'
import { FIRST_TIMESTAMP_UNKNOWN, type Segment } from '../segment/segment.ts'

/** Which part of a compacted log may be cleaned now, and how badly it has to be. */
export interface CleanablePart {
  readonly log: Log
  readonly firstDirtyOffset: Offset
  /** Where the first segment begins that has to stay as it is. */
  readonly endOffset: Offset
  readonly dirtyBytes: number
  /** Share of `dirtyBytes` in those and all that was cleaned before. */
  readonly dirtyRatio: number
  /** For how long a record has been older than `max.compaction.lag.ms`; 0 when none is. */
  readonly delayMs: number
}

/**
 * Undefined where there is nothing to clean. Never the active segment, never one that reaches beyond the
 * last stable offset, none with records younger than `min.compaction.lag.ms`. Rejects with `DiskError`.
 */
export async function cleanablePartOf(
  log: Log,
  lastStableOffset: Offset,
  nowMs: number,
): Promise<CleanablePart | undefined> {
  const { core } = log
  const { all, length } = core.segments
  const firstDirtyOffset = knownFirstDirtyOffset(core)
  const first = Math.max(0, core.segments.floorIndex(firstDirtyOffset))
  const stable = core.segments.floorIndex(lastStableOffset)
  const candidates = all.slice(first, Math.min(stable, length - 1))
  const dirty = await oldEnough(core, candidates, nowMs)
  const dirtyBytes = sizeOf(dirty)
  if (dirtyBytes === 0) return undefined
  const cleanBytes = sizeOf(all.filter(({ baseOffset }) => baseOffset < firstDirtyOffset))
  return {
    log,
    firstDirtyOffset,
    endOffset: all[first + dirty.length]!.baseOffset,
    dirtyBytes,
    dirtyRatio: dirtyBytes / (cleanBytes + dirtyBytes),
    delayMs: await delayOf(core, dirty, nowMs),
  }
}

/** While there is damage, cleanings go on where the last one has ended. */
function knownFirstDirtyOffset(core: LogCore): Offset {
  const stored = storedFirstDirtyOffset(core)
  const isAhead = core.cleanedAroundTo > stored && core.firstDamaged !== undefined
  return isAhead ? core.cleanedAroundTo : stored
}

/**
 * What is checkpointed after a cleaning up to `cleanedTo`. It does not pass a damaged segment: once that can be
 * read again, its keys and the tombstones behind it have yet to meet.
 */
export function checkpointAfter(core: LogCore, cleanedTo: Offset): Offset {
  const damagedFrom = core.firstDamaged?.baseOffset ?? cleanedTo
  return offset(Math.min(cleanedTo, Math.max(storedFirstDirtyOffset(core), damagedFrom)))
}

/** Where the checkpointed one cannot be true, everything is dirty. */
function storedFirstDirtyOffset({
  firstDirtyOffset,
  logStartOffset,
  logEndOffset,
}: LogCore): Offset {
  const isPossible = firstDirtyOffset >= logStartOffset && firstDirtyOffset <= logEndOffset
  return isPossible ? firstDirtyOffset : logStartOffset
}

/** Of closed segments, whatever may be cleaned of them now. */
export function uncleanedBytesOf(core: LogCore): number {
  const { all, length } = core.segments
  const first = Math.max(0, core.segments.floorIndex(knownFirstDirtyOffset(core)))
  return sizeOf(all.slice(first, length - 1))
}

function sizeOf(segments: readonly Segment[]): number {
  return segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
}

async function oldEnough(
  core: LogCore,
  segments: readonly Segment[],
  nowMs: number,
): Promise<readonly Segment[]> {
  const { minCompactionLagMs } = core.config
  if (minCompactionLagMs === 0) return segments
  for (const [index, segment] of segments.entries()) {
    if ((await largestTimestampOf(core, segment)) > nowMs - minCompactionLagMs) {
      return segments.slice(0, index)
    }
  }
  return segments
}

async function delayOf(core: LogCore, dirty: readonly Segment[], nowMs: number): Promise<number> {
  const cleanUntilMs = nowMs - core.config.maxCompactionLagMs
  if (cleanUntilMs <= 0) return 0
  let earliestMs = cleanUntilMs
  for (const segment of dirty) {
    const firstMs = await firstTimestampOf(core, segment)
    if (firstMs > 0) earliestMs = Math.min(earliestMs, firstMs)
  }
  return cleanUntilMs - earliestMs
}

async function firstTimestampOf({ environment }: LogCore, segment: Segment): Promise<number> {
  if (segment.firstTimestamp !== FIRST_TIMESTAMP_UNKNOWN) return segment.firstTimestamp
  const descriptor = await environment.files.open(segment.log, 'write')
  const header = new Uint8Array(RECORD_BATCH_OVERHEAD)
  const count = environment.disk.readNow(descriptor, header, 0)
  const batch = new BatchView(header)
  return count === header.length && batch.magic === MAGIC_V2 ? batch.maxTimestamp : -1
}
