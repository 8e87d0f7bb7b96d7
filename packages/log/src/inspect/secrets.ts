import type { JsonObject } from '@samsa/protocol/schema'

const HIDDEN = '[hidden]'

/** Matches Kafka's password-type configs, with any listener prefix, and third-party configs with similar names. */
const secretKey =
  /password|passphrase|secret|jaas\.config$|store\.(key|certificates|certificate\.chain)$/i

/**
 * Hides credentials, and anything that helps to guess them, in a metadata record. Dumps get pasted into tickets and
 * chats.
 */
export function withoutSecrets(recordName: string, data: JsonObject): JsonObject {
  if (recordName === 'UserScramCredentialRecord') {
    return { ...data, salt: HIDDEN, storedKey: HIDDEN, serverKey: HIDDEN }
  }
  const { name, value } = data
  const isSecret = recordName === 'ConfigRecord' && value !== null && secretKey.test(name as string)
  return isSecret ? { ...data, value: HIDDEN } : data
}
