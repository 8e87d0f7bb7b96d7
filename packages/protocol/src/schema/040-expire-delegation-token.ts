import { defineApi, bytes, int16, int32, int64Wide } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Expires a delegation token, immediately or after a delay. */
export const expireDelegationToken: ApiSchema = defineApi({
  key: 40,
  name: 'ExpireDelegationToken',
  versions: '1-2',
  flexible: '2+',
  listeners: ['broker', 'controller'],
  request: {
    hmac: bytes({ about: 'HMAC of the token.' }),
    expiryTimePeriodMs: int64Wide({
      about: 'Time from now until the token expires; negative expires it immediately.',
    }),
  },
  response: {
    errorCode: int16({ about: 'NONE when the request succeeded.' }),
    expiryTimestampMs: int64Wide({ about: 'When the token expires unless it is renewed.' }),
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
  },
})
