import { defineApi, int16, int32, int64, structs, uuid } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Sent by a broker to report the log directories of its replicas to the controller (KIP-858). */
export const assignReplicasToDirs: ApiSchema = defineApi({
  key: 73,
  name: 'AssignReplicasToDirs',
  versions: '0',
  flexible: '0+',
  listeners: ['controller'],
  request: {
    brokerId: int32({ about: 'Node id of the broker.' }),
    brokerEpoch: int64({
      about: "Broker epoch of the broker's current registration.",
      default: -1,
    }),
    directories: structs(
      { about: 'Directories with the replicas in them.' },
      {
        id: uuid({ about: 'Id of the directory.' }),
        topics: structs(
          { about: 'Topics with replicas in the directory.' },
          {
            topicId: uuid({ about: 'Id of the topic.' }),
            partitions: structs(
              { about: 'Partitions with a replica in the directory.' },
              {
                partitionIndex: int32({ about: 'Number of the partition.' }),
              },
            ),
          },
        ),
      },
    ),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    errorCode: int16({
      about: 'STALE_BROKER_EPOCH if the broker has registered again in the meantime.',
    }),
    directories: structs(
      { about: 'Results by directory.' },
      {
        id: uuid({ about: 'Id of the directory.' }),
        topics: structs(
          { about: 'Results by topic.' },
          {
            topicId: uuid({ about: 'Id of the topic.' }),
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
    ),
  },
})
