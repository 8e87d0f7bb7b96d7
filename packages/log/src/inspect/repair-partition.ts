import {
  type Disk,
  offset,
  type Offset,
  syncFile,
  transferred,
  writeFully,
  writeNewFile,
  ZERO_UUID,
} from '@samsa/base'
import { writeLeaderEpochs } from '../checkpoint/leader-epoch-checkpoint.ts'
import { type LostRange, writeLostRanges } from '../checkpoint/lost-records-file.ts'
import { defaultLogConfig } from '../config.ts'
import { unlinkIfThere } from '../files/small-files.ts'
import {
  CLEANED_SUFFIX,
  INDEX_SUFFIX,
  LOG_SUFFIX,
  offsetFileName,
  partitionOfDirectoryName,
  TIME_INDEX_SUFFIX,
} from '../files/names.ts'
import { openPartitionLog } from '../manager/open-partition-log.ts'
import { checkSegmentsInGaps, findFirstGap, mergeRanges } from '../manifest/compare-segments.ts'
import { removeLostMarkers } from '../manifest/lost-markers-file.ts'
import { removeManifest } from '../manifest/manifest-file.ts'
import type { OffsetRange } from '../manifest/offset-range.ts'
import { takeCleanShutdown } from '../meta/clean-shutdown.ts'
import type { LogDependencies } from '../options.ts'
import { Log } from '../partition/log.ts'
import { untrackedGapOf } from '../partition/tracked-gap.ts'
import {
  type EndedTransaction,
  planRepair,
  type RepairPlan,
  type SegmentPlan,
} from './plan-repair.ts'
import {
  type DirectorySurvey,
  type PartitionSurvey,
  surveyDirectory,
  surveyPartition,
} from './survey.ts'

/** The result of repairing a partition: how much data was discarded, and the new log end offset. */
export interface RepairedPartition {
  /** Number of unreadable byte ranges. */
  readonly faults: number
  readonly lostBytes: number
  /** The offsets whose loss the repair has accepted. */
  readonly lostOffsets: readonly OffsetRange[]
  readonly transactions: readonly EndedTransaction[]
  readonly endOffset: Offset
}

const COPY_BYTES = 1_048_576
const ignore = (): void => {}

/** Returns the transactions whose markers `repairPartition` would write. Writes nothing, and rejects like it. */
export async function previewRepair(
  dependencies: LogDependencies,
  directory: string,
  name: string,
): Promise<readonly EndedTransaction[]> {
  const { disk } = dependencies.doors
  const found = await surveyDirectory(disk, directory, ignore)
  const survey = await surveyPartition(disk, found, name, ignore)
  await rejectRestoredSegments(disk, found, survey)
  return (await planRepair(disk, dependencies, survey)).transactions
}

/**
 * Repairs a partition and accepts what it has lost: removes unreadable bytes from its segments, writes lost
 * transaction markers again, then scans the whole log to rebuild the indexes, leader epochs, producer state and
 * manifest. No other process may use the directory. After a crash midway, the repair must be run again. Rejects with
 * `DiskError`, `LogOldFormatError`, `LogMarkersLostError` or `LogRestoreConflictError`.
 */
export async function repairPartition(
  dependencies: LogDependencies,
  directory: string,
  name: string,
): Promise<RepairedPartition> {
  const { disk } = dependencies.doors
  const found = await surveyDirectory(disk, directory, ignore)
  const survey = await surveyPartition(disk, found, name, ignore)
  await rejectRestoredSegments(disk, found, survey)
  const plan = await planRepair(disk, dependencies, survey)
  const known = found.lost.filter(({ partition }) => partition === name)
  const lostOffsets = mergeRanges([...known, ...survey.gaps, ...plan.gaps], survey.logStartOffset)
  const others = found.lost.filter(({ partition }) => partition !== name)
  const record = (state: LostRange['state'], kept: readonly LostRange[]): Promise<void> => {
    const ranges = lostOffsets.map((range) => ({ ...range, partition: name, isGap: true, state }))
    return writeLostRanges(disk, directory, [...others, ...kept, ...ranges])
  }
  // Record the loss before its evidence is removed. The earlier lines stay until the markers are written, because a
  // repair that is run again needs them.
  await record(
    'repairing',
    known.filter(({ state }) => state !== 'repairing'),
  )
  const lostBytes = plan.segments.reduce((sum, segment) => sum + segment.lostBytes, 0)
  // Apache Kafka does not read the list of lost records. Without the clean shutdown marker, its controller does not
  // assume that this replica is complete either.
  if (lostBytes > 0) await takeCleanShutdown(disk, directory)
  let endOffset = offset(0)
  if (survey.exists) {
    await rewriteSegments(disk, survey, plan)
    await record('repairing', [])
    await removeLostMarkers(disk, survey.path)
    // The epochs of remote records cannot be rebuilt, and only the manifest's copy has a checksum.
    if (survey.manifest?.isTiered === true && !survey.isBehind) {
      await writeLeaderEpochs(disk, survey.path, survey.manifest.epochs)
    }
    await removeManifest(disk, survey.path)
    endOffset = await recover(dependencies, directory, survey)
  }
  // If the partition has other replicas, the next start copies it from the leader.
  await record('repaired', [])
  const { faults, transactions } = plan
  return { faults, lostBytes, lostOffsets, transactions, endOffset }
}

