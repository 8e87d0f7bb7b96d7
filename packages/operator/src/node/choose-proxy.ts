import { BlockList, isIP } from 'node:net'
import { SettingsError } from '../runtime/settings-error.ts'
import type { Environment } from '../runtime/settings.ts'
import type { KubeconfigEntry } from './kubeconfig.ts'
import { proxyPorts } from './proxy-agent.ts'

const NEVER_PROXIED = ['localhost', '127.0.0.0/8', '::1']

/**
 * Chooses the proxy as kubectl does: the cluster's `proxy-url`, otherwise `HTTPS_PROXY` unless `NO_PROXY` matches
 * the server. Throws `SettingsError`.
 */
export function chooseProxy(
  cluster: KubeconfigEntry,
  server: URL,
  environment: Environment,
): URL | undefined {
  const own = cluster.text('proxy-url')
  if (own !== undefined) return parseProxy(own, `proxy-url of ${cluster.title}`)
  const variable = (name: string): string =>
    environment[name] || environment[name.toLowerCase()] || ''
  const proxy = variable('HTTPS_PROXY')
  const exemptions = [...NEVER_PROXIED, ...variable('NO_PROXY').toLowerCase().split(',')]
  if (proxy === '' || exemptions.some((entry) => isExempt(server, entry.trim()))) return undefined
  return parseProxy(proxy.includes('://') ? proxy : `http://${proxy}`, 'HTTPS_PROXY')
}

function parseProxy(text: string, source: string): URL {
  const url = URL.parse(text)
  if (url?.hostname && Object.hasOwn(proxyPorts, url.protocol)) return url
  // Do not quote the URL in the error: it may contain a password.
  throw new SettingsError(
    `${source} must be a URL that starts with http://, https:// or socks5://.`,
  )
}

/**
 * Whether a `NO_PROXY` entry matches the server. An entry is `*`, an IP address, a subnet, or a domain with its
 * subdomains (only the subdomains if it starts with a dot).
 */
function isExempt(server: URL, entry: string): boolean {
  if (entry === '*') return true
  const host = server.hostname.replace(/^\[|\]$/g, '')
  const [, named = entry, port] =
    /^\[(.*)\](?::(\d+))?$/.exec(entry) ?? /^([^:]*):(\d+)$/.exec(entry) ?? []
  if (named === '' || (port !== undefined && port !== (server.port || '443'))) return false
  if (isIP(host) !== 0) return isInSubnet(host, named)
  const domain = named.replace(/^\*/, '')
  return host === domain || host.endsWith(domain.startsWith('.') ? domain : `.${domain}`)
}

function isInSubnet(ip: string, subnet: string): boolean {
  const [family, bitsMax] = isIP(ip) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const)
  const [, base = '', bits = bitsMax] = /^([^/]*)(?:\/(\d+))?$/.exec(subnet) ?? []
  if (isIP(base) !== isIP(ip) || Number(bits) > bitsMax) return false
  const list = new BlockList()
  list.addSubnet(base, Number(bits), family)
  return list.check(ip, family)
}
