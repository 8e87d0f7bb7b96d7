import { defineApi, array, int16, int32, int64, int8, structs, uuid } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Sent by a partition leader to the controller to change the ISR (KIP-497). */
export const alterPartition: ApiSchema = defineApi({
  key: 56,
  name: 'AlterPartition',
  versions: '2-3',
  flexible: '0+',
  listeners: ['controller'],
  request: {
    brokerId: int32({ about: 'Broker that leads the partitions.' }),
    brokerEpoch: int64({
      about: "Broker epoch of the broker's current registration.",
      default: -1,
    }),
    topics: structs(
      { about: 'Partitions to change.' },
      {
        topicId: uuid({ about: 'Id of the topic.', ignorable: true }),
        partitions: structs(
          { about: 'Partitions to change.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            leaderEpoch: int32({ about: 'Current leader epoch of the partition.' }),
            newIsr: array('int32', { about: 'The proposed ISR.', until: 2 }),
            newIsrWithEpochs: structs(
              {
                about: 'The proposed ISR, with the broker epoch of each replica (KIP-903).',
                since: 3,
                item: 'NewIsrReplica',
              },
              {
                brokerId: int32({ about: 'Broker that holds the replica.' }),
                brokerEpoch: int64({
                  about: 'Broker epoch of the replica as known to the leader; -1 when unknown.',
                  default: -1,
                }),
              },
            ),
            leaderRecoveryState: int8({
              about: '0 recovered, 1 recovering after an unclean election.',
            }),
            partitionEpoch: int32({
              about: 'Partition epoch that the change is based on.',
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
    errorCode: int16({
      about: 'STALE_BROKER_EPOCH if the broker has registered again in the meantime.',
    }),
    topics: structs(
      { about: 'Results by topic.' },
      {
        topicId: uuid({ about: 'Id of the topic.', ignorable: true }),
        partitions: structs(
          { about: 'Results by partition.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            errorCode: int16({
              about:
                'INVALID_UPDATE_VERSION if the partition epoch is outdated, INELIGIBLE_REPLICA if a replica may not join the ISR.',
            }),
            leaderId: int32({ about: 'Node id of the leader; -1 when there is none.' }),
            leaderEpoch: int32({ about: 'Leader epoch; -1 when unknown.' }),
            isr: array('int32', { about: 'The ISR after the change.' }),
            leaderRecoveryState: int8({
              about: '0 recovered, 1 recovering after an unclean election.',
              ignorable: true,
            }),
            partitionEpoch: int32({ about: 'The partition epoch after the change.' }),
          },
        ),
      },
    ),
  },
})
