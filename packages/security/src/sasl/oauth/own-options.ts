/** Samsa's own options of the OAUTHBEARER login module, for rules that Kafka has no config for. */
import { SecurityConfigError } from '../../security-config-error.ts'
import type { JaasEntry } from '../jaas/parse-jaas.ts'
import { optionProperties, optionsBelow } from '../mechanism-config.ts'

const FLAGS = [
  'any.audience',
  'insecure.provider',
  'jwks.omit.accept.header',
  'jwks.require.key.use',
  'strict.tokens',
] as const
const TEXTS = [
  'claim.check',
  'fallback.username.claim',
  'fallback.username.prefix',
  'jwks.bearer.token.location',
  'jwks.expiry.ms',
  'token.type',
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
