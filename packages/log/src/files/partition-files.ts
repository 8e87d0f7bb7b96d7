import type { Disk } from '@samsa/base'
import { isNotFound } from './small-files.ts'
import { LEADER_EPOCH_FILE, PARTITION_METADATA_FILE, MANIFEST_FILE } from './names.ts'

/**
 * Matches a partition's own files: names that start with an offset, a few fixed names, and the KRaft quorum state
 * file.
 */
const OWN_FILE = new RegExp(
  `^(\\d{20}[.-]|(${PARTITION_METADATA_FILE}|${LEADER_EPOCH_FILE}|${MANIFEST_FILE}|quorum-state)(\\.tmp)?$)`,
)

/**
 * Lists a directory that is named like a partition, provided that it is empty or contains at least one partition
 * file. Returns undefined if the path is not a directory (macOS creates a file `._t-0` next to `t-0`) or belongs to
 * another program (`.Trash-1000`); such paths are left alone. Rejects with `DiskError`.
 */
export async function listPartitionFiles(
  disk: Disk,
  path: string,
): Promise<readonly string[] | undefined> {
  try {
    const names = await disk.list(path)
    return names.length === 0 || names.some((name) => OWN_FILE.test(name)) ? names : undefined
  } catch (error) {
    if (isNotFound(error)) return undefined
    throw error
  }
}
