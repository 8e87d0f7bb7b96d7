import {
  defineApi,
  int16,
  int32,
  int64,
  records,
  string,
  struct,
  structs,
  uuid,
} from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/**
 * Writes record batches to partitions. The leader validates them, assigns offsets and responds according to `acks`
 * (KIP-98).
 */
export const produce: ApiSchema = defineApi({
  key: 0,
  name: 'Produce',
  versions: '3-13',
  flexible: '9+',
  listeners: ['broker'],
  request: {
    transactionalId: string({
      about: 'Id of the transaction the batches belong to; null outside of transactions.',
      nullable: '3+',
      default: null,
    }),
    acks: int16({
      about:
        "When to respond: 0 never, 1 after the leader's append, -1 after all in-sync replicas have the records.",
    }),
    timeoutMs: int32({ about: 'How long to wait for the replicas required by acks.' }),
    topicData: structs(
      { about: 'Records to write, by topic.', item: 'Topic' },
      {
        name: string({ about: 'Name of the topic.', until: 12, ignorable: true }),
        topicId: uuid({ about: 'Id of the topic.', since: 13, ignorable: true }),
        partitionData: structs(
          { about: 'Records to write, by partition.', item: 'Partition' },
          {
            index: int32({ about: 'Partition to append to.' }),
            records: records({
              about: 'One record batch of format v2; older formats are rejected.',
              nullable: '0+',
            }),
          },
        ),
      },
    ),
  },
  response: {
    responses: structs(
      { about: 'Results by topic.', item: 'Topic' },
      {
        name: string({ about: 'Name of the topic.', until: 12, ignorable: true }),
        topicId: uuid({ about: 'Id of the topic.', since: 13, ignorable: true }),
        partitionResponses: structs(
          { about: 'Results by partition.', item: 'Partition' },
          {
            index: int32({ about: 'Partition that was written to.' }),
            errorCode: int16({
              about:
                'NONE if the batch was appended, either now or by an earlier attempt of the same producer.',
            }),
            baseOffset: int64({ about: 'Offset given to the first record; -1 on an error.' }),
            logAppendTimeMs: int64({
              about: 'Append time set on the batch if the topic uses LogAppendTime, else -1.',
              default: -1,
              ignorable: true,
            }),
            logStartOffset: int64({
              about: 'First offset that can still be read in the partition.',
              since: 5,
              default: -1,
              ignorable: true,
            }),
            recordErrors: structs(
              {
                about: 'Records that made the batch invalid (KIP-467).',
                since: 8,
                ignorable: true,
              },
              {
                batchIndex: int32({ about: 'Zero-based index of the record in its batch.' }),
                batchIndexErrorMessage: string({
                  about: 'Why this record was rejected.',
                  nullable: '8+',
                  default: null,
                }),
              },
            ),
            errorMessage: string({
              about: 'Why the batch was rejected.',
              since: 8,
              nullable: '8+',
              default: null,
              ignorable: true,
            }),
            currentLeader: struct(
              {
                about: 'The current leader, sent with NOT_LEADER_OR_FOLLOWER (KIP-951).',
                since: 10,
                tag: 0,
              },
              {
                leaderId: int32({ about: 'Node id of the leader; -1 when unknown.', default: -1 }),
                leaderEpoch: int32({
                  about: 'Epoch of the current leader; -1 when unknown.',
                  default: -1,
                }),
              },
            ),
          },
        ),
      },
    ),
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
      ignorable: true,
    }),
    nodeEndpoints: structs(
      { about: 'Endpoints of the leaders named in this response.', since: 10, tag: 0 },
      {
        nodeId: int32({ about: 'Node id of the leader.' }),
        host: string({ about: 'Host to connect to.' }),
        port: int32({ about: 'Port to connect to.' }),
        rack: string({
          about: 'Rack of the node; null when unknown.',
          nullable: '10+',
          default: null,
        }),
      },
    ),
  },
})
