import { defineApi, int16, int32, int64, string, structs, uuid } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Sent by a group coordinator to the share coordinator to initialize the state of share partitions (KIP-932). */
export const initializeShareGroupState: ApiSchema = defineApi({
  key: 83,
  name: 'InitializeShareGroupState',
  versions: '0',
  flexible: '0+',
  listeners: ['broker'],
  request: {
    groupId: string({ about: 'Id of the group.' }),
    topics: structs(
      { about: 'Partitions to initialize.' },
      {
        topicId: uuid({ about: 'Id of the topic.' }),
        partitions: structs(
          { about: 'Partitions to initialize.' },
          {
            partition: int32({ about: 'Number of the partition.' }),
            stateEpoch: int32({ about: "Epoch of the group's state for the partition." }),
            startOffset: int64({
              about: "First offset to deliver; -1 uses the group's offset reset setting.",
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
          },
        ),
      },
    ),
  },
})
