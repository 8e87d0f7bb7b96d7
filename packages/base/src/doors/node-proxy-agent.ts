import { once } from 'node:events'
import type { Agent, ClientRequest, IncomingMessage, RequestOptions } from 'node:http'
import { connect, isIP, isIPv4, type Socket } from 'node:net'
import type { ConnectionOptions } from 'node:tls'
import { messageOf } from '../errors.ts'
import { ProxyError } from './https.ts'
import { type Address, addressText } from './net.ts'
import { hostOf, type HttpProxy } from './node-proxy-rule.ts'

/** Node.js passes a request's options to its agent, except for `signal`. */
export interface TunnelOptions extends RequestOptions {
  readonly tunnelSignal?: AbortSignal
}

const CONNECT_MS_MAX = 60_000
/** RFC 1928 and 1929. */
const socks = { version: 5, loginVersion: 1, noLogin: 0, password: 2, connect: 1 } as const
const socksAddress = { ipv4: 1, name: 3, ipv6: 4 } as const
const SOCKS_TEXT_BYTES_MAX = 255

const isSocks = ({ url }: HttpProxy): boolean => url.protocol.startsWith('socks')

/** Whether the proxy gets the request itself. Most proxies refuse a tunnel to a port of plain HTTP. */
const isForwarded = (proxy: HttpProxy, { protocol }: URL): boolean =>
  protocol === 'http:' && !isSocks(proxy)

/** NO_PROXY does not apply to a proxy that a config file names. */
const adviseBypass = ({ setting }: HttpProxy, host: string): string =>
  /_proxy$/i.test(setting) ? `. To connect directly, add ${host} to NO_PROXY` : ''

function proxyError(proxy: HttpProxy, host: string, problem: string): ProxyError {
  const message = `the proxy ${proxy.url.host} (${proxy.setting}) ${problem}`
  return new ProxyError('PROXY_FAILED', message + adviseBypass(proxy, host))
}

/** Tinyproxy rejects a wrong password with 401 instead of 407. */
function describeStatus(status: number | undefined): string {
  const isLogin = status === 401 || status === 407
  return `HTTP ${status}${isLogin ? ', it requires a valid user name and password' : ''}`
}

/** Makes an agent for the target's protocol connect through the proxy. TLS is end to end, inside a tunnel. */
export function routeThrough(
  agent: Agent,
  proxy: HttpProxy,
  target: URL,
  tls?: ConnectionOptions,
): void {
  const secure = target.protocol === 'https:' ? agent.createConnection.bind(agent) : undefined
  const handshake = isSocks(proxy) ? openSocksTunnel : secure && openHttpTunnel
  agent.createConnection = (options: TunnelOptions, done) => {
    const to = { host: options.host!, port: Number(options.port) }
    const [socket, connected] = dial(proxy.url, tls)
    const abort = (): void => void socket.destroy(new Error('no response'))
    const timer = setTimeout(abort, CONNECT_MS_MAX).unref()
    options.tunnelSignal?.addEventListener('abort', abort)
    let problem = 'is unreachable'
    // The handshake listens for errors only while it reads, and one between two reads would end the process.
    once(
      socket.on('error', () => {}),
      connected,
    )
      .then(async () => {
        problem = `did not connect to ${addressText(to)}`
        await handshake?.(socket, proxy.url, to)
        return secure?.({ ...options, socket } as RequestOptions) ?? socket
      })
      .finally(() => {
        clearTimeout(timer)
        options.tunnelSignal?.removeEventListener('abort', abort)
      })
      .then(
        (stream) => done!(null, stream),
        (error: NodeJS.ErrnoException) => {
          const reason = messageOf(error).trim() || error.code
          done!(proxyError(proxy, to.host, `${problem}: ${reason}`), socket.destroy())
        },
      )
    return undefined
  }
}

/** Addresses a request without a tunnel to the proxy. Node.js writes the headers only with the body. */
export function forwardTo(proxy: HttpProxy, target: URL, outgoing: ClientRequest): void {
  if (!isForwarded(proxy, target)) return
  outgoing.path = target.origin + outgoing.path
  outgoing.setHeaders(new Map(Object.entries(loginHeaderOf(proxy.url))))
}

