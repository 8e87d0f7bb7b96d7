import type { Disk } from '@samsa/base'
import {
  fileNameOf,
  LOG_SUFFIX,
  META_PROPERTIES_FILE,
  offsetOfFileName,
  partitionOfDirectoryName,
} from '../files/names.ts'
import { listPartitionFiles } from '../files/partition-files.ts'

/** The partitions found in one log directory. */
export interface FoundPartitions {
  readonly directory: string
  /** Names of the partition directories. */
  readonly names: readonly string[]
  /** True if the path was a whole log directory, false if it was one partition's directory. */
  readonly isAll: boolean
}

/**
 * Finds the partitions at `path`: all of them if it is a log directory, or one if it is a partition directory.
 * Returns undefined for any other directory. Deleted and stray partitions are omitted. Rejects with `DiskError`.
 */
export async function partitionsIn(disk: Disk, path: string): Promise<FoundPartitions | undefined> {
  const absolutePath = disk.absolutePath(path).replace(/(?<=.)\/+$/, '')
  const names = await disk.list(absolutePath)
  const name = fileNameOf(absolutePath)
  const hasLog = names.some((it) => offsetOfFileName(it, LOG_SUFFIX) >= 0)
  if (hasLog && partitionOfDirectoryName(name) !== undefined) {
    return {
      directory: absolutePath.slice(0, -name.length - 1) || '/',
      names: [name],
      isAll: false,
    }
  }
  const partitions: string[] = []
  for (const it of names) {
    if (partitionOfDirectoryName(it) === undefined) continue
    if ((await listPartitionFiles(disk, `${absolutePath}/${it}`)) !== undefined) partitions.push(it)
  }
  if (partitions.length === 0 && !names.includes(META_PROPERTIES_FILE)) return undefined
  return { directory: absolutePath, names: partitions, isAll: true }
}
