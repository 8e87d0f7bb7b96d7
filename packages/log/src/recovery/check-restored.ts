import { offset, type Offset } from '@samsa/base'
import type { BatchView } from '@samsa/protocol'
import { LogRestoreConflictError } from '../errors.ts'
import type { LogCore } from '../partition/log-core.ts'
import { type TrackedGap, untrackedGapOf } from '../partition/tracked-gap.ts'
import { ProducerState } from '../producer/producer-state.ts'
import { readRecordIdentities, UNDECODABLE } from './record-identities.ts'
import { replayProducers } from './replay-producers.ts'
import { mayOverlap, mayRepeat, RetryScan, type ScannedBatch } from './retry-scan.ts'

/** Limits the possible retries that are in memory at a time. */
export const SCAN_STEP_OFFSETS = 100_000

/**
 * Rejects with `LogRestoreConflictError` if batches that were missing at the previous start are back, and the log now
 * has both a lost record and its retry. That happens if the loss was accepted, no snapshot had the lost sequences, or
 * the producer changed its ID or epoch. `RetryScan` selects batches by their headers, and their records decide.
 * Call before `trackGaps` replaces the manifest's gaps. Also rejects like `checkSkippedOffsets`, and with `DiskError`.
 */
export async function checkRestored(core: LogCore): Promise<void> {
  const known = core.gaps.length > 0 ? core.gaps : findUnlistedGaps(core)
  // The gaps of a compacted log have no `foundAt`; `checkSegmentsInGaps` covers them.
  const gaps = known.filter((gap) => gap.foundAt !== undefined)
  if (core.config.isTiered) await checkSkippedOffsets(core, gaps)
  if (!(await hasRestoredBatch(core, gaps))) return
  const pair = await findRepeatedBatch(core, gaps)
  if (pair === undefined) return
  // A manifest that is written during the shutdown must make the next start fail too.
  core.gaps = known
  const [original, retry] = pair
  const restored = original.isRestored ? original : retry
  throw new LogRestoreConflictError(
    segmentPathOf(core, restored.baseOffset),
    'a producer may have retried one of its batches: consumers would read it at ' +
      `offsets ${original.baseOffset} and ${retry.baseOffset}`,
  )
}

/** Rejects a restore into `ListedGap.skipped`, because those offsets count as copied and would not be uploaded again. */
async function checkSkippedOffsets(core: LogCore, gaps: readonly TrackedGap[]): Promise<void> {
  for (const { from, to } of gaps.flatMap((gap) => gap.skipped ?? [])) {
    const scan = new DataBatchScan(offset(Math.max(from, core.logStartOffset)))
    await replayProducers(core.environment, core.segments, core.config, scan, offset(to))
    if (scan.firstOffset === undefined) continue
    throw new LogRestoreConflictError(
      segmentPathOf(core, scan.firstOffset),
      'its loss was accepted and remote storage skips its offsets: local retention would delete its records again',
    )
  }
}

/** Finds the first batch with data. Markers and empty batches do not count, because `samsa log repair` writes them into gaps. */
class DataBatchScan extends ProducerState {
  firstOffset: Offset | undefined = undefined

  override replay(batch: BatchView): undefined {
    if (!batch.isControl && batch.recordsCount > 0) this.firstOffset ??= batch.baseOffset
  }
}

function segmentPathOf({ environment, segments }: LogCore, at: number): string {
  return environment.disk.absolutePath(segments.at(segments.floorIndex(at))!.log.path)
}

/** Without a manifest, `lost-records` still has the gaps, but not when they were found. Assumes the earliest offset. */
function findUnlistedGaps(core: LogCore): TrackedGap[] {
  if (core.manifest !== undefined || core.config.isCompacted) return []
  // Replication fills a pending gap, and that is not a restore.
  const lost = core.lostRanges().filter(({ isGap, state }) => isGap && state === 'lost')
  return lost.map(({ from, to }) => untrackedGapOf({ from, to, foundAt: to }))
}

async function hasRestoredBatch(core: LogCore, gaps: readonly TrackedGap[]): Promise<boolean> {
  const scan = new RetryScan(gaps)
  for (const { from, to } of gaps.flatMap((gap) => gap.missing)) {
    scan.endOffset = offset(Math.max(from, core.logStartOffset))
    await replayProducers(core.environment, core.segments, core.config, scan, offset(to))
    if (scan.originals.size > 0) return true
  }
  return false
}

type Pair = readonly [original: ScannedBatch, retry: ScannedBatch]

async function findRepeatedBatch(
  core: LogCore,
  gaps: readonly TrackedGap[],
): Promise<Pair | undefined> {
  const { config, environment, logEndOffset, logStartOffset, segments } = core
  const scan = new RetryScan(gaps)
  // A producer's batches before the gap limit how many of its records can have been in flight.
  const start = Math.min(...gaps.map(({ from }) => from)) - SCAN_STEP_OFFSETS
  scan.endOffset = offset(Math.max(start, logStartOffset))
  while (scan.endOffset < logEndOffset) {
    const upTo = offset(Math.min(scan.endOffset + SCAN_STEP_OFFSETS, logEndOffset))
    await replayProducers(environment, segments, config, scan, upTo)
    if (scan.retries.length === 0) continue
    const [originals, retries] = [[...scan.originals], scan.retries.splice(0)]
    // A retry keeps the order of the records, so if two batches overlap, one contains the first record of the other.
    const pair =
      (await findFirstRecord(core, originals, retries)) ??
      (await findFirstRecord(core, retries, originals))
    if (pair !== undefined) return pair
  }
  return undefined
}

function findPair(batch: ScannedBatch, matches: readonly ScannedBatch[]): Pair | undefined {
  for (const match of matches) {
    if (mayRepeat(batch, match)) return [batch, match]
    if (mayRepeat(match, batch)) return [match, batch]
  }
  return undefined
}

/** Searches `others` for the first record of any of `batches`. Only one batch's records are in memory at a time. */
async function findFirstRecord(
  core: LogCore,
  batches: readonly ScannedBatch[],
  others: readonly ScannedBatch[],
): Promise<Pair | undefined> {
  if (batches.length === 0 || others.length === 0) return undefined
  const byIdentity = new Map<string, ScannedBatch[]>()
  for (const batch of batches) {
    for (const identity of await readRecordIdentities(core, batch, 1)) {
      if (!byIdentity.has(identity)) byIdentity.set(identity, [])
      byIdentity.get(identity)!.push(batch)
    }
  }
  for (const other of others) {
    for (const identity of await readRecordIdentities(core, other, Infinity)) {
      // Consumers may be able to read a batch that exceeds the decompression limit, so assume that it is a duplicate.
      const matches =
        identity === UNDECODABLE
          ? batches.filter((it) => mayOverlap(other, it))
          : (byIdentity.get(identity) ?? [])
      const pair = findPair(other, matches)
      if (pair !== undefined) return pair
    }
  }
  return undefined
}
