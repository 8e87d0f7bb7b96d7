import type { GivenValue } from './given-values.ts'
import type { ConfigWarning } from './static-config.ts'

const MECHANISMS: readonly string[] = [
  'plain',
  'scram-sha-256',
  'scram-sha-512',
  'oauthbearer',
  'gssapi',
]

/** The names of all listeners that the node has or may dial, as prefixes spell them. */
function listenerNames(given: ReadonlyMap<string, GivenValue>): string[] {
  const keys = ['listeners', 'listener.security.protocol.map', 'controller.listener.names']
  const entries = keys.flatMap((key) => given.get(key)?.value.split(',') ?? [])
  if (!given.has('listeners')) entries.push('PLAINTEXT')
  return [...new Set(entries.map((entry) => entry.split(':')[0]!.trim().toLowerCase()))]
}

function complaintOf(rest: string, names: readonly string[]): string | undefined {
  const listener = names.find((name) => rest.startsWith(`${name}.`))
  if (listener === undefined) return `Its prefix names none of the listeners ${names.join(', ')}`
  const [, mechanism] = /^\.(.+)\.sasl\.jaas\.config$/.exec(rest.slice(listener.length)) ?? []
  if (mechanism === undefined || MECHANISMS.includes(mechanism)) return undefined
  return `Its prefix names no mechanism such as plain or scram-sha-512`
}

/** For a security key whose prefix is mistyped: the listener that was meant would go without it. */
export function prefixWarning(
  key: string,
  source: string,
  given: ReadonlyMap<string, GivenValue>,
): ConfigWarning | undefined {
  const [, rest] = /^listener\.name\.(.*\.(?:ssl|sasl)\..*)$/.exec(key) ?? []
  const complaint = rest && complaintOf(rest, listenerNames(given))
  if (!complaint) return undefined
  const hint = source.startsWith('environment')
    ? ' In a variable, write __ for _ and ___ for -.'
    : ''
  return { key, source, message: `Key ${key} (${source}) is ignored. ${complaint}.${hint}` }
}
