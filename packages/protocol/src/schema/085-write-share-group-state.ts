import { defineApi, int16, int32, int64, int8, string, structs, uuid } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Sent by a partition leader to persist the state of share partitions at the share coordinator (KIP-932). */
export const writeShareGroupState: ApiSchema = defineApi({
  key: 85,
  name: 'WriteShareGroupState',
  versions: '0-1',
  flexible: '0+',
  listeners: ['broker'],
  request: {
    groupId: string({ about: 'Id of the group.' }),
    topics: structs(
      { about: 'State to write, by topic.' },
      {
        topicId: uuid({ about: 'Id of the topic.' }),
        partitions: structs(
          { about: 'State to write, by partition.' },
          {
            partition: int32({ about: 'Number of the partition.' }),
            stateEpoch: int32({ about: "Epoch of the group's state for the partition." }),
            leaderEpoch: int32({
              about: 'Leader epoch of the share partition, which fences older leaders.',
            }),
            startOffset: int64({ about: 'First offset in flight; -1 when unchanged.' }),
            deliveryCompleteCount: int32({
              about:
                'Number of records at or above the start offset whose delivery is complete; -1 when unknown (KIP-1226).',
              since: 1,
              default: -1,
              ignorable: true,
            }),
            stateBatches: structs(
              { about: 'Offset ranges whose delivery state changed.' },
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
          },
        ),
      },
    ),
  },
})
