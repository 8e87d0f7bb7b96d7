import { defineApi, array, int16, int32, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Moves replicas between the log directories of one broker (KIP-113). */
export const alterReplicaLogDirs: ApiSchema = defineApi({
  key: 34,
  name: 'AlterReplicaLogDirs',
  versions: '1-2',
  flexible: '2+',
  listeners: ['broker'],
  request: {
    dirs: structs(
      { about: 'Target directories, with the partitions to move to each.' },
      {
        path: string({ about: 'Absolute path of the directory.' }),
        topics: structs(
          { about: 'Topics to move to the directory.' },
          {
            name: string({ about: 'Name of the topic.' }),
            partitions: array('int32', { about: 'Partitions to move to the directory.' }),
          },
        ),
      },
    ),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    results: structs(
      { about: 'Results by topic.' },
      {
        topicName: string({ about: 'Name of the topic.' }),
        partitions: structs(
          { about: 'Results by partition.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            errorCode: int16({ about: 'Error code for the partition.' }),
          },
        ),
      },
    ),
  },
})
