import { readFileSync, statSync } from 'node:fs'

const BYTES_MAX = 4 * 1024 * 1024

/** Reads a secret file named in the configuration, at startup. Throws if it is not a regular file of at most 4 MiB. */
export function readSmallFileSync(path: string): Uint8Array {
  const stats = statSync(path)
  if (!stats.isFile()) throw new Error('it is not a regular file')
  if (stats.size > BYTES_MAX) throw new Error(`it is larger than ${BYTES_MAX} bytes`)
  return readFileSync(path)
}
