import { defineApi, array, int16, int32, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Deletes groups that have no members, with their offsets. */
export const deleteGroups: ApiSchema = defineApi({
  key: 42,
  name: 'DeleteGroups',
  versions: '0-3',
  flexible: '2+',
  listeners: ['broker'],
  request: {
    groupsNames: array('string', { about: 'Ids of the groups.' }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    results: structs(
      { about: 'Results by group.' },
      {
        groupId: string({ about: 'Id of the group.' }),
        errorCode: int16({
          about:
            'NON_EMPTY_GROUP if the group has members, GROUP_ID_NOT_FOUND if it does not exist.',
        }),
        errorMessage: string({
          about: 'Description of the error; null if there is no error or no description.',
          since: 3,
          nullable: '3+',
          default: null,
          ignorable: true,
        }),
      },
    ),
  },
})
