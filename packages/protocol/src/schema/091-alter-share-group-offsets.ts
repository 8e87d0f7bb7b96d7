import { defineApi, int16, int32, int64, string, structs, uuid } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Sets the start offsets of an empty share group (KIP-932). */
export const alterShareGroupOffsets: ApiSchema = defineApi({
  key: 91,
  name: 'AlterShareGroupOffsets',
  versions: '0',
  flexible: '0+',
  listeners: ['broker'],
  request: {
    groupId: string({ about: 'Id of the group.' }),
    topics: structs(
      { about: 'Partitions whose start offset to set.' },
      {
        topicName: string({ about: 'Name of the topic.' }),
        partitions: structs(
          { about: 'Partitions whose start offset to set.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            startOffset: int64({ about: 'The new start offset.' }),
          },
        ),
      },
    ),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    errorCode: int16({ about: 'NON_EMPTY_GROUP if the group has members.' }),
    errorMessage: string({
      about: 'Description of the error; null if there is no error or no description.',
      nullable: '0+',
      default: null,
    }),
    responses: structs(
      { about: 'Results by topic.', item: 'Topic' },
      {
        topicName: string({ about: 'Name of the topic.' }),
        topicId: uuid({ about: 'Id of the topic.' }),
        partitions: structs(
          { about: 'Results by partition.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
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
