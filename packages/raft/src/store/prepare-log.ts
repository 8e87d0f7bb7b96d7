import {
  type Disk,
  type FileDescriptor,
  type Logger,
  METADATA_TOPIC_ID,
  replaceFile,
} from '@samsa/base'
import { readTextFile } from '@samsa/log'
import type { BatchTools } from '@samsa/protocol'
import { RaftLogIncompleteError } from '../errors.ts'
import { checkpointPathsOf, readQuorumCheckpoints } from './quorum-checkpoint.ts'
import { scanSegments, type SegmentPosition } from './scan-segments.ts'
import { latestSnapshotIn, readSnapshotHead } from './snapshot-files.ts'

const SEGMENT_OR_INDEX = /^\d{20}\.(log|index|timeindex)$/
const PARTITION_METADATA_BYTES_MAX = 65_536
const COPY_BYTES = 1_048_576

export interface PrepareLogOptions {
  readonly disk: Disk
  readonly logger: Logger
  readonly tools: BatchTools
  /** The path of `__cluster_metadata-0`. */
  readonly path: string
  readonly isCleanStop: boolean
}

/**
 * Runs before the metadata log is opened, because recovery deletes everything after a missing or corrupt batch.
 * Drops damaged records that the newest snapshot has replaced, and rejects with `RaftLogIncompleteError` if recovery
 * would delete committed ones. Also rejects like `readSnapshotHead`.
 */
export async function prepareMetadataLog(options: PrepareLogOptions): Promise<void> {
  const { disk, isCleanStop, logger, path, tools } = options
  if ((await disk.status(path))?.isDirectory !== true) return
  await removeWrongTopicId(disk, `${path}/partition.metadata`)
  const snapshot = await latestSnapshotIn(disk, path)
  const { endOffset, first, gap, hasCoveredGap, overlap } = await scanSegments(
    disk,
    path,
    snapshot,
    tools.checksum,
  )
  // A crash after `copyToSegment` also leaves an overlap, but the copy has all records after the snapshot.
  if (overlap !== undefined && overlap.endOffset > endOffset) {
    const why = `${overlap.path} overlaps an earlier segment, which has the records below offset ${overlap.endOffset}`
    throw new RaftLogIncompleteError(path, why, undefined)
  }
  if (gap !== undefined) {
    const { inside } = await readQuorumCheckpoints(disk, path, undefined)
    if (isCleanStop || (inside?.end.offset ?? 0) > endOffset) throw gapError(path, gap, endOffset)
  }
  if (!hasCoveredGap || snapshot === undefined) return
  await readSnapshotHead(options, path, snapshot)
  const startOffset = first?.baseOffset ?? snapshot.offset
  if (first !== undefined && first.position > 0) await copyToSegment(disk, path, first, startOffset)
  for (const name of await disk.list(path)) {
    if (SEGMENT_OR_INDEX.test(name) && Number.parseInt(name, 10) < startOffset) {
      await disk.unlink(`${path}/${name}`)
    }
  }
  await disk.syncDirectory(path)
  const message =
    'deleted the metadata log before its newest snapshot, because batches were missing or corrupt; the snapshot has their metadata'
  logger.log('warn', message, { path, startOffset })
}

/** The metadata log's topic ID is a constant, so a corrupt `partition.metadata` can be written again. */
async function removeWrongTopicId(disk: Disk, path: string): Promise<void> {
  const text = await readTextFile(disk, path, PARTITION_METADATA_BYTES_MAX)
  if (text?.includes(METADATA_TOPIC_ID) === false) await disk.unlink(path)
}

function gapError(path: string, gap: SegmentPosition, endOffset: number): RaftLogIncompleteError {
  const why = `the batch at offset ${endOffset} is missing or corrupt (${gap.path}, byte ${gap.position})`
  const remove =
    gap.position === 0 ? `delete ${gap.path}` : `run "truncate -s ${gap.position} ${gap.path}"`
  const discard = `${remove}, and delete all later .log files and ${checkpointPathsOf(path).inside}`
  // Without a single readable record, there is no earlier state to continue from.
  return new RaftLogIncompleteError(path, why, endOffset === 0 ? undefined : discard)
}

/** Copies the rest of a segment to a new segment. */
async function copyToSegment(
  disk: Disk,
  directory: string,
  from: SegmentPosition,
  baseOffset: number,
): Promise<void> {
  const name = `${String(baseOffset).padStart(20, '0')}.log`
  const file = await disk.open(from.path, 'read')
  try {
    await replaceFile(disk, directory, name, readPieces(disk, file, from.position))
  } finally {
    await disk.close(file)
  }
}

function* readPieces(disk: Disk, file: FileDescriptor, start: number): Generator<Uint8Array> {
  for (let position = start; ; position += COPY_BYTES) {
    const piece = new Uint8Array(COPY_BYTES)
    const count = disk.readNow(file, piece, position)
    yield piece.subarray(0, count)
    if (count < COPY_BYTES) return
  }
}
