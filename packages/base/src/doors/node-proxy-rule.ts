/** `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`. Node.js reads them only from 22.21, and ignores CIDR ranges. */
import { parseIpBits, parseIpNetwork } from '../ip-network.ts'
import { ProxyError } from './https.ts'

export type Environment = Readonly<Record<string, string | undefined>>

export interface HttpProxy {
  /** May contain a password, so messages show only its `host`. */
  readonly url: URL
  /** The variable or key that names the proxy. */
  readonly setting: string
}

/** A proxy would take these for its own machine, and for its own metadata service with its own credentials. */
const NEVER_PROXIED =
  'localhost 127.0.0.0/8 ::1 0.0.0.0 :: 169.254.0.0/16 fe80::/10 fd00:ec2::/32 metadata.google.internal'

/** Returns undefined for a direct connection. As in curl, a lower-case variable wins. Throws `ProxyError`. */
export function findProxy(target: URL, env: Environment = process.env): HttpProxy | undefined {
  const nameOf = (name: string): string => (env[name.toLowerCase()] ? name.toLowerCase() : name)
  const setting = nameOf(target.protocol === 'https:' ? 'HTTPS_PROXY' : 'HTTP_PROXY')
  const value = env[setting]?.trim()
  if (!value) return undefined
  const entries = `${NEVER_PROXIED} ${env[nameOf('NO_PROXY')] ?? ''}`.toLowerCase().split(/[\s,]+/)
  if (entries.some((entry) => matches(target, entry))) return undefined
  return parseProxy(value.includes('://') ? value : `http://${value}`, setting)
}

/** Throws `ProxyError`. */
export function parseProxy(text: string, setting: string): HttpProxy {
  const url = URL.parse(text)
  // After an unescaped / ? or # in a password, the start of the login would pass for the host, and be shown.
  const isValid = url?.hostname && !`${url.pathname}${url.search}${url.hash}`.includes('@')
  if (isValid && /^(https?|socks5h?):$/.test(url.protocol)) return { url, setting }
  throw new ProxyError(
    'PROXY_SETTING',
    `${setting} must be a URL that starts with http://, https:// or socks5://, with any password percent-encoded`,
  )
}

export const hostOf = ({ hostname }: URL): string => hostname.replaceAll(/[[\]]/g, '')

/** An entry is `*`, a CIDR range, or an address or a domain with its subdomains, and then an optional port. */
function matches(target: URL, entry: string): boolean {
  if (entry === '*') return true
  const [, name = entry, port] = /^(\[.*\]|[^:]*):(\d+)$/.exec(entry) ?? []
  if (port && port !== (target.port || (target.protocol === 'https:' ? '443' : '80'))) return false
  const address = parseIpBits(target.hostname)
  if (address !== undefined)
    return address.startsWith(parseIpNetwork(name) ?? parseIpBits(name) ?? '-')
  const domain = name.replaceAll(/^\*?\.?|\.$/g, '')
  return domain !== '' && `.${target.hostname.replace(/\.$/, '')}`.endsWith(`.${domain}`)
}
