import { readFileSync, statSync } from 'node:fs'

const BYTES_MAX = 4 * 1024 * 1024

/** For secrets that a configuration names, before anything is served. Throws where it is no small, regular file. */
export function readSmallFileSync(path: string): Uint8Array {
  const stats = statSync(path)
  if (!stats.isFile()) throw new Error('it is no regular file')
  if (stats.size > BYTES_MAX) throw new Error(`it is larger than ${BYTES_MAX} bytes`)
  return readFileSync(path)
}