/**
 * Without a tunnel, the proxy's errors arrive like the server's responses. They are pages for people, whereas an API
 * responds with JSON or XML. A proxy marks what it relays with Via, but Squid also marks its own pages.
 */
export function checkForwarded(
  proxy: HttpProxy,
  target: URL,
  { method }: ClientRequest,
  { statusCode: status = 0, headers }: IncomingMessage,
): ProxyError | undefined {
  const isSigned = 'x-squid-error' in headers || String(headers['server']).startsWith('tinyproxy')
  const isPage = method !== 'HEAD' && !/json|xml/.test(headers['content-type'] ?? '')
  const isOwnPage = (status === 403 || status >= 500) && isPage && headers.via === undefined
  if (!isForwarded(proxy, target) || !(status === 407 || isSigned || isOwnPage)) return undefined
  const problem = `responded to a request for ${target.host} with ${describeStatus(status)}`
  return proxyError(proxy, hostOf(target), problem)
}

/** A time limit that ends before the tunnel is open is the proxy's failure. Later failures keep their code. */
export function nameProxy(error: Error, proxy: HttpProxy, target: URL, sent: ClientRequest): Error {
  const { code, message } = error as NodeJS.ErrnoException
  if (!/^(NET_|E[A-Z]+$)|CERT|SIGNATURE/.test(String(code))) return error
  const host = hostOf(target)
  if (!sent.socket) return proxyError(proxy, host, `did not connect to ${target.host}: ${message}`)
  const route = `(through the proxy ${proxy.url.host})${adviseBypass(proxy, host)}`
  return Object.assign(new Error(`${message.trim()} ${route}`, { cause: error }), { code })
}

function dial(proxy: URL, tls: ConnectionOptions | undefined): [Socket, event: string] {
  const host = hostOf(proxy)
  const port = Number(proxy.port || ({ 'http:': 80, 'https:': 443 }[proxy.protocol] ?? 1080))
  if (proxy.protocol !== 'https:') return [connect({ host, port, noDelay: true }), 'connect']
  const options = { ...tls, host, port, ...(isIP(host) === 0 && { servername: host }) }
  return [process.getBuiltinModule('node:tls').connect(options).setNoDelay(), 'secureConnect']
}

function loginOf({ username, password }: URL): string[] {
  const { unescape } = process.getBuiltinModule('node:querystring')
  return username === '' ? [] : [unescape(username), unescape(password)]
}

function loginHeaderOf(proxy: URL): Record<string, string> {
  const login = Buffer.from(loginOf(proxy).join(':')).toString('base64')
  return login === '' ? {} : { 'proxy-authorization': `Basic ${login}` }
}

async function openHttpTunnel(socket: Socket, proxy: URL, target: Address): Promise<void> {
  const path = addressText(target)
  const headers = { host: path, ...loginHeaderOf(proxy) }
  const { request } = process.getBuiltinModule('node:http')
  const sent = request({ method: 'CONNECT', path, headers, createConnection: () => socket })
  sent.removeHeader('connection')
  const [{ statusCode }] = (await once(sent.end(), 'connect')) as [IncomingMessage]
  if (statusCode !== 200) throw new Error(describeStatus(statusCode))
}

async function openSocksTunnel(socket: Socket, proxy: URL, { host, port }: Address): Promise<void> {
  const methods = proxy.username === '' ? [socks.noLogin] : [socks.noLogin, socks.password]
  socket.write(Buffer.from([socks.version, methods.length, ...methods]))
  const [version, method] = await readBytes(socket, 2)
  if (version !== socks.version) throw new Error('it is not a SOCKS5 proxy')
  if (method === socks.password) {
    socket.write(Buffer.from([socks.loginVersion, ...loginOf(proxy).flatMap(withLength)]))
    const [, status] = await readBytes(socket, 2)
    if (status !== 0) throw new Error('the user name or password was rejected')
  } else if (method !== socks.noLogin) throw new Error('it requires authentication')

  const address = isIPv4(host)
    ? [socksAddress.ipv4, ...host.split('.').map(Number)]
    : [socksAddress.name, ...withLength(host)]
  socket.write(Buffer.from([socks.version, socks.connect, 0, ...address, port >> 8, port & 0xff]))
  const [, reply, , type, firstByte = 0] = await readBytes(socket, 5)
  if (reply !== 0) throw new Error(`SOCKS5 reply ${reply}`)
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
