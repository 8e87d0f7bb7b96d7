import { defineApi, array, int16, int32, string, structs, uint16, uuid } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Sent by a resigning KRaft leader, with the voters it prefers as successors. */
export const endQuorumEpoch: ApiSchema = defineApi({
  key: 54,
  name: 'EndQuorumEpoch',
  versions: '0-1',
  flexible: '1+',
  listeners: ['controller'],
  request: {
    clusterId: string({
      about: 'Expected cluster id; other clusters reject the request. Null skips the check.',
      nullable: '0+',
      default: null,
    }),
    topics: structs(
      { about: 'The metadata log.' },
      {
        topicName: string({ about: 'Name of the topic.' }),
        partitions: structs(
          { about: "The metadata log's partition." },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            leaderId: int32({ about: 'Node id of the resigning leader.' }),
            leaderEpoch: int32({ about: 'Epoch that ends.' }),
            preferredSuccessors: array('int32', {
              about: 'Voters ordered by log end offset, highest first.',
              until: 0,
              ignorable: true,
            }),
            preferredCandidates: structs(
              {
                about: 'Voters ordered by log end offset, highest first.',
                since: 1,
                ignorable: true,
              },
              {
                candidateId: int32({ about: 'Node id of the voter.' }),
                candidateDirectoryId: uuid({ about: 'Directory id of the voter.' }),
              },
            ),
          },
        ),
      },
    ),
    leaderEndpoints: structs(
      { about: 'Endpoints of the resigning leader.', since: 1, ignorable: true },
      {
        name: string({ about: 'Name of the listener.' }),
        host: string({ about: 'Host to connect to.' }),
        port: uint16({ about: 'Port to connect to.' }),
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
            leaderEpoch: int32({ about: 'Leader epoch.' }),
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
