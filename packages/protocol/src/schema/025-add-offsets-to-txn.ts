import { defineApi, int16, int32, int64, string } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Notifies the transaction coordinator that a group's offsets will be committed in a transaction. */
export const addOffsetsToTxn: ApiSchema = defineApi({
  key: 25,
  name: 'AddOffsetsToTxn',
  versions: '0-4',
  flexible: '3+',
  listeners: ['broker'],
  request: {
    transactionalId: string({ about: 'Transactional id.' }),
    producerId: int64({ about: 'Producer id of the transaction.' }),
    producerEpoch: int16({ about: 'Producer epoch of the transaction.' }),
    groupId: string({ about: 'Group whose offsets will be committed.' }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    errorCode: int16({ about: 'NONE when the request succeeded.' }),
  },
})