/** A repair lists every segment, after which a start could not tell that a compacted one was restored. */
async function rejectRestoredSegments(
  disk: Disk,
  { lost }: DirectorySurvey,
  survey: PartitionSurvey,
): Promise<void> {
  // An interrupted repair may have written markers into a gap.
  if (lost.some(({ partition, state }) => partition === survey.name && state === 'repairing'))
    return
  await checkSegmentsInGaps(disk, survey.manifest, survey)
}

async function rewriteSegments(
  disk: Disk,
  survey: PartitionSurvey,
  { segments }: RepairPlan,
): Promise<void> {
  const { logStartOffset, manifest, path, sizes } = survey
  const firstGap = findFirstGap(manifest, survey, logStartOffset)
  const fileOf = (base: number, suffix: string): string => `${path}/${offsetFileName(base, suffix)}`
  // An empty first segment keeps the log start offset, which followers would otherwise raise too.
  if (firstGap !== undefined && firstGap.from < (segments[0]?.baseOffset ?? 0)) {
    await writeNewFile(disk, fileOf(firstGap.from, LOG_SUFFIX), [])
  }
  for (const { baseOffset, lostBytes, pieces: all } of segments) {
    if (!sizes.has(baseOffset)) await writeNewFile(disk, fileOf(baseOffset, LOG_SUFFIX), [])
    const pieces = all.filter((piece) => 'end' in piece || piece.markers.length > 0)
    if (lostBytes === 0 && pieces.every((piece) => 'end' in piece)) continue
    // Delete the indexes that refer to positions first, so that they are never used with the rewritten segment. The
    // transaction index stays, because a repair that is run again needs it.
    for (const suffix of [INDEX_SUFFIX, TIME_INDEX_SUFFIX]) {
      await unlinkIfThere(disk, fileOf(baseOffset, suffix))
    }
    await rewriteLogFile(disk, fileOf(baseOffset, LOG_SUFFIX), pieces)
    await disk.syncDirectory(path)
  }
}

/** Replaces the content of a segment's `.log` file. If only its tail is removed, the file is truncated in place. */
async function rewriteLogFile(
  disk: Disk,
  log: string,
  pieces: SegmentPlan['pieces'],
): Promise<void> {
  const [first = { position: 0, end: 0 }] = pieces
  if (pieces.length < 2 && 'end' in first && first.position === 0) {
    const file = await disk.open(log, 'write')
    await disk.truncate(file, first.end)
    await syncFile(disk, file)
    return disk.close(file)
  }
  const source = await disk.open(log, 'read')
  const target = await disk.open(log + CLEANED_SUFFIX, 'create')
  await disk.truncate(target, 0)
  const buffer = new Uint8Array(COPY_BYTES)
  let written = 0
  const append = async (bytes: Uint8Array): Promise<void> => {
    await writeFully(disk, target, bytes, written)
    written += bytes.length
  }
  for (const piece of pieces) {
    if (!('end' in piece)) {
      await append(Buffer.concat(piece.markers))
      continue
    }
    for (let at = piece.position; at < piece.end;) {
      const into = buffer.subarray(0, Math.min(COPY_BYTES, piece.end - at))
      const count = await transferred((done) => disk.read(source, into, at, done))
      await append(into.subarray(0, count))
      at += count
    }
  }
  await syncFile(disk, target)
  await disk.close(target)
  await disk.close(source)
  await disk.rename(log + CLEANED_SUFFIX, log)
}

/** Runs crash recovery on the whole partition and returns its log end offset. */
async function recover(
  dependencies: LogDependencies,
  directory: string,
  { isBehind, logStartOffset, manifest, mayBeTiered, name, path }: PartitionSurvey,
): Promise<Offset> {
  const log = await openPartitionLog({
    ...dependencies,
    ...partitionOfDirectoryName(name)!,
    directory,
    topicId: ZERO_UUID,
    config: {
      ...defaultLogConfig,
      isCompacted: manifest?.isCompacted ?? true,
      // This keeps the log start offset and the earlier epochs. If the topic is not tiered, the next start drops them.
      isTiered: mayBeTiered,
    },
    recoveryPoint: offset(0),
    logStartOffset: offset(logStartOffset),
  })
  const { logEndOffset } = log
  if (manifest?.isTiered === true && !isBehind) log.tier.restoreGapEpochs(manifest.epochs)
  // `lost-records` no longer lists a gap whose loss was accepted earlier.
  if (log instanceof Log) log.core.gaps = manifest?.gaps?.map(untrackedGapOf) ?? []
  await log.close()
  // The log was only assumed to be tiered. Its new manifest would keep it tiered even if the topic's config does not.
  if (mayBeTiered && manifest === undefined) await removeManifest(dependencies.doors.disk, path)
  return logEndOffset
}
