import {
  defineApi,
  array,
  int16,
  int32,
  int64,
  int64Wide,
  int8,
  records,
  string,
  struct,
  structs,
  uuid,
} from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Reads record batches, optionally waiting for new ones. Used by consumers, followers and the KRaft quorum. */
export const fetch: ApiSchema = defineApi({
  key: 1,
  name: 'Fetch',
  versions: '4-18',
  flexible: '12+',
  listeners: ['broker', 'controller'],
  request: {
    clusterId: string({
      about: 'Cluster id that the fetcher expects; checked by the KRaft quorum.',
      since: 12,
      nullable: '12+',
      tag: 0,
      default: null,
      ignorable: true,
    }),
    replicaId: int32({
      about: 'Node id of a fetching follower; -1 for a consumer.',
      until: 14,
      default: -1,
    }),
    replicaState: struct(
      { about: 'Node id and broker epoch of the fetching follower (KIP-903).', since: 15, tag: 1 },
      {
        replicaId: int32({
          about: 'Node id of a fetching follower; -1 for a consumer.',
          default: -1,
        }),
        replicaEpoch: int64({
          about:
            'Broker epoch of the follower, which distinguishes it from earlier incarnations; -1 when unknown.',
          default: -1,
        }),
      },
    ),
    maxWaitMs: int32({
      about: 'How long the broker may delay the response while fewer than minBytes are available.',
    }),
    minBytes: int32({
      about:
        'Bytes to accumulate before responding; with 0 or 1, any available data is returned at once.',
    }),
    maxBytes: int32({
      about:
        'Size limit of the response; the first batch is returned in full even if it is larger.',
      default: 2147483647,
      ignorable: true,
    }),
    isolationLevel: int8({
      about:
        '0 (read_uncommitted) reads up to the high watermark, 1 (read_committed) up to the last stable offset.',
      ignorable: true,
    }),
    sessionId: int32({
      about: 'Fetch session to continue; 0 requests a new one (KIP-227).',
      since: 7,
      ignorable: true,
    }),
    sessionEpoch: int32({
      about: 'Epoch of the fetch session; 0 starts a session, -1 is a full fetch without one.',
      since: 7,
      default: -1,
      ignorable: true,
    }),
    topics: structs(
      {
        about: 'Topics to fetch; within a session, only those that changed since the last request.',
      },
      {
        topic: string({ about: 'Name of the topic.', until: 12, ignorable: true }),
        topicId: uuid({ about: 'Id of the topic.', since: 13, ignorable: true }),
        partitions: structs(
          { about: 'Partitions to fetch.' },
          {
            partition: int32({ about: 'Number of the partition.' }),
            currentLeaderEpoch: int32({
              about:
                'Leader epoch known to the fetcher, used to detect leader changes; -1 when unknown.',
              since: 9,
              default: -1,
              ignorable: true,
            }),
            fetchOffset: int64({ about: 'Offset to start fetching from.' }),
            lastFetchedEpoch: int32({
              about:
                "Leader epoch of the fetcher's last record, used to detect log divergence; -1 when none.",
              since: 12,
              default: -1,
            }),
            logStartOffset: int64({
              about: 'Log start offset of the follower; consumers send -1.',
              since: 5,
              default: -1,
              ignorable: true,
            }),
            partitionMaxBytes: int32({ about: 'Size limit for this partition in the response.' }),
            replicaDirectoryId: uuid({
              about:
                'Directory id of the fetching voter, which changes if its disk is replaced (KIP-853).',
              since: 17,
              tag: 0,
              ignorable: true,
            }),
            highWatermark: int64Wide({
              about:
                'High watermark known to the follower; the leader responds at once if its own is higher (KIP-1166).',
              since: 18,
              tag: 1,
              default: 9223372036854775807n,
              ignorable: true,
            }),
          },
        ),
      },
    ),
    forgottenTopicsData: structs(
      {
        about: 'Partitions to remove from the session, by topic.',
        since: 7,
        item: 'ForgottenTopic',
      },
      {
        topic: string({ about: 'Name of the topic.', until: 12, ignorable: true }),
        topicId: uuid({ about: 'Id of the topic.', since: 13, ignorable: true }),
        partitions: array('int32', { about: 'Partitions to remove from the session.' }),
      },
    ),
    rackId: string({
      about: 'Rack of the consumer, used to select a nearby read replica (KIP-392).',
      since: 11,
      ignorable: true,
    }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
      ignorable: true,
    }),
    errorCode: int16({
      about: 'Error code for the session or the whole request.',
      since: 7,
      ignorable: true,
    }),
    sessionId: int32({ about: 'Session to continue with; 0 when there is none.', since: 7 }),
    responses: structs(
      {
        about: 'Fetched data by topic; within a session, only topics with changes.',
        item: 'Topic',
      },
      {
        topic: string({ about: 'Name of the topic.', until: 12, ignorable: true }),
        topicId: uuid({ about: 'Id of the topic.', since: 13, ignorable: true }),
        partitions: structs(
          { about: 'Fetched data by partition.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            errorCode: int16({
              about: 'Error code for the partition; NONE even if no records were available.',
            }),
            highWatermark: int64({
              about:
                'Offset up to which all in-sync replicas have replicated the log; -1 on an error.',
            }),
            lastStableOffset: int64({
              about:
                'Offset below which every transaction is committed or aborted; -1 when unknown.',
              default: -1,
              ignorable: true,
            }),
            logStartOffset: int64({
              about: 'First offset that can still be read.',
              since: 5,
              default: -1,
              ignorable: true,
            }),
            divergingEpoch: struct(
              {
                about:
                  "Point at which the fetcher's log diverges from the leader's; the fetcher must truncate to it (KIP-595).",
                since: 12,
                tag: 0,
              },
              {
                epoch: int32({
                  about:
                    'Largest leader epoch that both logs share; -1 when the logs do not diverge.',
                  default: -1,
                }),
                endOffset: int64({
                  about: "End offset of the last shared epoch in the leader's log.",
                  default: -1,
                }),
              },
            ),
            currentLeader: struct(
              { about: 'The current leader, if this node is not the leader.', since: 12, tag: 1 },
              {
                leaderId: int32({ about: 'Node id of the leader; -1 when unknown.', default: -1 }),
                leaderEpoch: int32({
                  about: 'Epoch of the current leader; -1 when unknown.',
                  default: -1,
                }),
              },
            ),
            snapshotId: struct(
              {
                about:
                  'Snapshot to load first, because the fetch offset is below the log start offset (KIP-630).',
                since: 12,
                tag: 2,
              },
              {
                endOffset: int64({
                  about: 'End offset of the snapshot (exclusive); -1 when no snapshot is needed.',
                  default: -1,
                }),
                epoch: int32({ about: 'Epoch of the last record in the snapshot.', default: -1 }),
              },
            ),
            abortedTransactions: structs(
              {
                about:
                  'Aborted transactions among the returned records; null with read_uncommitted.',
                nullable: '4+',
                ignorable: true,
              },
              {
                producerId: int64({ about: 'Producer id of the aborted transaction.' }),
                firstOffset: int64({ about: 'First offset of the aborted transaction.' }),
              },
            ),
            preferredReadReplica: int32({
              about: 'Broker the consumer should read from instead; -1 for this one.',
              since: 11,
              default: -1,
            }),
            records: records({
              about:
                'Record batches; the first may begin before the fetch offset and the last may be truncated.',
              nullable: '0+',
            }),
          },
        ),
      },
    ),
    nodeEndpoints: structs(
      { about: 'Endpoints of the leaders named in this response.', since: 16, tag: 0 },
      {
        nodeId: int32({ about: 'Node id of the leader.' }),
        host: string({ about: 'Host to connect to.' }),
        port: int32({ about: 'Port to connect to.' }),
        rack: string({
          about: 'Rack of the node; null when unknown.',
          nullable: '16+',
          default: null,
        }),
      },
    ),
  },
})
