import type { IncomingMessage } from 'node:http'
import { finished } from 'node:stream'
import { copyBytes } from '@samsa/base'
import { type ByteRange, ObjectStoreError, type ReadRange } from '../object-store.ts'

export function rangeHeaderOf({ position, sizeBytes }: ByteRange): string {
  return `bytes=${position}-${position + sizeBytes - 1}`
}

/** Checks that a successful response has the requested range, and copies its body into one buffer. */
export async function readRange(
  response: IncomingMessage,
  { position, sizeBytes, into }: ReadRange,
  subject: string,
): Promise<Uint8Array> {
  const { statusCode: status = 0, headers } = response
  // A server may ignore the Range header and send the whole object with HTTP 200. That is of use only from its start.
  const [, first = '0', total = headers['content-length']] =
    /^bytes (\d+)-\d+\/(\d+)$/.exec(headers['content-range'] ?? '') ?? []
  const isDescribed = status === 200 || headers['content-range'] !== undefined
  if (!isDescribed || Number(first) !== position || !(Number(total) >= position)) {
    const message = `${subject} did not return the requested range. The store must support the Range header.`
    throw new ObjectStoreError('STORE_REFUSED', message)
  }
  const expectedBytes = Math.min(sizeBytes, Number(total) - position)
  const bytes = await readBody(response, expectedBytes, into)
  if (bytes.length === expectedBytes) return bytes
  throw new Error(`the response has ${bytes.length} of ${expectedBytes} bytes`)
}

/** Without `into`, the result has a buffer of its own, so that it can be moved to another thread. */
async function readBody(
  body: IncomingMessage,
  bytesMax: number,
  into: Uint8Array = new Uint8Array(Buffer.allocUnsafeSlow(bytesMax).buffer),
): Promise<Uint8Array> {
  let sizeBytes = 0
  // Iterating over the stream would join the pieces that have arrived, which is one more copy.
  await new Promise<void>((resolve, reject) => {
    const onData = (piece: Buffer): void => {
      const wanted = piece.subarray(0, bytesMax - sizeBytes)
      copyBytes(wanted, into, sizeBytes)
      sizeBytes += wanted.length
      if (wanted.length === piece.length) return
      resolve()
      body.destroy()
    }
    body.on('data', onData)
    finished(body, (error) => {
      body.off('data', onData)
      if (error) reject(error)
      else resolve()
    })
  })
  return into.subarray(0, sizeBytes)
}
