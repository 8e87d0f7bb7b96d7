import { defineApi, bool, float64, int16, int32, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Sets and removes quotas of users, client ids and addresses. */
export const alterClientQuotas: ApiSchema = defineApi({
  key: 49,
  name: 'AlterClientQuotas',
  versions: '0-1',
  flexible: '1+',
  listeners: ['broker', 'controller'],
  request: {
    entries: structs(
      { about: 'Entities to change.' },
      {
        entity: structs(
          { about: 'Components that together identify the quota entity.' },
          {
            entityType: string({ about: 'user, client-id or ip.' }),
            entityName: string({
              about: 'Name of the user, client id or IP address; null for the default entity.',
              nullable: '0+',
            }),
          },
        ),
        ops: structs(
          { about: 'Changes.' },
          {
            key: string({ about: 'Name of the quota, such as producer_byte_rate.' }),
            value: float64({ about: 'The quota value; ignored if the quota is removed.' }),
            remove: bool({ about: 'Whether the quota is removed instead of set.' }),
          },
        ),
      },
    ),
    validateOnly: bool({ about: 'If true, validate the request without applying it.' }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    entries: structs(
      { about: 'Results by entity.' },
      {
        errorCode: int16({ about: 'Error code for this entry.' }),
        errorMessage: string({
          about: 'Description of the error; null if there is no error or no description.',
          nullable: '0+',
        }),
        entity: structs(
          { about: 'Components that together identify the quota entity.' },
          {
            entityType: string({ about: 'user, client-id or ip.' }),
            entityName: string({
              about: 'Name of the user, client id or IP address; null for the default entity.',
              nullable: '0+',
            }),
          },
        ),
      },
    ),
  },
})
