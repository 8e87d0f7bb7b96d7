import { createReadStream } from 'node:fs'

const BYTES_MAX = 4 * 1024 * 1024

/** Settings or keys, also from a pipe. Rejects where there is too much, as from a device without an end. */
export async function readSmallFile(path: string): Promise<Uint8Array> {
  const bytes = Buffer.concat(await createReadStream(path, { end: BYTES_MAX }).toArray())
  if (bytes.length > BYTES_MAX) throw new Error(`it is larger than ${BYTES_MAX} bytes`)
  return bytes
}
