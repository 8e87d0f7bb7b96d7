import { userScramCredentialRecord, userScramCredentialRecordSchema } from '@samsa/protocol'
import { type MetadataRecord, metadataRecord } from '@samsa/raft'
import { scramCredential, type ScramUser } from '@samsa/security'

/** Holds what verifies a login; the salted password, which would do for one, is not kept. */
export function scramRecord(user: ScramUser): MetadataRecord {
  const { iterations, mechanism, name, salt, saltedPassword } = user
  const credential = scramCredential(mechanism, saltedPassword, salt, iterations)
  const record = userScramCredentialRecord({ ...credential, name, mechanism: mechanism.code })
  return metadataRecord(userScramCredentialRecordSchema, record)
}
