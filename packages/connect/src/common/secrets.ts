/** What counts as a secret in a config. The REST API and traces must agree on it. */
import type { ConfigKeys } from '../api/index.ts'

/** Names that stand for secrets even if no table of keys says so, as for converters and client overrides. */
const SECRET_KEY =
  /(password|passwd|passphrase|secret|token|credentials|jaas\.config|keystore\.key|(secret|api|private|account|license|subscription)[._-]?(access[._-])?key|cookie|[._-](pwd|pass)|user\.info|authorization)$/i

/** The one group that takes part in a match is the secret. */
const embeddedSecrets: readonly RegExp[] = [
  // A URL's user info. People leave `@` and `/` in a password unescaped, but digits before a path are a port.
  /:\/\/[^/\s:[]{0,200}:(?!\d{1,5}[/,;?])([^\s/]{1,500}|[^\s:]{1,500}?)@/g,
  // A token in place of a URL's user info.
  /https?:\/\/([^/\s:@]{1,500})@/g,
  // A webhook whose path is its secret.
  /(?:hooks\.slack\.com|\/api\/webhooks|webhook\.office\.com)\/(\S+)/g,
  // A parameter of a URL, or an option of a JAAS config.
  /(?:password|passwd|pwd|secret|token|signature|(?:api|access|account)[._-]?key|[?&](?:key|sig|code|auth))\d?(?: ?= ?"([^"]+)"|='([^']+)'|=\{([^{}]+)\}|=([^\s&;"']+))/gi,
  /authorization\s?:\s?(?:(?:basic|bearer) )?([^\n,|]+)/gi,
]

/** Any header may carry a login, so only those that are known not to are shown. */
const HEADER = /(?<![\w-])([\w-]{1,100})["']?\s?:\s?["']?([^\n,|"']+)/g
const PUBLIC_HEADER = /^(accept(-\w+)?|content-\w+|user-agent|cache-control)$/i

export function isSecretKey(name: string, keys: ConfigKeys): boolean {
  return (
    SECRET_KEY.test(name) ||
    Object.entries(keys).some(
      ([own, key]) => key.type === 'password' && (own === name || key.aliases?.includes(name)),
    )
  )
}

/** Returns the secrets that are only a part of a value, such as the password in a URL. */
export function findEmbeddedSecrets(name: string, value: string): readonly string[] {
  const patterns = name.endsWith('user.info') ? [/:(.+)/g] : embeddedSecrets
  const secrets = patterns.flatMap((pattern) =>
    Array.from(value.matchAll(pattern), (match) => match.slice(1).join('')),
  )
  const hasHeaders = /(^|\.)headers(\.additional)?$/.test(name) && !name.startsWith('transforms.')
  return hasHeaders ? [...secrets, ...findHeaderSecrets(value)] : secrets
}

function findHeaderSecrets(headers: string): readonly string[] {
  // With another `header.separator`, the value of a public header includes the headers after it.
  return [...headers.matchAll(HEADER)].flatMap(([, name, text]) =>
    PUBLIC_HEADER.test(name!) ? text!.split(':').slice(1) : [text!],
  )
}
