import { defineApi, int16, int32, string, structs, uuid } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Deletes an empty share group's offsets for the given topics (KIP-932). */
export const deleteShareGroupOffsets: ApiSchema = defineApi({
  key: 92,
  name: 'DeleteShareGroupOffsets',
  versions: '0',
  flexible: '0+',
  listeners: ['broker'],
  request: {
    groupId: string({ about: 'Id of the group.' }),
    topics: structs(
      { about: 'Topics whose offsets to delete.' },
      {
        topicName: string({ about: 'Name of the topic.' }),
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
        errorCode: int16({ about: 'Error code for this entry.' }),
        errorMessage: string({
          about: 'Description of the error; null if there is no error or no description.',
          nullable: '0+',
          default: null,
        }),
      },
    ),
  },
})
