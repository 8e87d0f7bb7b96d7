import { defineApi, array, bool, int16, int32, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Adds partitions to topics. */
export const createPartitions: ApiSchema = defineApi({
  key: 37,
  name: 'CreatePartitions',
  versions: '0-3',
  flexible: '2+',
  listeners: ['broker', 'controller'],
  request: {
    topics: structs(
      { about: 'Topics to add partitions to.' },
      {
        name: string({ about: 'Name of the topic.' }),
        count: int32({ about: 'New total number of partitions.' }),
        assignments: structs(
          {
            about:
              'Manual replica assignment for the new partitions; if null, the controller places the replicas.',
            nullable: '0+',
          },
          {
            brokerIds: array('int32', {
              about: 'Brokers that get a replica, the preferred leader first.',
            }),
          },
        ),
      },
    ),
    timeoutMs: int32({ about: 'How long to wait until the partitions are created.' }),
    validateOnly: bool({ about: 'If true, validate the request without applying it.' }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    results: structs(
      { about: 'Results by topic.' },
      {
        name: string({ about: 'Name of the topic.' }),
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
