import { SecurityConfigError } from '../security-config-error.ts'
import { providedValue } from './config-provider.ts'
import type { SecretSources } from './secret-sources.ts'

/**
 * Matches `${provider:name}` or `${provider:path:name}`; the path may start with a Windows drive. No part may
 * contain a brace, which keeps matching linear.
 */
const PLACEHOLDER = /\$\{([^{}:]*):(?:((?:[A-Za-z]:[/\\])?[^{}:]*):)?([^{}]*)\}/g
const SECURITY_KEY = /(^|\.)(ssl|sasl|secret)\.|^super\.users$/

/** Whether the key declares a config provider's class or one of its parameters. */
export function isProviderKey(key: string): boolean {
  return /^config\.providers\..+\.(class$|param\.)/.test(key)
}

/** Whether the value has a placeholder that, if left unresolved, could be taken as a password or user name. */
export function hasSecurityPlaceholder(key: string, value: string): boolean {
  return SECURITY_KEY.test(key) && value.search(PLACEHOLDER) >= 0
}

/**
 * Returns the value of `key` with its placeholders resolved by the providers in `config.providers`. Resolution is
 * not recursive. Throws `SecurityConfigError` in cases where Kafka would keep the placeholder as text.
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
    // Keep the placeholder's text out of the error message, because it may really be part of a password.
    throw new SecurityConfigError(
      key,
      'the value has a placeholder whose provider is not listed in config.providers',
    )
  }
  return (given.get(key) ?? '').replaceAll(PLACEHOLDER, resolve)
}
