import { defineApi, bool, int16, int32, int64, string } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Assigns a producer its id and epoch, fencing earlier producers with the same transactional id (KIP-98). */
export const initProducerId: ApiSchema = defineApi({
  key: 22,
  name: 'InitProducerId',
  versions: '0-6',
  flexible: '2+',
  newestIsUnstable: true,
  listeners: ['broker'],
  request: {
    transactionalId: string({
      about: 'Transactional id; null for a producer that is only idempotent.',
      nullable: '0+',
    }),
    transactionTimeoutMs: int32({
      about: 'Time after which the coordinator aborts a transaction that its producer left open.',
    }),
    producerId: int64({
      about:
        "The producer's current id, if it wants an epoch bump (KIP-360); -1 requests a new id.",
      since: 3,
      default: -1,
    }),
    producerEpoch: int16({
      about: "The producer's current epoch; -1 if it has none.",
      since: 3,
      default: -1,
    }),
    enable2Pc: bool({
      about:
        'Whether the client takes part in two-phase commits: its transactions then have no timeout (KIP-939).',
      since: 6,
    }),
    keepPreparedTxn: bool({
      about: 'Whether an open transaction is kept instead of aborted (KIP-939).',
      since: 6,
    }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
      ignorable: true,
    }),
    errorCode: int16({ about: 'NONE when the request succeeded.' }),
    producerId: int64({ about: 'Assigned producer id; -1 on an error.', default: -1 }),
    producerEpoch: int16({ about: 'Assigned producer epoch.' }),
    ongoingTxnProducerId: int64({
      about: 'Producer id of the transaction that was kept open; -1 when none was.',
      since: 6,
      default: -1,
    }),
    ongoingTxnProducerEpoch: int16({
      about: 'Producer epoch of the transaction that was kept open; -1 when none was.',
      since: 6,
      default: -1,
    }),
  },
})
