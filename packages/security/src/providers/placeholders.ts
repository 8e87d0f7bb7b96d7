import { SecurityConfigError } from '../security-config-error.ts'
import { providedValue } from './config-provider.ts'
import type { SecretSources } from './secret-sources.ts'

/**
 * `${provider:name}` or `${provider:path:name}`; the path may begin with a Windows drive. No part holds a brace,
 * which keeps the search linear.
 */
const PLACEHOLDER = /\$\{([^{}:]*):(?:((?:[A-Za-z]:[/\\])?[^{}:]*):)?([^{}]*)\}/g
const SECURITY_KEY = /(^|\.)(ssl|sasl|secret)\.|^super\.users$/

/** Whether the key declares a provider's class or one of its parameters. */
export function isProviderKey(key: string): boolean {
  return /^config\.providers\..+\.(class$|param\.)/.test(key)
}

/** Whether the value has a placeholder that, left as it is, could count as a password or a user's name. */
export function hasSecurityPlaceholder(key: string, value: string): boolean {
  return SECURITY_KEY.test(key) && value.search(PLACEHOLDER) >= 0
}

/**
 * The value of `key` with what the providers in `config.providers` have for its placeholders. What they
 * give is not searched again. Throws `SecurityConfigError` where Kafka would keep the placeholder as text.
 */
export function resolvePlaceholders(
  key: string,
  given: ReadonlyMap<string, string>,
  sources: SecretSources,
): string {
  const resolve = (
    whole: string,
    provider: string,
    path: string | undefined,
    name: string,
  ): string => {
    const providers = given.get('config.providers')?.split(',') ?? []
    if (providers.some((each) => each.trim() === provider)) {
      return providedValue({ key, provider, path: path ?? '', name }, given, sources)
    }
    if (!SECURITY_KEY.test(key)) return whole
    // It is not quoted: it may be part of a password after all.
    throw new SecurityConfigError(
      key,
      'it has a placeholder whose provider is not listed in config.providers',
    )
  }
  return (given.get(key) ?? '').replaceAll(PLACEHOLDER, resolve)
}
