import { defineApi, array, int16, int32, string, structs, uuid } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Deletes topics. */
export const deleteTopics: ApiSchema = defineApi({
  key: 20,
  name: 'DeleteTopics',
  versions: '1-6',
  flexible: '4+',
  listeners: ['broker', 'controller'],
  request: {
    topics: structs(
      { about: 'Topics to delete, by name or by id.', since: 6 },
      {
        name: string({
          about: 'Topic name; null if the topic is given by id.',
          nullable: '6+',
          default: null,
        }),
        topicId: uuid({ about: 'Topic id; zero if the topic is given by name.' }),
      },
    ),
    topicNames: array('string', { about: 'Topics to delete, by name.', until: 5, ignorable: true }),
    timeoutMs: int32({ about: 'How long to wait until the topics are deleted.' }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
      ignorable: true,
    }),
    responses: structs(
      { about: 'Results by topic.', item: 'Topic' },
      {
        name: string({
          about:
            'Name of the topic; null if the id is unknown or the principal may not see the name.',
          nullable: '6+',
        }),
        topicId: uuid({ about: 'Id of the topic.', since: 6, ignorable: true }),
        errorCode: int16({ about: 'Error code for this entry.' }),
        errorMessage: string({
          about: 'Description of the error; null if there is no error or no description.',
          since: 5,
          nullable: '5+',
          default: null,
          ignorable: true,
        }),
      },
    ),
  },
})
