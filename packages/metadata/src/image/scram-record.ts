import { userScramCredentialRecord, userScramCredentialRecordSchema } from '@samsa/protocol'
import { type MetadataRecord, metadataRecord } from '@samsa/raft'
import { scramCredential, type ScramUser } from '@samsa/security'

/**
 * Builds a SCRAM credential record with only the keys that verify a login. The salted password would be enough to
 * log in, so it is not stored.
 */
export function scramRecord(user: ScramUser): MetadataRecord {
  const { iterations, mechanism, name, salt, saltedPassword } = user
  const credential = scramCredential(mechanism, saltedPassword, salt, iterations)
  const record = userScramCredentialRecord({ ...credential, name, mechanism: mechanism.code })
  return metadataRecord(userScramCredentialRecordSchema, record)
}
