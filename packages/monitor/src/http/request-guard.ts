/**
 * Keeps web pages away from Samsa's HTTP ports. Any page can send a request to any address that its browser reaches.
 * By pointing its own host name at that address (DNS rebinding), it can read the response too, and set most headers.
 * It can never set `Host`, `Origin` or `Sec-Fetch-Site`, so only those are trusted, and no `X-Forwarded-` header is.
 */
export const ALLOWED_HOSTS_KEY = 'samsa.http.allowed.hosts'

export interface GuardOptions {
  /** The host that the port listens on. */
  readonly host: string
  /** Names such as `kafka.example.com`, `*.example.com` or `*`. */
  readonly allowedHosts?: readonly string[] | undefined
  /** The name under which the process advertises the port. */
  readonly advertisedHost?: string | undefined
}

export interface GuardedHeaders {
  readonly host?: string | undefined
  readonly origin?: string | undefined
  readonly 'sec-fetch-site'?: string | undefined
}

const LOOPBACK = /^((.+\.)?localhost|(::ffff:)?127(\.\d+){1,3}|\[?[0:]+:0*1\]?)$/i
/** Addresses, and names whose addresses no owner of a domain can choose, such as those of containers and of their host. */
const FIXED_NAME =
  /^(\d+(\.\d+){3}|\[[\da-f:.]+\]|[\w-]+|[\w.-]+\.localhost|host\.(docker|containers|testcontainers)\.internal)$/
const SHOWN_CHARS_MAX = 100

/** Its methods return the reason for a response with status 403, or undefined if the request may go on. */
export class RequestGuard {
  readonly #ownNames: readonly string[]
  readonly #allowed: readonly string[]
  /** The names of Services and load balancers cannot be known, unless the user lists them. */
  readonly #servesAnyHost: boolean

  constructor({ advertisedHost, allowedHosts = [], host }: GuardOptions) {
    this.#ownNames = [host, advertisedHost ?? host].map(hostNameOf)
    this.#allowed = allowedHosts.map((each) => hostNameOf(authorityOf(each)))
    this.#servesAnyHost = allowedHosts.length === 0 && !LOOPBACK.test(host)
  }

  checkHost(host: string | undefined): string | undefined {
    if (this.#servesAnyHost || !host || this.#isKnown(hostNameOf(host))) return undefined
    return `This port does not serve the host ${shorten(hostNameOf(host))}. If that name is yours, such as a reverse proxy's, add it to ${ALLOWED_HOSTS_KEY}.`
  }

  /** For a port whose requests can change something, and for a request that no CORS policy has allowed. */
  checkOrigin({ host, origin, 'sec-fetch-site': site }: GuardedHeaders): string | undefined {
    if (origin === undefined) {
      // A link or an image sends no `Origin`, but its GET can still move a consumer's position.
      if (site !== 'cross-site' && site !== 'same-site') return undefined
      return 'A page of another origin may not link to this API or embed it. Enter the URL in the address bar.'
    }
    const authority = authorityOf(origin)
    const name = hostNameOf(authority)
    const isSameOrigin = site === undefined ? authority === host : site === 'same-origin'
    // A rebound page has the same origin too, but it needs a public name, and has no certificate for this port.
    const mayBeRebound = !origin.startsWith('https:') && !this.#isKnown(name)
    if (isSameOrigin && !mayBeRebound) return undefined
    return `Pages of the origin ${shorten(origin)} may not use this API. If the page is yours, allow its origin in the CORS settings.`
  }

  #isKnown(name: string): boolean {
    const matches = (allowed: string): boolean =>
      allowed === name ||
      allowed === '*' ||
      (allowed.startsWith('*.') && name.endsWith(allowed.slice(1)))
    return FIXED_NAME.test(name) || this.#ownNames.includes(name) || this.#allowed.some(matches)
  }
}

function authorityOf(url: string): string {
  return url.replace(/^[\w+.-]+:\/\//, '').split('/', 1)[0]!
}

function hostNameOf(authority: string): string {
  return authority.toLowerCase().replace(/:\d*$/, '').replace(/\.$/, '')
}

function shorten(text: string): string {
  return text.slice(0, SHOWN_CHARS_MAX)
}
