import {
  defineApi,
  int16,
  int32,
  int64,
  shape,
  string,
  structs,
  uint16,
  uuid,
} from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

const replicaState = shape('ReplicaState', {
  replicaId: int32({ about: 'Node id.' }),
  replicaDirectoryId: uuid({ about: 'Directory id of the node; zero when unknown.', since: 2 }),
  logEndOffset: int64({ about: 'Log end offset of the node at its last fetch; -1 when unknown.' }),
  lastFetchTimestamp: int64({
    about: 'When the leader last received a fetch from the node; -1 when unknown (KIP-836).',
    since: 1,
    default: -1,
    ignorable: true,
  }),
  lastCaughtUpTimestamp: int64({
    about: 'When the node was last caught up with the leader; -1 when unknown.',
    since: 1,
    default: -1,
    ignorable: true,
  }),
})

/** Describes the KRaft quorum: its leader, voters and observers, and their replication progress (KIP-595). */
export const describeQuorum: ApiSchema = defineApi({
  key: 55,
  name: 'DescribeQuorum',
  versions: '0-2',
  flexible: '0+',
  listeners: ['broker', 'controller'],
  request: {
    topics: structs(
      { about: 'The metadata log.' },
      {
        topicName: string({ about: 'Name of the topic.' }),
        partitions: structs(
          { about: "The metadata log's partition." },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
          },
        ),
      },
    ),
  },
  response: {
    errorCode: int16({ about: 'Error code for the whole request.' }),
    errorMessage: string({
      about: 'Description of the error; null if there is no error or no description.',
      since: 2,
      nullable: '2+',
      ignorable: true,
    }),
    topics: structs(
      { about: 'The metadata log.' },
      {
        topicName: string({ about: 'Name of the topic.' }),
        partitions: structs(
          { about: "The metadata log's partition." },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            errorCode: int16({
              about: 'NOT_LEADER_OR_FOLLOWER if this controller is not the leader.',
            }),
            errorMessage: string({
              about: 'Description of the error; null if there is no error or no description.',
              since: 2,
              nullable: '2+',
              ignorable: true,
            }),
            leaderId: int32({ about: 'Leader known to the responding node; -1 when unknown.' }),
            leaderEpoch: int32({ about: 'Leader epoch.' }),
            highWatermark: int64({
              about: 'Offset up to which the log is committed; -1 when unknown.',
            }),
            currentVoters: structs({ about: 'Current voters of the quorum.' }, replicaState),
            observers: structs(
              {
                about:
                  'Nodes that replicate without voting: brokers, and controllers that are not voters yet.',
              },
              replicaState,
            ),
          },
        ),
      },
    ),
    nodes: structs(
      { about: 'Endpoints of the voters (KIP-853).', since: 2 },
      {
        nodeId: int32({ about: 'Node id of the voter.' }),
        listeners: structs(
          { about: 'Listeners of the voter.' },
          {
            name: string({ about: 'Name of the listener.' }),
            host: string({ about: 'Host to connect to.' }),
            port: uint16({ about: 'Port to connect to.' }),
          },
        ),
      },
    ),
  },
})
