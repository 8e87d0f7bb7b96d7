import { lookup } from 'node:dns'
import type { Agent, IncomingHttpHeaders, IncomingMessage } from 'node:http'
import { BlockList, isIP, type LookupFunction } from 'node:net'
import type { TLSSocket } from 'node:tls'
import type { HttpsRequest, HttpsResponse } from './https.ts'
import { NetError } from './net.ts'
import { tlsClientOptions } from './node-tls-context.ts'
import { applyServerRules } from './node-tls-peer.ts'

/** Whether an IP address is link-local. Cloud providers serve instance credentials at such addresses. */
export function isLinkLocal(address: string): boolean {
  const ranges = new BlockList()
  ranges.addSubnet('169.254.0.0', 16, 'ipv4')
  ranges.addSubnet('fe80::', 10, 'ipv6')
  return ranges.check(address, isIP(address) === 6 ? 'ipv6' : 'ipv4')
}

const linkLocalError = (host: string): NetError =>
  new NetError('NET_PERMISSION', `${host} is a link-local address`)

/** Throws if the URL's host is a link-local IP address, for which no lookup would run. */
export function rejectLinkLocal({ hostname }: URL): void {
  if (isLinkLocal(hostname.replaceAll(/[[\]]/g, ''))) throw linkLocalError(hostname)
}

/**
 * A DNS lookup that rejects link-local addresses. The check runs on the addresses actually used, because a separate
 * lookup could return different ones.
 */
export const checkedLookup: LookupFunction = (host, options, done) => {
  lookup(host, options, (error, found, family) => {
    if (error !== null) return done(error, found, family)
    const addresses = typeof found === 'string' ? [found] : found.map(({ address }) => address)
    done(addresses.some(isLinkLocal) ? linkLocalError(host) : null, found, family)
  })
}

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
  /**
   * Keeps connections open between requests. With `tls`, create the agent with `tlsClientOptions`: Node.js does not
   * reuse the connection of a request that has such options itself.
   */
  readonly agent?: Agent | undefined
  readonly signal?: AbortSignal | undefined
  /** Whether a response above `responseBytesMax` is truncated instead of being an error. */
  readonly truncatesResponse?: boolean
}

export interface HttpResponse extends HttpsResponse {
  readonly headers: IncomingHttpHeaders
}

/** Sends one request. Does not follow redirects or connect to link-local addresses. */
export async function sendHttp(request: HttpRequest): Promise<HttpResponse> {
  const { body, timeMsMax, tls } = request
  const url = new URL(request.url)
  rejectLinkLocal(url)
  const client =
    tls || url.protocol === 'https:'
      ? process.getBuiltinModule('node:https')
      : process.getBuiltinModule('node:http')
  const outgoing = client.request(url, {
    method: request.method ?? (body === undefined ? 'GET' : 'POST'),
    headers: request.headers,
    signal: request.signal,
    agent: request.agent ?? false,
    lookup: checkedLookup,
    ...(tls && request.agent === undefined && tlsClientOptions(tls)),
  })
  let isTimedOut = false
  const timer = setTimeout(() => {
    isTimedOut = true
    outgoing.destroy()
  }, timeMsMax)
  outgoing.once('socket', (socket) => {
    if (tls && !outgoing.reusedSocket) applyServerRules(socket as TLSSocket, tls)
  })
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      // After a status of 101, Node.js closes the request with neither a response nor an error.
      outgoing.on('close', () => reject(new NetError('NET_IO', 'closed without a response')))
      outgoing.on('response', resolve).on('error', reject).end(body)
    })
    const text = await readText(response, request)
    if (isTimedOut) throw new Error('timed out')
    if (request.agent === undefined || !outgoing.writableFinished) outgoing.destroy()
    return { status: response.statusCode ?? 0, headers: response.headers, text }
  } catch (error) {
    outgoing.destroy()
    throw isTimedOut ? new NetError('NET_TIMED_OUT', `no response within ${timeMsMax} ms`) : error
  } finally {
    clearTimeout(timer)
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
