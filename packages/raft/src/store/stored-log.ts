import { type Disk, leaderEpoch, offset } from '@samsa/base'
import { segmentParts } from '@samsa/log'
import type { BatchTools } from '@samsa/protocol'
import type { OffsetAndEpoch, VoterSet } from '../core/index.ts'
import { decodeBatch } from '../record/batch-codec.ts'
import { votersChangesIn, votersOf } from '../record/voters-record.ts'
import { latestSnapshotIn, readSnapshotHead } from './snapshot-files.ts'

const SEGMENT_FILE = /^\d{20}\.log$/

/** A summary of a metadata log, read directly from its files. */
export interface StoredLog {
  /** The log end offset and the epoch of the last record. */
  readonly end: OffsetAndEpoch
  /** The voter set at the log end; empty for a static quorum. */
  readonly voters: VoterSet
}

/**
 * Reads the log in `directory` up to its first corrupt batch, as startup would, without changing anything. Rejects
 * with `RaftFileFormatError`, `MetadataBatchError` or `DiskError`.
 */
export async function readStoredLog(
  disk: Disk,
  directory: string,
  tools: BatchTools,
): Promise<StoredLog> {
  const id = await latestSnapshotIn(disk, directory)
  const snapshot = id && (await readSnapshotHead({ disk, tools }, directory, id))
  let end: OffsetAndEpoch = id ?? { offset: offset(0), epoch: leaderEpoch(0) }
  let voters = snapshot?.voters ? votersOf(snapshot.voters) : []
  const names = (await disk.list(directory)).filter((name) => SEGMENT_FILE.test(name)).sort()
  const baseOffsets = names.map((name) => Number.parseInt(name, 10))
  for (const [index, name] of names.entries()) {
    if ((baseOffsets[index + 1] ?? Infinity) <= end.offset) continue
    const path = `${directory}/${name}`
    const sizeBytes = (await disk.status(path))?.sizeBytes ?? 0
    const file = await disk.open(path, 'read')
    try {
      for (const { batch, fault } of segmentParts(
        disk,
        file,
        sizeBytes,
        baseOffsets[index]!,
        tools.checksum,
      )) {
        if (fault !== undefined || batch.baseOffset > end.offset) return { end, voters }
        if (batch.nextOffset <= end.offset) continue
        end = { offset: batch.nextOffset, epoch: batch.leaderEpoch }
        if (!batch.isControl) continue
        const { controlRecords } = decodeBatch(batch, path, tools)
        for (const change of votersChangesIn(controlRecords, batch.baseOffset))
          voters = change.voters ?? voters
      }
    } finally {
      await disk.close(file)
    }
  }
  return { end, voters }
}
