import { defineApi, array, int16, int32, int64, int64Wide, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Describes the active producers known to a partition's leader (KIP-664). */
export const describeProducers: ApiSchema = defineApi({
  key: 61,
  name: 'DescribeProducers',
  versions: '0',
  flexible: '0+',
  listeners: ['broker'],
  request: {
    topics: structs(
      { about: 'Partitions to look up.' },
      {
        name: string({ about: 'Name of the topic.' }),
        partitionIndexes: array('int32', { about: 'Partitions to look up.' }),
      },
    ),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    topics: structs(
      { about: 'Producers by topic.' },
      {
        name: string({ about: 'Name of the topic.' }),
        partitions: structs(
          { about: 'Producers by partition.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            errorCode: int16({ about: 'Error code for the partition.' }),
            errorMessage: string({
              about: 'Description of the error; null if there is no error or no description.',
              nullable: '0+',
              default: null,
            }),
            activeProducers: structs(
              { about: 'Producers whose state is kept.' },
              {
                producerId: int64({ about: 'Id of the producer.' }),
                producerEpoch: int32({ about: 'Epoch of the producer.' }),
                lastSequence: int32({
                  about: "Sequence number of the producer's last record; -1 when none.",
                  default: -1,
                }),
                lastTimestamp: int64Wide({
                  about: "Timestamp of the producer's last batch; -1 when none.",
                  default: -1n,
                }),
                coordinatorEpoch: int32({
                  about:
                    "Epoch of the coordinator that wrote the producer's last marker; -1 when none.",
                }),
                currentTxnStartOffset: int64({
                  about: "First offset of the producer's open transaction; -1 when none is open.",
                  default: -1,
                }),
              },
            ),
          },
        ),
      },
    ),
  },
})
