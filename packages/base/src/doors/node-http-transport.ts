import { lookup } from 'node:dns'
import type { Agent, ClientRequest, IncomingMessage } from 'node:http'
import type { AgentOptions, RequestOptions } from 'node:https'
import type { LookupFunction } from 'node:net'
import type { ConnectionOptions, TLSSocket } from 'node:tls'
import { parseIpBits, parseIpNetwork } from '../ip-network.ts'
import { ProxyError } from './https.ts'
import { NetError } from './net.ts'
import {
  adviseBypass,
  describeStatus,
  isForwarded,
  proxyError,
  routeThrough,
} from './node-proxy-agent.ts'
import { type Environment, findProxy, hostOf, type HttpProxy } from './node-proxy-rule.ts'
import { tlsClientOptions } from './node-tls-context.ts'
import { applyServerRules } from './node-tls-peer.ts'
import type { TlsSettings } from './tls.ts'

export interface TransportOptions {
  /** The variables that name a proxy, by default those of the process. */
  readonly env?: Environment | undefined
  /** Overrides the variables. Requests within a cluster have `none`. */
  readonly proxy?: HttpProxy | 'none' | undefined
  /** How an `https:` proxy is verified, if not with the defaults of Node.js. */
  readonly proxyTls?: ConnectionOptions
  /** Never set it for a URL that a client can choose, as in a connector's config. */
  readonly allowsLinkLocal?: boolean | undefined
  /** Without settings, an `https:` URL has the defaults of Node.js. */
  readonly tls?: TlsSettings | undefined
  /** Called once for each protocol and proxy. Connections are reused only with `keepAlive`. */
  readonly agentOptions?: (target: URL) => AgentOptions
  /** Replaces the way in which a direct connection is opened. */
  readonly connect?: Agent['createConnection']
}

export interface HttpExchange {
  /** The caller writes the body, and ends it. */
  readonly outgoing: ClientRequest
  /** Rejects with `ProxyError` if the proxy has failed, and with the signal's reason after an abort. */
  readonly response: Promise<IncomingMessage>
}

/** Opens all of Samsa's HTTP requests, directly or through a proxy. It follows no redirect. */
export class HttpTransport {
  readonly #options: TransportOptions
  readonly #agents = new Map<string, Agent>()
  readonly #waiting = new Set<AbortController>()

  constructor(options: TransportOptions = {}) {
    this.#options = options
  }

  /** Returns the agent for a library that sends its own requests. Throws `ProxyError`. */
  agentFor(target: URL): Agent {
    return this.#agentOf(target, this.#proxyOf(target))
  }

