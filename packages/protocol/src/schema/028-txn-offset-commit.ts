import { defineApi, int16, int32, int64, int64Wide, string, structs, uuid } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Commits a group's offsets as part of a transaction. They take effect when the transaction commits. */
export const txnOffsetCommit: ApiSchema = defineApi({
  key: 28,
  name: 'TxnOffsetCommit',
  versions: '0-6',
  flexible: '3+',
  listeners: ['broker'],
  request: {
    transactionalId: string({ about: 'Transactional id.' }),
    groupId: string({ about: 'Id of the group.' }),
    producerId: int64({ about: 'Producer id of the transaction.' }),
    producerEpoch: int16({ about: 'Producer epoch of the transaction.' }),
    generationIdOrMemberEpoch: int32({
      about: 'Generation or member epoch of the consumer; -1 skips the check (KIP-447).',
      since: 3,
      default: -1,
    }),
    memberId: string({ about: 'Member id of the consumer; empty skips the check.', since: 3 }),
    groupInstanceId: string({
      about:
        'Instance id of a static member, which keeps its membership across restarts (KIP-345); null otherwise.',
      since: 3,
      nullable: '3+',
      default: null,
    }),
    topics: structs(
      { about: 'Offsets to store, by topic.' },
      {
        name: string({ about: 'Name of the topic.', until: 5, ignorable: true }),
        topicId: uuid({ about: 'Id of the topic (KIP-1319).', since: 6, ignorable: true }),
        partitions: structs(
          { about: 'Offsets to store, by partition.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            committedOffset: int64Wide({
              about: 'Offset to resume from: the offset of the last processed record plus one.',
            }),
            committedLeaderEpoch: int32({
              about: 'Leader epoch of the last processed record; -1 when unknown.',
              since: 2,
              default: -1,
              ignorable: true,
            }),
            committedMetadata: string({
              about: 'Client-defined metadata stored with the offset.',
              nullable: '0+',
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
    topics: structs(
      { about: 'Results by topic.' },
      {
        name: string({ about: 'Name of the topic.', until: 5, ignorable: true }),
        topicId: uuid({ about: 'Id of the topic (KIP-1319).', since: 6, ignorable: true }),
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
