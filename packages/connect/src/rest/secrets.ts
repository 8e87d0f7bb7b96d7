import { needsMask } from '@samsa/base/config-secrets'
import type { ConfigKeys, Properties } from '../api/index.ts'
import { isSecretKey } from '../common/index.ts'
import { RequestError } from '../herder/request-error.ts'

export const MASK = '********'

/** Replaces the secrets in a config. A placeholder is shown, because it only says where a secret is. */
export function maskSecrets(config: Properties, keys: ConfigKeys = {}): Properties {
  return Object.fromEntries(
    Object.entries(config).map(([key, value]) => [
      key,
      needsMask(key, value, isSecretKey(key, keys)) ? MASK : value,
    ]),
  )
}

/** A shorter word, such as a number of tasks, would match unrelated words in the errors of other keys. */
const HIDDEN_LENGTH_MIN = 4

/** Rewrites the validation error of a key, so that it does not show what config providers returned. */
export function hideResolvedValues(
  message: string,
  key: string,
  config: Properties,
  resolved: Properties,
): string {
  const text = message.toLowerCase()
  const showsOtherValue = Object.entries(config).some(([other, written]) => {
    const value = resolved[other] ?? written
    if (other === key || value === written) return false
    const words = splitWords(value).filter((word) => !written.toLowerCase().includes(word))
    return [value.trim().toLowerCase(), ...words].some(
      (part) => part.length >= HIDDEN_LENGTH_MIN && text.includes(part),
    )
  })
  if (!showsOtherValue) return hideOwnValue(message, key, config, resolved)
  return `Invalid value for configuration '${key}'. The reason is hidden, because it may show what a config provider returned for another key.`
}

function splitWords(text: string): readonly string[] {
  return text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? []
}

function hideOwnValue(
  message: string,
  key: string,
  config: Properties,
  resolved: Properties,
): string {
  const [written = '', value = ''] = [config[key], resolved[key]]
  if (value === written || value.trim() === '') return message
  const parts = message.split(value.trim())
  // A plug-in may quote only a part of the value, such as one entry of a list.
  const rest = parts.join(' ').toLowerCase()
  if (!splitWords(value).some((word) => rest.includes(word))) return parts.join(written)
  return `Invalid value for configuration '${key}': check what its config provider returns. The reason is hidden, because it may show a secret.`
}

/** Puts the stored secrets back into a config that a client has read, edited and sent again. */
export function unmaskSecrets(config: Properties, stored: Properties | undefined): Properties {
  return Object.fromEntries(
    Object.entries(config).map(([key, value]) => {
      if (value !== MASK) return [key, value]
      if (stored !== undefined && Object.hasOwn(stored, key)) return [key, stored[key]!]
      throw new RequestError(
        400,
        `The value of ${key} is the mask of a secret, and the connector has no stored value. Send the secret itself.`,
      )
    }),
  )
}
