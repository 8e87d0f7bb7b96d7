import { type Disk, leaderEpoch, offset, renameOver } from '@samsa/base'
import type { EpochEntry } from '../epoch/leader-epoch-cache.ts'
import { readTextFile } from '../files/small-files.ts'
import { LEADER_EPOCH_FILE } from '../files/names.ts'
import {
  checkpointFields,
  checkpointInteger,
  formatCheckpoint,
  parseCheckpoint,
} from './checkpoint-text.ts'

/** Size limit for the leader epoch checkpoint, enough for about 300,000 epochs. */
const EPOCH_FILE_BYTES_MAX = 8_388_608

export function formatLeaderEpochs(entries: readonly EpochEntry[]): Uint8Array {
  return formatCheckpoint(entries.map((entry) => `${entry.epoch} ${entry.startOffset}`))
}

/** Parses a `leader-epoch-checkpoint` file. Throws `LogFileFormatError`. */
export function parseLeaderEpochs(text: string, path: string): readonly EpochEntry[] {
  return parseCheckpoint(text, path).map((line) => {
    const [epoch, startOffset] = checkpointFields(line, 2, path)
    return {
      epoch: leaderEpoch(checkpointInteger(epoch!, path)),
      startOffset: offset(checkpointInteger(startOffset!, path)),
    }
  })
}

/**
 * Reads the leader epoch checkpoint. Returns no entries if it does not exist. Throws `LogFileFormatError` or
 * `DiskError`.
 */
export async function readLeaderEpochs(
  disk: Disk,
  directory: string,
): Promise<readonly EpochEntry[]> {
  const path = `${directory}/${LEADER_EPOCH_FILE}`
  const text = await readTextFile(disk, path, EPOCH_FILE_BYTES_MAX)
  // Apache Kafka leaves the leader epoch checkpoint empty until the log has records.
  return text === undefined || text === '' ? [] : parseLeaderEpochs(text, path)
}

/** Atomically replaces the leader epoch checkpoint. The caller must sync the directory. */
export function writeLeaderEpochs(
  disk: Disk,
  directory: string,
  entries: readonly EpochEntry[],
): Promise<void> {
  return renameOver(disk, directory, LEADER_EPOCH_FILE, formatLeaderEpochs(entries))
}