  /** Starts a request. The signal also ends the reading of the response; abort it with `timedOut` at a time limit. */
  open(target: URL, { signal, ...options }: RequestOptions): HttpExchange {
    const { allowsLinkLocal, tls } = this.#options
    signal?.throwIfAborted()
    // No lookup runs for an IP address.
    if (!allowsLinkLocal && isLinkLocal(hostOf(target))) throw linkLocalError(target.hostname)
    const proxy = this.#proxyOf(target)
    const tunnel = new AbortController()
    const more = { agent: this.#agentOf(target, proxy), tunnelSignal: tunnel.signal }
    const outgoing = moduleOf(target).request(target, { ...options, ...more })
    const { promise: response, resolve, reject } = Promise.withResolvers<IncomingMessage>()
    let incoming: IncomingMessage | undefined
    const fail = (error: Error): void => {
      reject(proxy ? nameProxy(error, proxy, target, outgoing) : error)
      tunnel.abort()
      ;(incoming ?? outgoing).destroy(error)
    }
    const abort = (): void => fail(signal!.reason as Error)
    signal?.addEventListener('abort', abort)
    this.#waiting.add(tunnel)
    // A server may respond early and close the connection. The failed write must not discard that response.
    outgoing.on('error', (error) => incoming ?? fail(error))
    outgoing.once('socket', (socket) => {
      this.#waiting.delete(tunnel)
      if (tls && target.protocol === 'https:' && !outgoing.reusedSocket)
        applyServerRules(socket as TLSSocket, tls)
    })
    outgoing.on('close', () => {
      this.#waiting.delete(tunnel)
      signal?.removeEventListener('abort', abort)
      // After a status of 101, Node.js closes the request with neither a response nor an error.
      if (incoming === undefined) fail(new NetError('NET_IO', 'closed without a response'))
    })
    outgoing.on('response', (message) => {
      if (!proxy || !isForwarded(proxy, target) || !isFromProxy(message, outgoing))
        return resolve((incoming = message))
      const problem = `responded to a request for ${target.host} with ${describeStatus(message.statusCode)}`
      fail(proxyError(proxy, hostOf(target), problem))
    })
    return { outgoing, response }
  }

  /** Closes all connections, which fails the requests in flight. */
  close(): void {
    for (const tunnel of this.#waiting) tunnel.abort()
    for (const agent of this.#agents.values()) agent.destroy()
  }

  #proxyOf(target: URL): HttpProxy | undefined {
    const { env, proxy = findProxy(target, env) } = this.#options
    return proxy === 'none' ? undefined : proxy
  }

  #agentOf(target: URL, proxy: HttpProxy | undefined): Agent {
    const name = `${target.protocol}${proxy?.url.href}`
    const known = this.#agents.get(name)
    if (known !== undefined) return known
    const { agentOptions, allowsLinkLocal, connect, proxyTls, tls } = this.#options
    const agent = new (moduleOf(target).Agent)({
      ...(!allowsLinkLocal && { lookup: checkedLookup }),
      // A resumed TLS session would have no certificate chain to check.
      ...(tls &&
        target.protocol === 'https:' && { ...tlsClientOptions(tls), maxCachedSessions: 0 }),
      ...agentOptions?.(target),
    })
    if (proxy !== undefined) routeThrough(agent, proxy, target, proxyTls)
    else if (connect !== undefined) agent.createConnection = connect
    this.#agents.set(name, agent)
    return agent
  }
}

export const timedOut = (limitMs: number, problem = 'no response within'): NetError =>
  new NetError('NET_TIMED_OUT', `${problem} ${limitMs} ms`)

/** The modules are loaded on first use, because most brokers send no request. */
const moduleOf = ({ protocol }: URL) =>
  protocol === 'https:'
    ? process.getBuiltinModule('node:https')
    : process.getBuiltinModule('node:http')

/** A time limit that ends before the tunnel is open is the proxy's failure. Later failures keep their code. */
function nameProxy(error: Error, proxy: HttpProxy, target: URL, { socket }: ClientRequest): Error {
  const { code, message } = error as NodeJS.ErrnoException
  if (error instanceof ProxyError || !/^(NET_|E[A-Z]+$)|CERT|SIGNATURE/.test(String(code)))
    return error
  const host = hostOf(target)
  if (!socket) return proxyError(proxy, host, `did not connect to ${target.host}: ${message}`)
  const route = `(through the proxy ${proxy.url.host})${adviseBypass(proxy, host)}`
  return Object.assign(new Error(`${message.trim()} ${route}`, { cause: error }), { code })
}

/**
 * Without a tunnel, the proxy's errors arrive like the server's responses. They are pages for people, whereas an API
 * responds with JSON or XML. A proxy marks what it relays with Via, but Squid also marks its own pages.
 */
function isFromProxy(
  { statusCode = 0, headers }: IncomingMessage,
  { method }: ClientRequest,
): boolean {
  const isSigned = 'x-squid-error' in headers || String(headers['server']).startsWith('tinyproxy')
  if (statusCode === 407 || isSigned) return true
  const isPage = method !== 'HEAD' && !/json|xml/.test(headers['content-type'] ?? '')
  return (statusCode === 403 || statusCode >= 500) && isPage && headers.via === undefined
}

/** Whether an IP address is link-local. Cloud providers serve instance credentials at such addresses. */
export function isLinkLocal(address: string): boolean {
  const bits = parseIpBits(address)
  return ['169.254.0.0/16', 'fe80::/10'].some((range) => bits?.startsWith(parseIpNetwork(range)!))
}

const linkLocalError = (host: string): NetError =>
  new NetError('NET_PERMISSION', `${host} is a link-local address`)

/** Rejects link-local addresses among those actually used, because a separate lookup could return different ones. */
const checkedLookup: LookupFunction = (host, options, done) => {
  lookup(host, options, (error, found, family) => {
    if (error !== null) return done(error, found, family)
    const addresses = typeof found === 'string' ? [found] : found.map(({ address }) => address)
    done(addresses.some(isLinkLocal) ? linkLocalError(host) : null, found, family)
  })
}
