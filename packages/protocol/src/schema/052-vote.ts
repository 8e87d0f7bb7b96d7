import {
  defineApi,
  bool,
  int16,
  int32,
  int64,
  string,
  structs,
  uint16,
  uuid,
} from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Sent by a candidate in the KRaft quorum to request a vote or pre-vote (KIP-595, KIP-996). */
export const vote: ApiSchema = defineApi({
  key: 52,
  name: 'Vote',
  versions: '0-2',
  flexible: '0+',
  listeners: ['controller'],
  request: {
    clusterId: string({
      about: 'Expected cluster id; other clusters reject the request. Null skips the check.',
      nullable: '0+',
      default: null,
    }),
    voterId: int32({
      about: 'Node id of the intended voter, which the receiver checks; -1 when unknown.',
      since: 1,
      default: -1,
      ignorable: true,
    }),
    topics: structs(
      { about: 'The metadata log; one topic with one partition.' },
      {
        topicName: string({ about: 'Name of the topic.' }),
        partitions: structs(
          { about: "The metadata log's partition." },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            replicaEpoch: int32({ about: 'Epoch of the candidate.' }),
            replicaId: int32({ about: 'Node id of the candidate.' }),
            replicaDirectoryId: uuid({
              about: 'Directory id of the candidate.',
              since: 1,
              ignorable: true,
            }),
            voterDirectoryId: uuid({
              about: 'Directory id of the intended voter; zero when unknown.',
              since: 1,
              ignorable: true,
            }),
            lastOffsetEpoch: int32({ about: "Epoch of the last record in the candidate's log." }),
            lastOffset: int64({ about: 'Log end offset of the candidate.' }),
            preVote: bool({
              about:
                'Whether this is a pre-vote, which checks for support without starting a new epoch (KIP-996).',
              since: 2,
            }),
          },
        ),
      },
    ),
  },
  response: {
    errorCode: int16({
      about: 'Error code for the whole request, such as INCONSISTENT_CLUSTER_ID.',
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
              about:
                'FENCED_LEADER_EPOCH if the voter has a newer epoch, INVALID_VOTER_KEY if the request was for another node.',
            }),
            leaderId: int32({ about: 'Leader known to the responding node; -1 when unknown.' }),
            leaderEpoch: int32({ about: 'Current epoch of the voter.' }),
            voteGranted: bool({ about: 'Whether the vote or pre-vote was granted.' }),
          },
        ),
      },
    ),
    nodeEndpoints: structs(
      { about: 'Endpoints of the leaders named in this response.', since: 1, tag: 0 },
      {
        nodeId: int32({ about: 'Node id of the leader.' }),
        host: string({ about: 'Host to connect to.' }),
        port: uint16({ about: 'Port to connect to.' }),
      },
    ),
  },
})
