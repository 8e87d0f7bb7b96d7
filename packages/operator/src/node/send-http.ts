import { type IncomingMessage, request } from 'node:http'
import { request as requestOverTls } from 'node:https'
import type { SendHttp } from '../runtime/send-http.ts'

/** Longer than the 30 seconds for which a Connect worker may validate a config. */
const REQUEST_MS_MAX = 45_000
const RESPONSE_BYTES_MAX = 8 * 1024 * 1024

export const sendHttp: SendHttp = async (method, url, body, given = {}) => {
  const { trusted, responseBytesMax = RESPONSE_BYTES_MAX } = given
  const headers = {
    ...given.headers,
    ...(body !== undefined && { 'content-type': 'application/json' }),
  }
  const options = { method, headers, agent: false, signal: AbortSignal.timeout(REQUEST_MS_MAX) }
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const sent = url.startsWith('https:')
        ? requestOverTls(url, { ...options, ca: trusted }, resolve)
        : request(url, options, resolve)
      sent.on('error', reject).end(body)
    })
    const chunks: Buffer[] = []
    let byteCount = 0
    for await (const chunk of response as AsyncIterable<Buffer>) {
      byteCount += chunk.length
      if (byteCount > responseBytesMax)
        throw new Error(`the response exceeds ${responseBytesMax} bytes`)
      chunks.push(chunk)
    }
    const text = Buffer.concat(chunks).toString()
    return { status: response.statusCode!, headers: response.headers, text }
  } catch (error) {
    throw options.signal.aborted ? new Error(`no response within ${REQUEST_MS_MAX} ms`) : error
  }
}
