import { defineApi, bool, int16, int32, int8, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Changes individual config keys and leaves the others unchanged (KIP-339). */
export const incrementalAlterConfigs: ApiSchema = defineApi({
  key: 44,
  name: 'IncrementalAlterConfigs',
  versions: '0-1',
  flexible: '1+',
  listeners: ['broker', 'controller'],
  request: {
    resources: structs(
      { about: 'Resources to configure.' },
      {
        resourceType: int8({ about: 'Code of the resource type.' }),
        resourceName: string({ about: 'Name of the resource: a topic, a node id, a group.' }),
        configs: structs(
          { about: 'Changes.' },
          {
            name: string({ about: 'Name of the config key.' }),
            configOperation: int8({
              about: '0 set, 1 delete, 2 append to a list, 3 remove from a list.',
            }),
            value: string({
              about: 'Value to set, append or remove; null for a delete.',
              nullable: '0+',
            }),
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
