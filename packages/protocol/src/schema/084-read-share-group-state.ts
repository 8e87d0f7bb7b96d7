import { defineApi, int16, int32, int64, int8, string, structs, uuid } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Sent by a partition leader to read the state of share partitions from the share coordinator (KIP-932). */
export const readShareGroupState: ApiSchema = defineApi({
  key: 84,
  name: 'ReadShareGroupState',
  versions: '0',
  flexible: '0+',
  listeners: ['broker'],
  request: {
    groupId: string({ about: 'Id of the group.' }),
    topics: structs(
      { about: 'Partitions to read.' },
      {
        topicId: uuid({ about: 'Id of the topic.' }),
        partitions: structs(
          { about: 'Partitions to read.' },
          {
            partition: int32({ about: 'Number of the partition.' }),
            leaderEpoch: int32({
              about: 'Leader epoch of the share partition, which fences older leaders.',
            }),
          },
        ),
      },
    ),
  },
  response: {
    results: structs(
      { about: 'Results by topic.' },
      {
        topicId: uuid({ about: 'Id of the topic.' }),
        partitions: structs(
          { about: 'Results by partition.' },
          {
            partition: int32({ about: 'Number of the partition.' }),
            errorCode: int16({ about: 'Error code for the partition.' }),
            errorMessage: string({
              about: 'Description of the error; null if there is no error or no description.',
              nullable: '0+',
              default: null,
            }),
            stateEpoch: int32({ about: "Epoch of the group's state for the partition." }),
            startOffset: int64({
              about:
                'Start offset of the share partition, below which delivery is complete; -1 when unknown.',
            }),
            stateBatches: structs(
              { about: 'Offset ranges whose records share one delivery state.' },
              {
                firstOffset: int64({ about: 'First offset of the range.' }),
                lastOffset: int64({ about: 'Last offset of the range (inclusive).' }),
                deliveryState: int8({ about: '0 available, 2 acknowledged, 4 archived.' }),
                deliveryCount: int16({ about: 'Number of times the records have been delivered.' }),
              },
            ),
          },
        ),
      },
    ),
  },
})
