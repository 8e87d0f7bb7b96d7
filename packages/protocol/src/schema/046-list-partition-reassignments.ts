import { defineApi, array, int16, int32, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Lists the partition reassignments in progress. */
export const listPartitionReassignments: ApiSchema = defineApi({
  key: 46,
  name: 'ListPartitionReassignments',
  versions: '0',
  flexible: '0+',
  listeners: ['broker', 'controller'],
  request: {
    timeoutMs: int32({ about: 'How long to wait for the response.', default: 60000 }),
    topics: structs(
      { about: 'Partitions to describe; null for all.', nullable: '0+', default: null },
      {
        name: string({ about: 'Name of the topic.' }),
        partitionIndexes: array('int32', { about: 'Partitions to look up.' }),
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
    topics: structs(
      { about: 'Topics with reassignments in progress.' },
      {
        name: string({ about: 'Name of the topic.' }),
        partitions: structs(
          { about: 'Partitions that are being reassigned.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            replicas: array('int32', {
              about: 'All current replicas, including those being added or removed.',
            }),
            addingReplicas: array('int32', { about: 'Replicas that the reassignment is adding.' }),
            removingReplicas: array('int32', {
              about: 'Replicas that the reassignment is removing.',
            }),
          },
        ),
      },
    ),
  },
})
