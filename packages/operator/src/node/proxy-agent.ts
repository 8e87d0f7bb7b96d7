import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import { Agent, type AgentOptions, type RequestOptions } from 'node:https'
import { connect, isIP, isIPv4, type Socket } from 'node:net'
import { unescape } from 'node:querystring'
import type { Duplex } from 'node:stream'
import { connect as connectTls, rootCertificates } from 'node:tls'
import { type Address, addressText, messageOf } from '@samsa/base'

/** Request options for `ProxyAgent`. */
export interface TunnelOptions {
  /**
   * Aborts the handshake with the proxy. A separate option is needed because Node.js does not pass a request's
   * `signal` to its HTTP agent.
   */
  readonly tunnelSignal?: AbortSignal
}

/** Supported proxy protocols, with their default ports. */
export const proxyPorts: Readonly<Record<string, number>> = {
  'http:': 80,
  'https:': 443,
  'socks5:': 1080,
  'socks5h:': 1080,
}

/** SOCKS5 constants (RFC 1928 and 1929). */
const socks = { version: 5, loginVersion: 1, noLogin: 0, password: 2, connect: 1 } as const
const socksAddress = { ipv4: 1, name: 3, ipv6: 4 } as const
const SOCKS_TEXT_BYTES_MAX = 255

/** Connects through an HTTP or SOCKS5 proxy tunnel. TLS is end to end, so the proxy cannot see the credentials. */
export class ProxyAgent extends Agent {
  readonly #proxy: URL

  constructor(proxy: URL, options: AgentOptions) {
    super(options)
    this.#proxy = proxy
  }

  override createConnection(
    options: RequestOptions & TunnelOptions,
    done: (error: Error | null, stream: Duplex) => void,
  ): undefined {
    const socket = dial(this.#proxy, options)
    const abort = (): void => void socket.destroy(new Error('aborted'))
    options.tunnelSignal?.addEventListener('abort', abort)
    // The proxy handshake listens for socket errors only while it awaits a read. Ignore errors between reads, which
    // would otherwise crash the process.
    socket.on('error', () => {})
    const target = { host: options.host ?? '', port: Number(options.port) }
    const handshake = this.#proxy.protocol.startsWith('socks') ? openSocksTunnel : openHttpTunnel
    handshake(socket, this.#proxy, target)
      .finally(() => options.tunnelSignal?.removeEventListener('abort', abort))
      .then(() => done(null, super.createConnection({ ...options, socket } as RequestOptions)!))
      .catch((cause: unknown) => {
        socket.destroy()
        // Report only the proxy's host, because its URL may contain a password.
        done(new Error(`proxy ${this.#proxy.host}: ${messageOf(cause)}`, { cause }), socket)
      })
  }
}

function dial(proxy: URL, { ca, rejectUnauthorized }: RequestOptions): Socket {
  const host = proxy.hostname.replace(/^\[|\]$/g, '')
  const port = Number(proxy.port || proxyPorts[proxy.protocol])
  if (proxy.protocol !== 'https:') return connect({ host, port })
  // Also trust the cluster's CA when verifying the proxy's certificate, as kubectl does.
  const trusted = ca === undefined ? {} : { ca: [ca, ...rootCertificates].flat() }
  const name = isIP(host) === 0 ? { servername: host } : {}
  return connectTls({ host, port, rejectUnauthorized, ...trusted, ...name })
}

async function openHttpTunnel(socket: Socket, proxy: URL, target: Address): Promise<void> {
  const path = addressText(target)
  const login = Buffer.from(unescape(`${proxy.username}:${proxy.password}`)).toString('base64')
  const headers = { host: path, ...(proxy.username && { 'proxy-authorization': `Basic ${login}` }) }
  const sent = request({ method: 'CONNECT', path, headers, createConnection: () => socket })
  sent.removeHeader('connection')
  const [{ statusCode }] = (await once(sent.end(), 'connect')) as [IncomingMessage]
  if (statusCode !== 200) throw new Error(`CONNECT ${path} was rejected with status ${statusCode}`)
}

async function openSocksTunnel(socket: Socket, proxy: URL, { host, port }: Address): Promise<void> {
  const methods = proxy.username === '' ? [socks.noLogin] : [socks.noLogin, socks.password]
  socket.write(Buffer.from([socks.version, methods.length, ...methods]))
  const [version, method] = await readBytes(socket, 2)
  if (version !== socks.version) throw new Error('it is not a SOCKS5 proxy')
  if (method === socks.password) {
    const login = [proxy.username, proxy.password].flatMap((text) => withLength(unescape(text)))
    socket.write(Buffer.from([socks.loginVersion, ...login]))
    const [, status] = await readBytes(socket, 2)
    if (status !== 0) throw new Error('the user name or password was rejected')
  } else if (method !== socks.noLogin) throw new Error('it requires authentication')

  const address = isIPv4(host)
    ? [socksAddress.ipv4, ...host.split('.').map(Number)]
    : [socksAddress.name, ...withLength(host)]
  socket.write(Buffer.from([socks.version, socks.connect, 0, ...address, port >> 8, port & 0xff]))
  const [, reply, , type, firstByte = 0] = await readBytes(socket, 5)
  if (reply !== 0) {
    throw new Error(
      `the connection to ${addressText({ host, port })} failed with SOCKS5 reply ${reply}`,
    )
  }
  // Skip the rest of the SOCKS5 reply: the address and port that the proxy has bound.
  const restBytes = type === socksAddress.ipv4 ? 3 : type === socksAddress.ipv6 ? 15 : firstByte
  await readBytes(socket, restBytes + 2)
}

function withLength(text: string): number[] {
  const bytes = Buffer.from(text)
  if (bytes.length <= SOCKS_TEXT_BYTES_MAX) return [bytes.length, ...bytes]
  throw new Error(`SOCKS5 names and passwords are limited to ${SOCKS_TEXT_BYTES_MAX} bytes`)
}

function readBytes(socket: Socket, count: number): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const read = (): void => {
      const bytes = socket.read(count) as Buffer | null
      if (bytes === null && !socket.destroyed) return
      socket.off('readable', read).off('close', read)
      if (bytes?.length === count) resolve(bytes)
      else reject(socket.errored ?? new Error('it closed the connection'))
    }
    socket.on('readable', read).on('close', read)
    read()
  })
}
