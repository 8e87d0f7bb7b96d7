import { defineApi, array, bool, int16, int32, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Starts or cancels partition reassignments (KIP-455). */
export const alterPartitionReassignments: ApiSchema = defineApi({
  key: 45,
  name: 'AlterPartitionReassignments',
  versions: '0-1',
  flexible: '0+',
  listeners: ['broker', 'controller'],
  request: {
    timeoutMs: int32({
      about: 'How long to wait until the reassignments have begun.',
      default: 60000,
    }),
    allowReplicationFactorChange: bool({
      about: 'Whether a reassignment may change the replication factor (KIP-860).',
      since: 1,
      default: true,
    }),
    topics: structs(
      { about: 'Partitions to reassign.' },
      {
        name: string({ about: 'Name of the topic.' }),
        partitions: structs(
          { about: 'Partitions to reassign.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            replicas: array('int32', {
              about: 'Target replicas, the preferred leader first; null cancels the reassignment.',
              nullable: '0+',
              default: null,
            }),
          },
        ),
      },
    ),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    allowReplicationFactorChange: bool({
      about: 'Whether the reassignments were allowed to change the replication factor.',
      since: 1,
      default: true,
      ignorable: true,
    }),
    errorCode: int16({ about: 'Error code for the whole request.' }),
    errorMessage: string({
      about: 'Description of the error; null if there is no error or no description.',
      nullable: '0+',
    }),
    responses: structs(
      { about: 'Results by topic.', item: 'Topic' },
      {
        name: string({ about: 'Name of the topic.' }),
        partitions: structs(
          { about: 'Results by partition.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            errorCode: int16({ about: 'Error code for the partition.' }),
            errorMessage: string({
              about: 'Description of the error; null if there is no error or no description.',
              nullable: '0+',
            }),
          },
        ),
      },
    ),
  },
})
