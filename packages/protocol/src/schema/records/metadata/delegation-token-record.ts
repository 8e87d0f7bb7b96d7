import { defineRecord, array, int64Wide, string } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** Creates or renews a delegation token (KIP-900). */
export const delegationTokenRecord: StoredSchema = defineRecord({
  origin: 'metadata',
  name: 'DelegationTokenRecord',
  type: 10,
  versions: '0',
  flexible: '0+',
  fields: {
    owner: string({ about: 'Principal that the token belongs to, as User:name.' }),
    requester: string({ about: 'Principal that requested the token.' }),
    renewers: array('string', { about: 'Principals that may renew the token.' }),
    issueTimestamp: int64Wide({ about: 'When the token was issued.' }),
    maxTimestamp: int64Wide({ about: 'Time beyond which the token cannot be renewed.' }),
    expirationTimestamp: int64Wide({ about: 'When the token expires unless it is renewed.' }),
    tokenId: string({ about: 'Id of the token.' }),
  },
})
