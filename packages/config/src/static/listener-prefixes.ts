import type { GivenValue } from './given-values.ts'
import type { ConfigWarning } from './static-config.ts'

const MECHANISMS: readonly string[] = [
  'plain',
  'scram-sha-256',
  'scram-sha-512',
  'oauthbearer',
  'gssapi',
]

/** The lower-case names of all listeners that the node serves or may connect to. */
function listenerNames(given: ReadonlyMap<string, GivenValue>): string[] {
  const keys = ['listeners', 'listener.security.protocol.map', 'controller.listener.names']
  const entries = keys.flatMap((key) => given.get(key)?.value.split(',') ?? [])
  if (!given.has('listeners')) entries.push('PLAINTEXT')
  return [...new Set(entries.map((entry) => entry.split(':')[0]!.trim().toLowerCase()))]
}

function validatePrefix(rest: string, names: readonly string[]): string | undefined {
  const listener = names.find((name) => rest.startsWith(`${name}.`))
  if (listener === undefined)
    return `Its prefix does not match any of the listeners ${names.join(', ')}`
  const [, mechanism] = /^\.(.+)\.sasl\.jaas\.config$/.exec(rest.slice(listener.length)) ?? []
  if (mechanism === undefined || MECHANISMS.includes(mechanism)) return undefined
  return 'Its prefix has no valid SASL mechanism, such as plain or scram-sha-512'
}

/**
 * Warns about a security key with a mistyped listener prefix, which would leave the intended listener without the
 * setting.
 */
export function prefixWarning(
  key: string,
  source: string,
  given: ReadonlyMap<string, GivenValue>,
): ConfigWarning | undefined {
  const [, rest] = /^listener\.name\.(.*\.(?:ssl|sasl)\..*)$/.exec(key) ?? []
  const problem = rest && validatePrefix(rest, listenerNames(given))
  if (!problem) return undefined
  const hint = source.startsWith('environment')
    ? ' In an environment variable, write __ for _ and ___ for -.'
    : ''
  return { key, source, message: `Key ${key} (${source}) is ignored. ${problem}.${hint}` }
}
