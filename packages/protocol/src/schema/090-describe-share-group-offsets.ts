import { defineApi, array, int16, int32, int64, string, structs, uuid } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Returns the start offsets of share groups (KIP-932). */
export const describeShareGroupOffsets: ApiSchema = defineApi({
  key: 90,
  name: 'DescribeShareGroupOffsets',
  versions: '0-1',
  flexible: '0+',
  listeners: ['broker'],
  request: {
    groups: structs(
      { about: 'Groups to look up.' },
      {
        groupId: string({ about: 'Id of the group.' }),
        topics: structs(
          { about: 'Partitions to describe; null for all.', nullable: '0+' },
          {
            topicName: string({ about: 'Name of the topic.' }),
            partitions: array('int32', { about: 'Partitions to look up.' }),
          },
        ),
      },
    ),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    groups: structs(
      { about: 'Offsets by group.' },
      {
        groupId: string({ about: 'Id of the group.' }),
        topics: structs(
          { about: 'Offsets by topic.' },
          {
            topicName: string({ about: 'Name of the topic.' }),
            topicId: uuid({ about: 'Id of the topic.' }),
            partitions: structs(
              { about: 'Offsets by partition.' },
              {
                partitionIndex: int32({ about: 'Number of the partition.' }),
                startOffset: int64({
                  about:
                    'Start offset of the share partition, below which delivery is complete; -1 when unknown.',
                }),
                leaderEpoch: int32({ about: 'Leader epoch of the share partition.' }),
                lag: int64({
                  about:
                    'Number of records not yet delivered or acknowledged; -1 when unknown (KIP-1226).',
                  since: 1,
                  default: -1,
                  ignorable: true,
                }),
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
        errorCode: int16({ about: 'Error code for the whole group.' }),
        errorMessage: string({
          about: 'Description of the error; null if there is no error or no description.',
          nullable: '0+',
          default: null,
        }),
      },
    ),
  },
})
