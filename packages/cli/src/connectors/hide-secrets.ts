import { findEmbeddedSecrets, isSecretKey } from '@samsa/connect'

export const HIDDEN = '[hidden]'
/** Hiding a shorter secret would garble ordinary words. */
const SECRET_LENGTH_MIN = 4

/**
 * Returns a function that hides a connector's secrets in a worker's text, which Apache's workers do not. It also hides
 * what looks like a secret, such as a URL's password, because the config may have only a placeholder for that.
 */
export function createSecretHider(
  config: Readonly<Record<string, unknown>>,
): (text: string) => string {
  const known = Object.entries(config).flatMap(([key, value]) => {
    if (typeof value !== 'string') return []
    return [...(isSecretKey(key, {}) ? [value] : []), ...findEmbeddedSecrets(key, value)]
  })
  return (text) =>
    [...known, ...findEmbeddedSecrets('', text)]
      .map((secret) => secret.trim())
      // A placeholder only says where a secret is.
      .filter((secret) => secret.length >= SECRET_LENGTH_MIN && !/^\$\{[^{}]*\}$/.test(secret))
      .sort((one, other) => other.length - one.length)
      .reduce((rest, secret) => rest.replaceAll(secret, HIDDEN), text)
}
