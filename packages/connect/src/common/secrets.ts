import { hasSecretName } from '@samsa/base/config-secrets'
import type { ConfigKeys } from '../api/index.ts'

export { findEmbeddedSecrets } from '@samsa/base/config-secrets'

/** Whether a key holds a secret, by its name or because a plug-in declares it as a password. */
export function isSecretKey(name: string, keys: ConfigKeys): boolean {
  return (
    hasSecretName(name) ||
    Object.entries(keys).some(
      ([own, key]) => key.type === 'password' && (own === name || key.aliases?.includes(name)),
    )
  )
}
