import { createHash, type Hash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { basename, dirname } from 'node:path'
import { filesIn } from './dump-log.ts'

/**
 * Returns, for each partition except the metadata log, one hash per data directory that has it. The hash covers the
 * whole log, because replicas roll segments at different offsets.
 */
export async function logHashes(
  directories: readonly string[],
): Promise<ReadonlyMap<string, readonly string[]>> {
  const found = new Map<string, string[]>()
  for (const directory of directories) {
    const hashes = new Map<string, Hash>()
    for (const file of await filesIn(directory, /-\d+$/, /\.log$/)) {
      const partition = basename(dirname(file))
      if (partition === '__cluster_metadata-0') continue
      const hash = hashes.get(partition) ?? createHash('sha256')
      hashes.set(partition, hash.update(await readFile(file)))
    }
    for (const [partition, hash] of hashes) {
      found.set(partition, [...(found.get(partition) ?? []), hash.digest('hex')])
    }
  }
  return found
}
