import type { IncomingHttpHeaders } from 'node:http'
import type { HttpsRequest, HttpsResponse } from './https.ts'
import { NetError } from './net.ts'
import { HttpTransport, timedOut } from './node-http-transport.ts'

/** The production implementation of `FetchHttps`, which sends one HTTPS request. */
export function fetchHttps(request: HttpsRequest): Promise<HttpsResponse> {
  return fetchHttp({ ...request, tls: { ...request.tls, checksHostName: true } })
}

/** Sends one request with the limits of `FetchHttps`. The URL must be `https:` with TLS settings, else `http:`. */
export async function fetchHttp(
  request: Omit<HttpsRequest, 'tls'> & { readonly tls: HttpsRequest['tls'] | undefined },
): Promise<HttpsResponse> {
  const { status, text } = await sendHttp(request)
  return { status, text }
}

export interface HttpRequest extends Omit<HttpsRequest, 'tls' | 'body'> {
  readonly method?: string | undefined
  readonly body?: string | Uint8Array | undefined
  /** Without settings, an `https:` URL has the defaults of Node.js. */
  readonly tls?: HttpsRequest['tls'] | undefined
  /** Keeps connections open between requests. Its options replace `tls` and `proxy`. */
  readonly transport?: HttpTransport | undefined
  readonly signal?: AbortSignal | undefined
  /** Whether a response above `responseBytesMax` is truncated instead of being an error. */
  readonly truncatesResponse?: boolean
}

export interface HttpResponse extends HttpsResponse {
  readonly headers: IncomingHttpHeaders
}

/** Sends one request. Does not follow redirects or connect to link-local addresses. */
export async function sendHttp(request: HttpRequest): Promise<HttpResponse> {
  const { body, headers, proxy, timeMsMax, tls } = request
  const { method = body === undefined ? 'GET' : 'POST' } = request
  const url = new URL(request.url)
  if (tls && url.protocol !== 'https:') throw new NetError('NET_TLS', 'TLS needs an https:// URL')
  const transport = request.transport ?? new HttpTransport({ proxy, tls })
  const ending = new AbortController()
  const abort = (): void => ending.abort()
  request.signal?.throwIfAborted()
  request.signal?.addEventListener('abort', abort)
  const timer = setTimeout(() => ending.abort(timedOut(timeMsMax)), timeMsMax)
  try {
    const { outgoing, response } = transport.open(url, { method, headers, signal: ending.signal })
    outgoing.end(body)
    const incoming = await response
    const text = await readText(incoming, request)
    ending.signal.throwIfAborted()
    if (request.transport === undefined || !outgoing.writableFinished) outgoing.destroy()
    return { status: incoming.statusCode ?? 0, headers: incoming.headers, text }
  } catch (error) {
    ending.abort(error)
    throw error
  } finally {
    clearTimeout(timer)
    request.signal?.removeEventListener('abort', abort)
  }
}

async function readText(
  response: AsyncIterable<Buffer>,
  { responseBytesMax: bytesMax, truncatesResponse }: HttpRequest,
): Promise<string> {
  const chunks: Buffer[] = []
  let sizeBytes = 0
  for await (const chunk of response) {
    chunks.push(chunk)
    sizeBytes += chunk.length
    if (sizeBytes <= bytesMax) continue
    if (truncatesResponse === true) break
    throw new NetError('NET_IO', `the response is larger than ${bytesMax} bytes`)
  }
  return Buffer.concat(chunks).toString('utf8', 0, bytesMax)
}
