import { defineApi, int16, int32, int64 } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Sent by a broker to the controller to allocate a block of producer ids. */
export const allocateProducerIds: ApiSchema = defineApi({
  key: 67,
  name: 'AllocateProducerIds',
  versions: '0',
  flexible: '0+',
  listeners: ['controller'],
  request: {
    brokerId: int32({ about: 'Node id of the broker.' }),
    brokerEpoch: int64({
      about: "Broker epoch of the broker's current registration.",
      default: -1,
    }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    errorCode: int16({ about: 'NONE when the request succeeded.' }),
    producerIdStart: int64({ about: 'First id of the block.' }),
    producerIdLen: int32({ about: 'Number of ids in the block.' }),
  },
})
