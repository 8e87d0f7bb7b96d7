import { defineApi, int16, int32, int8, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Lists which SCRAM credentials users have, without the secrets (KIP-554). */
export const describeUserScramCredentials: ApiSchema = defineApi({
  key: 50,
  name: 'DescribeUserScramCredentials',
  versions: '0',
  flexible: '0+',
  listeners: ['broker', 'controller'],
  request: {
    users: structs(
      { about: 'Users to describe; null or empty for all.', nullable: '0+' },
      {
        name: string({ about: 'Name of the user.' }),
      },
    ),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    errorCode: int16({ about: 'Error code for the whole request.' }),
    errorMessage: string({
      about: 'Description of the error; null if there is no error or no description.',
      nullable: '0+',
    }),
    results: structs(
      { about: 'Credentials by user.' },
      {
        user: string({ about: 'Name of the user.' }),
        errorCode: int16({
          about:
            'RESOURCE_NOT_FOUND if the user has no credentials, DUPLICATE_RESOURCE if the user is listed twice.',
        }),
        errorMessage: string({
          about: 'Description of the error; null if there is no error or no description.',
          nullable: '0+',
        }),
        credentialInfos: structs(
          { about: 'Mechanisms the user can authenticate with.' },
          {
            mechanism: int8({ about: '1 SCRAM-SHA-256, 2 SCRAM-SHA-512.' }),
            iterations: int32({ about: 'Number of SCRAM hash iterations.' }),
          },
        ),
      },
    ),
  },
})
