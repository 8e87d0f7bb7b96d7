import { type Disk, offset, type Offset, ZERO_UUID } from '@samsa/base'
import type { Checksum } from '@samsa/protocol'
import { readOffsetCheckpoint } from '../checkpoint/offset-checkpoint.ts'
import { defaultLogConfig } from '../config.ts'
import { LogFileFormatError, LogOldFormatError } from '../errors.ts'
import { syncFile, transferred, unlinkIfThere, writeFully } from '../files/atomic-file.ts'
import {
  CLEANED_SUFFIX,
  LOG_START_OFFSET_FILE,
  LOG_SUFFIX,
  offsetFileName,
  partitionOfDirectoryName,
  SEGMENT_SUFFIXES,
} from '../files/names.ts'
import { findSegmentBaseOffsets } from '../files/partition-files.ts'
import { openPartitionLog } from '../manager/open-partition-log.ts'
import { takeCleanShutdown } from '../meta/clean-shutdown.ts'
import type { LogDependencies } from '../options.ts'
import { segmentParts } from './segment-parts.ts'

/** The result of repairing a partition: how much data was discarded, and the new log end offset. */
export interface RepairedPartition {
  /** Number of unreadable byte ranges. */
  readonly faults: number
  readonly lostBytes: number
  readonly endOffset: Offset
}

/** A byte range in a segment file that contains only valid batches. */
interface Run {
  readonly from: number
  to: number
}

/**
 * Repairs a partition: removes unreadable bytes from its segments, then scans the whole log to rebuild the indexes,
 * leader epochs and producer state. No other process may use the directory. After a crash midway, the repair can be
 * run again. Rejects with `DiskError` or `LogOldFormatError`.
 */
export async function repairPartition(
  dependencies: LogDependencies,
  directory: string,
  name: string,
): Promise<RepairedPartition> {
  const { disk } = dependencies.doors
  const path = `${directory}/${name}`
  const names = await disk.list(path)
  const bases = await findSegmentBaseOffsets(disk, path, names)
  let firstOffset = 0
  let [faults, lostBytes] = [0, 0]
  for (const baseOffset of bases) {
    const log = `${path}/${offsetFileName(baseOffset, LOG_SUFFIX)}`
    const from = Math.max(baseOffset, firstOffset)
    const found = await goodRuns(dependencies, log, baseOffset, from)
    firstOffset = found.nextOffset
    if (found.lostBytes === 0) continue
    faults += found.faults
    lostBytes += found.lostBytes
    // Remove the clean shutdown marker, because records are being dropped. Otherwise this replica could be elected
    // leader as if it had all the data.
    await takeCleanShutdown(disk, directory)
    // Delete the old indexes first, so that they are never used with the rewritten segment.
    for (const suffix of SEGMENT_SUFFIXES.slice(1)) {
      await unlinkIfThere(disk, `${path}/${offsetFileName(baseOffset, suffix)}`)
    }
    await keepOnly(dependencies, log, found.runs)
    await disk.syncDirectory(path)
  }
  return { faults, lostBytes, endOffset: await recover(dependencies, directory, name) }
}

async function goodRuns(
  { doors, checksum }: { readonly doors: LogDependencies['doors']; readonly checksum: Checksum },
  log: string,
  baseOffset: number,
  firstOffset: number,
): Promise<{ runs: Run[]; faults: number; lostBytes: number; nextOffset: number }> {
  const { disk } = doors
  const file = await disk.open(log, 'read')
  try {
    const sizeBytes = await disk.sizeOf(file)
    const runs: Run[] = []
    let [faults, lostBytes, nextOffset] = [0, 0, firstOffset]
    for (const part of segmentParts(disk, file, sizeBytes, baseOffset, checksum, firstOffset)) {
      const { batch, position, end, fault } = part
      if (fault === 'format') throw new LogOldFormatError(log, position, batch.magic)
      if (fault !== undefined) {
        faults += 1
        lostBytes += end - position
        continue
      }
      nextOffset = batch.nextOffset
      const last = runs.at(-1)
      if (last?.to === position) last.to = end
      else runs.push({ from: position, to: end })
    }
    return { runs, faults, lostBytes, nextOffset }
  } finally {
    await disk.close(file)
  }
}

const COPY_BYTES = 1_048_576

/**
 * Rewrites a segment's `.log` file with only the given byte ranges. If only its tail is removed, the file is
 * truncated in place.
 */
async function keepOnly(
  { doors: { disk } }: LogDependencies,
  log: string,
  runs: readonly Run[],
): Promise<void> {
  const [first = { from: 0, to: 0 }] = runs
  if (runs.length < 2 && first.from === 0) {
    const file = await disk.open(log, 'write')
    await disk.truncate(file, first.to)
    await syncFile(disk, file)
    return disk.close(file)
  }
  const source = await disk.open(log, 'read')
  const target = await disk.open(log + CLEANED_SUFFIX, 'create')
  await disk.truncate(target, 0)
  const buffer = new Uint8Array(COPY_BYTES)
  let written = 0
  for (const { from, to } of runs) {
    for (let at = from; at < to;) {
      const into = buffer.subarray(0, Math.min(COPY_BYTES, to - at))
      const count = await transferred((done) => disk.read(source, into, at, done))
      await writeFully(disk, target, into.subarray(0, count), written)
      at += count
      written += count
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
  name: string,
): Promise<Offset> {
  const log = await openPartitionLog({
    ...dependencies,
    ...partitionOfDirectoryName(name)!,
    directory,
    topicId: ZERO_UUID,
    config: defaultLogConfig,
    recoveryPoint: offset(0),
    logStartOffset: await startOffsetOf(dependencies.doors.disk, directory, name),
  })
  const { logEndOffset } = log
  await log.close()
  return logEndOffset
}

async function startOffsetOf(disk: Disk, directory: string, name: string): Promise<Offset> {
  try {
    const starts = await readOffsetCheckpoint(disk, directory, LOG_START_OFFSET_FILE)
    return starts.get(name) ?? offset(0)
  } catch (error) {
    // Treat a malformed checkpoint file as empty, as a node does at startup.
    if (error instanceof LogFileFormatError) return offset(0)
    throw error
  }
}
