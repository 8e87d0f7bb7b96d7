import { defineApi, bool, float64, int16, int32, int8, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Lists the quotas of users, client ids and addresses that match a filter (KIP-546). */
export const describeClientQuotas: ApiSchema = defineApi({
  key: 48,
  name: 'DescribeClientQuotas',
  versions: '0-1',
  flexible: '1+',
  listeners: ['broker'],
  request: {
    components: structs(
      { about: 'Filter components that an entity must match.' },
      {
        entityType: string({ about: 'user, client-id or ip.' }),
        matchType: int8({
          about: '0 exactly this name, 1 the default entity, 2 any name that is set.',
        }),
        match: string({ about: 'Name to match; null for the default or any.', nullable: '0+' }),
      },
    ),
    strict: bool({
      about: 'Whether to exclude entities that have components not named in the filter.',
    }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    errorCode: int16({ about: 'NONE when the request succeeded.' }),
    errorMessage: string({
      about: 'Description of the error; null if there is no error or no description.',
      nullable: '0+',
    }),
    entries: structs(
      { about: 'Entities with their quotas; null on an error.', nullable: '0+' },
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
        values: structs(
          { about: 'Quotas of the entity.' },
          {
            key: string({ about: 'Name of the quota, such as producer_byte_rate.' }),
            value: float64({ about: 'The quota value.' }),
          },
        ),
      },
    ),
  },
})
