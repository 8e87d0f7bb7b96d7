/** Samsa's own options of the OAUTHBEARER login module, for rules that Kafka has no config for. */
import { SecurityConfigError } from '../../security-config-error.ts'
import type { JaasEntry } from '../jaas/parse-jaas.ts'
import { optionProperties, optionsBelow } from '../mechanism-config.ts'

const FLAGS = [
  // Accepts any audience if sasl.oauthbearer.expected.audience is not set.
  'any.audience',
  // Allows an http:// provider, and turning off its host name verification.
  'insecure.provider',
  'jwks.omit.accept.header',
  // Skips signing keys without "use": "sig".
  'jwks.require.key.use',
  // Clock skew does not apply to `exp`, and `kid` must match an RSA or EC key.
  'strict.tokens',
] as const
const TEXTS = [
  'claim.check',
  // Used for tokens in which the claim with the user name is missing or empty.
  'fallback.username.claim',
  'fallback.username.prefix',
  // The claim with the user's groups, and their separator if it is one string. `readGroupsClaim` reads both.
  'groups.claim',
  'groups.claim.delimiter',
  // A file with a JWT to send when fetching the signing keys.
  'jwks.bearer.token.location',
  // All tokens are rejected once the last successful fetch of the signing keys is this old.
  'jwks.expiry.ms',
  // The required value of the claim `typ` or, without it, `token_type`.
  'token.type',
  // A claim name, or a path such as ['user'].['name'].
  'username.claim',
  'username.prefix',
] as const

/** The options by their names without the prefix `samsa.`. */
export type OwnOauthOptions = {
  readonly [Name in (typeof FLAGS)[number]]?: boolean | undefined
} & { readonly [Name in (typeof TEXTS)[number]]?: string | undefined }

export function invalidOption(jaas: JaasEntry, name: string, problem: string): SecurityConfigError {
  return new SecurityConfigError(optionProperties(jaas).nameOf(`samsa.${name}`), `${problem}.`)
}

/** Throws `SecurityConfigError`, also for an unknown option, since a mistyped one would turn off a check. */
export function readOwnOptions(jaas: JaasEntry): OwnOauthOptions {
  const entries = [...optionsBelow(jaas, 'samsa.')].map(([name, value]) => {
    if (TEXTS.some((known) => known === name)) return [name, value]
    if (!FLAGS.some((known) => known === name)) {
      const known = [...FLAGS, ...TEXTS].map((each) => `samsa.${each}`).join(', ')
      throw invalidOption(jaas, name, `unknown option; use one of ${known}`)
    }
    if (value === 'true' || value === 'false') return [name, value === 'true']
    throw invalidOption(jaas, name, 'the value must be true or false')
  })
  return Object.fromEntries(entries) as OwnOauthOptions
}

/** The inverse of `readOwnOptions`. Leaves out the options that are false or undefined. */
export function writeOwnOptions(options: OwnOauthOptions): Record<string, string> {
  const set = Object.entries(options).filter(([, value]) => value !== undefined && value !== false)
  return Object.fromEntries(set.map(([name, value]) => [`samsa.${name}`, String(value)]))
}
