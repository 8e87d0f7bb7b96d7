/** `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`. Node.js reads them itself only from 22.21 and 24.5. */
import { type ClientRequest, request as requestHttp } from 'node:http'
import { Agent, type AgentOptions, request as requestHttps, type RequestOptions } from 'node:https'
import { BlockList, isIP } from 'node:net'
import { unescape } from 'node:querystring'
import type { Duplex } from 'node:stream'
import { ObjectStoreError } from '../object-store.ts'

export type Environment = Readonly<Record<string, string | undefined>>

const CONNECT_MS_MAX = 60_000

const withoutBrackets = (host: string): string => host.replaceAll(/[[\]]/g, '')

export function findProxy(url: URL, env: Environment): URL | undefined {
  const name = url.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY'
  const value = env[name.toLowerCase()] || env[name]
  if (!value) return undefined
  const exceptions = (env['no_proxy'] || env['NO_PROXY'] || '').toLowerCase().match(/[^\s,]+/g)
  if (exceptions?.some((exception) => matches(url, exception))) return undefined
  const proxy = URL.parse(value.includes('://') ? value : `http://${value}`)
  if (proxy !== null && /^https?:$/.test(proxy.protocol)) return proxy
  throw new ObjectStoreError('STORE_REFUSED', `${name} must be an http or https URL.`)
}

/** An entry of `NO_PROXY` is `*`, a CIDR range, or a domain or address with an optional port. */
function matches(url: URL, exception: string): boolean {
  const host = withoutBrackets(url.hostname)
  if (exception === '*' || exception === host) return true
  const [, network, bits] = /^(.+)\/(\d+)$/.exec(exception) ?? []
  if (network !== undefined) {
    const [family, bitsMax] = isIP(host) === 6 ? (['ipv6', 128] as const) : (['ipv4', 32] as const)
    if (isIP(host) === 0 || isIP(host) !== isIP(network) || Number(bits) > bitsMax) return false
    const range = new BlockList()
    range.addSubnet(network, Number(bits), family)
    return range.check(host, family)
  }
  const port = url.port || (url.protocol === 'https:' ? '443' : '80')
  const suffix = exception.replace(/^\*?\.?/, '.')
  return [`.${url.hostname}`, `.${url.hostname}:${port}`].some((name) => name.endsWith(suffix))
}

/** Starts a request to the proxy itself, with the login from its URL. */
export function requestProxy(
  proxy: URL,
  options: Omit<RequestOptions, 'headers'> & { readonly headers: Readonly<Record<string, string>> },
): ClientRequest {
  const login = Buffer.from(unescape(`${proxy.username}:${proxy.password}`)).toString('base64')
  return (proxy.protocol === 'https:' ? requestHttps : requestHttp)(proxy.origin, {
    ...options,
    // By default, the proxy's certificate would be checked against the Host header, which names the target.
    servername: isIP(withoutBrackets(proxy.hostname)) === 0 ? proxy.hostname : '',
    headers: {
      ...options.headers,
      ...(proxy.username !== '' && { 'proxy-authorization': `Basic ${login}` }),
    },
  })
}

/** Opens TLS connections through a proxy's CONNECT method, so the proxy sees no credentials and no data. */
export class TunnelAgent extends Agent {
  readonly #proxy: URL
  readonly #connecting = new Set<ClientRequest>()

  constructor(proxy: URL, options: AgentOptions) {
    super(options)
    this.#proxy = proxy
  }

  override createConnection(
    options: RequestOptions,
    done: (error: Error | null, socket: Duplex) => void,
  ): undefined {
    const host = `${isIP(options.host!) === 6 ? `[${options.host}]` : options.host}:${options.port}`
    const connect = { method: 'CONNECT', path: host, headers: { host }, agent: false }
    const request = requestProxy(this.#proxy, connect)
    const fail = (reason: string): void =>
      done(new Error(`the proxy ${this.#proxy.host} opened no tunnel (${reason})`), request.socket!)
    const timer = setTimeout(() => request.destroy(), CONNECT_MS_MAX)
    this.#connecting.add(request)
    request.on('close', () => {
      clearTimeout(timer)
      this.#connecting.delete(request)
    })
    request.on('error', ({ message }) => fail(message))
    request.on('connect', ({ statusCode }, socket) => {
      const tunnelled = { ...options, socket }
      if (statusCode === 200) return done(null, super.createConnection(tunnelled)!)
      socket.destroy()
      fail(`HTTP ${statusCode}`)
    })
    request.end()
  }

  override destroy(): void {
    for (const request of this.#connecting) request.destroy()
    super.destroy()
  }
}
