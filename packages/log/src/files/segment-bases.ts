import type { Disk } from '@samsa/base'
import { LOG_SUFFIX, offsetOfFileName } from './names.ts'

/**
 * Returns the base offsets of the segments among the file names of a partition directory. Subdirectories are
 * ignored, whatever their names.
 */
export async function findSegmentBaseOffsets(
  disk: Disk,
  path: string,
  names: readonly string[],
): Promise<readonly number[]> {
  const bases: number[] = []
  for (const name of names) {
    const base = offsetOfFileName(name, LOG_SUFFIX)
    if (base < 0) continue
    const status = await disk.status(`${path}/${name}`)
    if (status?.isDirectory !== true) bases.push(base)
  }
  return bases
}
