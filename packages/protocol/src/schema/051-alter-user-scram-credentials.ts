import { defineApi, bytes, int16, int32, int8, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Sets and deletes SCRAM credentials of users. */
export const alterUserScramCredentials: ApiSchema = defineApi({
  key: 51,
  name: 'AlterUserScramCredentials',
  versions: '0',
  flexible: '0+',
  listeners: ['broker', 'controller'],
  request: {
    deletions: structs(
      { about: 'Credentials to delete.' },
      {
        name: string({ about: 'Name of the user.' }),
        mechanism: int8({ about: '1 SCRAM-SHA-256, 2 SCRAM-SHA-512.' }),
      },
    ),
    upsertions: structs(
      { about: 'Credentials to set.' },
      {
        name: string({ about: 'Name of the user.' }),
        mechanism: int8({ about: '1 SCRAM-SHA-256, 2 SCRAM-SHA-512.' }),
        iterations: int32({ about: 'Number of SCRAM hash iterations; at least 4096.' }),
        salt: bytes({ about: 'Random bytes that the client chose.' }),
        saltedPassword: bytes({
          about: 'The hashed password, from which the stored keys are computed.',
        }),
      },
    ),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    results: structs(
      { about: 'Results by user.' },
      {
        user: string({ about: 'Name of the user.' }),
        errorCode: int16({ about: 'Error code for this entry.' }),
        errorMessage: string({
          about: 'Description of the error; null if there is no error or no description.',
          nullable: '0+',
        }),
      },
    ),
  },
})
