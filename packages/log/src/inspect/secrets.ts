import type { JsonObject } from '@samsa/protocol/schema'

const HIDDEN = '[hidden]'

/** Kafka's keys of the type password, with any listener's prefix, and other people's keys that sound like them. */
const secretKey =
  /password|passphrase|secret|jaas\.config$|store\.(key|certificates|certificate\.chain)$/i

/** Dumps end up in tickets and chats: a metadata record without what would let a reader log in, or guess. */
export function withoutSecrets(recordName: string, data: JsonObject): JsonObject {
  if (recordName === 'UserScramCredentialRecord') {
    return { ...data, salt: HIDDEN, storedKey: HIDDEN, serverKey: HIDDEN }
  }
  const { name, value } = data
  const isSecret = recordName === 'ConfigRecord' && value !== null && secretKey.test(name as string)
  return isSecret ? { ...data, value: HIDDEN } : data
}
