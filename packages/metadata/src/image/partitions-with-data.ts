import type { Disk } from '@samsa/base'
import { isNotFound } from '@samsa/log'

/** Matches the name of a partition directory. */
const PARTITION_DIRECTORY = /^.+-\d{1,10}$/
const SEGMENT_FILE = /^\d{20}\.log$/

/**
 * Lists the partitions that have a log segment in this directory, regardless of which node owns it. Rejects with
 * `DiskError`.
 */
export async function partitionsWithData(disk: Disk, path: string): Promise<readonly string[]> {
  const partitions: string[] = []
  for (const name of await namesIn(disk, path)) {
    if (!PARTITION_DIRECTORY.test(name)) continue
    const files = await namesIn(disk, `${path}/${name}`)
    if (files.some((file) => SEGMENT_FILE.test(file))) partitions.push(name)
  }
  return partitions
}

/** Lists a directory; empty if the path is not a directory. */
async function namesIn(disk: Disk, path: string): Promise<readonly string[]> {
  try {
    return (await disk.status(path))?.isDirectory === true ? await disk.list(path) : []
  } catch (error) {
    if (isNotFound(error)) return []
    throw error
  }
}
