import { request as requestHttp, type IncomingMessage } from 'node:http'
import { request as requestHttps } from 'node:https'
import { finished } from 'node:stream'
import { copyBytes } from '@samsa/base'
import { checkedLookup, rejectLinkLocal } from '@samsa/base/node'
import { type AwsRequest, errorOfNetwork, errorOfResponse, subjectOf } from './aws-request.ts'
import { ObjectStoreError, type ReadRange } from './object-store.ts'

const ERROR_BYTES_MAX = 64 * 1024

/**
 * Sends a GET with a Range header, and copies the body into one buffer. Like `sendHttp`, which returns only text, it
 * follows no redirect and does not connect to link-local addresses.
 */
export async function download(request: AwsRequest, range: ReadRange): Promise<Uint8Array> {
  const { headers, agent, signal, timeMsMax } = request
  const url = new URL(request.url)
  let timer
  let isTimedOut = false
  let outgoing: ReturnType<typeof requestHttp> | undefined
  try {
    rejectLinkLocal(url)
    const send = url.protocol === 'https:' ? requestHttps : requestHttp
    const sent = (outgoing = send(url, { headers, agent, signal, lookup: checkedLookup }))
    timer = setTimeout(() => {
      isTimedOut = true
      sent.destroy()
    }, timeMsMax)
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      sent.on('close', () => reject(new Error('closed without a response')))
      sent.on('response', resolve).on('error', reject).end()
    })
    return await readResponse(response, range, subjectOf(request))
  } catch (error) {
    outgoing?.destroy()
    if (error instanceof ObjectStoreError) throw error
    throw errorOfNetwork(
      request,
      isTimedOut ? new Error(`no response within ${timeMsMax} ms`) : error,
    )
  } finally {
    clearTimeout(timer)
  }
}

async function readResponse(
  response: IncomingMessage,
  { position, sizeBytes, into }: ReadRange,
  subject: string,
): Promise<Uint8Array> {
  const { statusCode: status = 0, headers } = response
  if (status !== 200 && status !== 206) {
    const xml = Buffer.from(await readBody(response, ERROR_BYTES_MAX)).toString()
    // InvalidRange: the range starts at or after the end of the object (RFC 9110, 15.5.17).
    if (status === 416) return new Uint8Array(0)
    throw errorOfResponse(subject, status, xml)
  }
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
