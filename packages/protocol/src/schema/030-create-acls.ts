import { defineApi, int16, int32, int8, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Adds ACLs. */
export const createAcls: ApiSchema = defineApi({
  key: 30,
  name: 'CreateAcls',
  versions: '1-3',
  flexible: '2+',
  listeners: ['broker', 'controller'],
  request: {
    creations: structs(
      { about: 'ACLs to add.' },
      {
        resourceType: int8({ about: 'Code of the resource type.' }),
        resourceName: string({ about: 'Name or name prefix of the resource.' }),
        resourcePatternType: int8({
          about: 'Pattern type: 3 literal name, 4 name prefix.',
          default: 3,
        }),
        principal: string({ about: 'Principal as User:name; User:* for all.' }),
        host: string({ about: 'Host address the ACL is for; * for all.' }),
        operation: int8({ about: 'Code of the operation.' }),
        permissionType: int8({ about: '2 deny, 3 allow.' }),
      },
    ),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    results: structs(
      { about: 'Results by ACL, in request order.' },
      {
        errorCode: int16({ about: 'Error code for this entry.' }),
        errorMessage: string({
          about: 'Description of the error; null if there is no error or no description.',
          nullable: '0+',
        }),
      },
    ),
  },
})
