import { defineApi, bytes, int16, int32, int64Wide, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Creates a delegation token, with which clients can authenticate as its owner for a limited time (KIP-48). */
export const createDelegationToken: ApiSchema = defineApi({
  key: 38,
  name: 'CreateDelegationToken',
  versions: '1-3',
  flexible: '2+',
  listeners: ['broker', 'controller'],
  request: {
    ownerPrincipalType: string({
      about: 'Principal type of the token owner; null for the requester (KIP-373).',
      since: 3,
      nullable: '3+',
    }),
    ownerPrincipalName: string({
      about: 'Principal name of the token owner; null for the requester.',
      since: 3,
      nullable: '3+',
    }),
    renewers: structs(
      { about: 'Other principals that may renew the token.' },
      {
        principalType: string({ about: 'Type of the principal, such as User.' }),
        principalName: string({ about: 'Name of the principal.' }),
      },
    ),
    maxLifetimeMs: int64Wide({
      about: "Maximum lifetime including renewals; -1 for the cluster's limit.",
    }),
  },
  response: {
    errorCode: int16({ about: 'NONE when the request succeeded.' }),
    principalType: string({ about: 'Type of the owner.' }),
    principalName: string({ about: 'Name of the owner.' }),
    tokenRequesterPrincipalType: string({
      about: 'Type of the principal that requested the token.',
      since: 3,
    }),
    tokenRequesterPrincipalName: string({
      about: 'Name of the principal that requested the token.',
      since: 3,
    }),
    issueTimestampMs: int64Wide({ about: 'When the token was issued.' }),
    expiryTimestampMs: int64Wide({ about: 'When the token expires unless it is renewed.' }),
    maxTimestampMs: int64Wide({ about: 'Time beyond which the token cannot be renewed.' }),
    tokenId: string({ about: 'Id of the token, the user name when authenticating with it.' }),
    hmac: bytes({ about: 'HMAC of the id, the password when authenticating with it.' }),
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
  },
})
