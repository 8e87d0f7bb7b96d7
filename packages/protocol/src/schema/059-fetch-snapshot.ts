import {
  defineApi,
  int16,
  int32,
  int64,
  records,
  string,
  struct,
  structs,
  uint16,
  uuid,
} from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Reads one chunk of a metadata snapshot (KIP-630). */
export const fetchSnapshot: ApiSchema = defineApi({
  key: 59,
  name: 'FetchSnapshot',
  versions: '0-1',
  flexible: '0+',
  listeners: ['controller'],
  request: {
    clusterId: string({
      about: 'Expected cluster id; other clusters reject the request. Null skips the check.',
      nullable: '0+',
      tag: 0,
      default: null,
    }),
    replicaId: int32({ about: 'Node that fetches.', default: -1 }),
    maxBytes: int32({ about: 'Size limit of the response.', default: 2147483647 }),
    topics: structs(
      { about: 'The metadata log.' },
      {
        name: string({ about: 'Name of the topic.' }),
        partitions: structs(
          { about: "The metadata log's partition." },
          {
            partition: int32({ about: 'Number of the partition.' }),
            currentLeaderEpoch: int32({ about: 'Leader epoch the fetcher knows.' }),
            snapshotId: struct(
              { about: 'The snapshot to fetch.' },
              {
                endOffset: int64({ about: 'End offset of the snapshot (exclusive).' }),
                epoch: int32({ about: 'Epoch of the last record in the snapshot.' }),
              },
            ),
            position: int64({ about: 'Byte position in the snapshot to read from.' }),
            replicaDirectoryId: uuid({
              about: 'Directory id of the fetching node (KIP-853).',
              since: 1,
              tag: 0,
              ignorable: true,
            }),
          },
        ),
      },
    ),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
      ignorable: true,
    }),
    errorCode: int16({ about: 'Error code for the whole request.' }),
    topics: structs(
      { about: 'The metadata log.' },
      {
        name: string({ about: 'Name of the topic.' }),
        partitions: structs(
          { about: "The metadata log's partition." },
          {
            index: int32({ about: 'Number of the partition.' }),
            errorCode: int16({
              about:
                'After SNAPSHOT_NOT_FOUND or POSITION_OUT_OF_RANGE, the follower starts over with a Fetch.',
            }),
            snapshotId: struct(
              { about: 'Snapshot that is being read.' },
              {
                endOffset: int64({ about: 'End offset of the snapshot (exclusive).' }),
                epoch: int32({ about: 'Epoch of the last record in the snapshot.' }),
              },
            ),
            currentLeader: struct(
              { about: 'The current leader, if this node is not the leader.', tag: 0 },
              {
                leaderId: int32({ about: 'Node id of the leader; -1 when unknown.' }),
                leaderEpoch: int32({ about: 'Epoch of the current leader; -1 when unknown.' }),
              },
            ),
            size: int64({ about: 'Size of the whole snapshot in bytes.' }),
            position: int64({ about: 'Byte position of this chunk in the snapshot.' }),
            unalignedRecords: records({
              about: 'The chunk, which may begin and end in the middle of a batch.',
            }),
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
