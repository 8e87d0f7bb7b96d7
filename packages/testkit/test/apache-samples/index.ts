import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'

/**
 * The data directories that Apache Kafka 4.3.1 wrote, as test/peers/README.md describes them. All tests share these
 * files, so a test must copy a directory before it starts a node on it.
 */
export const apacheSamples: string = unpack(join(import.meta.dirname, 'samples.tar.gz'))

function unpack(archive: string): string {
  const cache = join(import.meta.dirname, '../../../../node_modules/.cache/apache-samples')
  const hash = createHash('sha256').update(readFileSync(archive)).digest('hex')
  const directory = join(cache, hash.slice(0, 12))
  if (existsSync(directory)) return directory
  mkdirSync(cache, { recursive: true })
  const unpacked = mkdtempSync(`${directory}-`)
  try {
    execFileSync('tar', ['-xzmf', archive, '-C', unpacked])
    renameSync(unpacked, directory)
  } catch (error) {
    rmSync(unpacked, { recursive: true })
    // The rename fails if another test process finished first.
    if (!existsSync(directory)) throw error
  }
  return directory
}
