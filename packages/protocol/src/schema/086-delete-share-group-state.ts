import { defineApi, int16, int32, string, structs, uuid } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Sent by a group coordinator to the share coordinator to delete the state of share partitions (KIP-932). */
export const deleteShareGroupState: ApiSchema = defineApi({
  key: 86,
  name: 'DeleteShareGroupState',
  versions: '0',
  flexible: '0+',
  listeners: ['broker'],
  request: {
    groupId: string({ about: 'Id of the group.' }),
    topics: structs(
      { about: 'Partitions whose state to delete.' },
      {
        topicId: uuid({ about: 'Id of the topic.' }),
        partitions: structs(
          { about: 'Partitions whose state to delete.' },
          {
            partition: int32({ about: 'Number of the partition.' }),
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
