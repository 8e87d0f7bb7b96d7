import { defineApi, bool, int16, int32, int8, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/**
 * Replaces the whole configuration of resources. Clients should alter incrementally instead
 * (KIP-339).
 */
export const alterConfigs: ApiSchema = defineApi({
  key: 33,
  name: 'AlterConfigs',
  versions: '0-2',
  flexible: '2+',
  listeners: ['broker', 'controller'],
  request: {
    resources: structs(
      { about: 'Resources to configure.' },
      {
        resourceType: int8({ about: 'Code of the resource type.' }),
        resourceName: string({ about: 'Name of the resource: a topic, a node id, a group.' }),
        configs: structs(
          { about: 'The complete configuration; omitted keys revert to their defaults.' },
          {
            name: string({ about: 'Name of the config key.' }),
            value: string({ about: 'The config value; null when unset.', nullable: '0+' }),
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
    responses: structs(
      { about: 'Results by resource.', item: 'Resource' },
      {
        errorCode: int16({ about: 'Error code for this entry.' }),
        errorMessage: string({
          about: 'Description of the error; null if there is no error or no description.',
          nullable: '0+',
        }),
        resourceType: int8({ about: 'Code of the resource type.' }),
        resourceName: string({ about: 'Name of the resource: a topic, a node id, a group.' }),
      },
    ),
  },
})
