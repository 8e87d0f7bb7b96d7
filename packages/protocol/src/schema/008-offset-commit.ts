import { defineApi, int16, int32, int64Wide, string, structs, uuid } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Commits a group's offsets. The coordinator writes them to its log before it responds. */
export const offsetCommit: ApiSchema = defineApi({
  key: 8,
  name: 'OffsetCommit',
  versions: '2-10',
  flexible: '8+',
  listeners: ['broker'],
  request: {
    groupId: string({ about: 'Id of the group.' }),
    generationIdOrMemberEpoch: int32({
      about:
        'Generation (classic groups) or member epoch (consumer groups); -1 commits from outside the group.',
      default: -1,
      ignorable: true,
    }),
    memberId: string({
      about: 'Member that commits; empty if the client is not a group member.',
      ignorable: true,
    }),
    groupInstanceId: string({
      about:
        'Instance id of a static member, which keeps its membership across restarts (KIP-345); null otherwise.',
      since: 7,
      nullable: '7+',
      default: null,
    }),
    retentionTimeMs: int64Wide({
      about: "How long to keep the offsets; -1 uses the broker's setting.",
      until: 4,
      default: -1n,
      ignorable: true,
    }),
    topics: structs(
      { about: 'Offsets to store, by topic.' },
      {
        name: string({ about: 'Name of the topic.', until: 9, ignorable: true }),
        topicId: uuid({ about: 'Id of the topic.', since: 10, ignorable: true }),
        partitions: structs(
          { about: 'Offsets to store, by partition.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            committedOffset: int64Wide({
              about: 'Offset to resume from: the offset of the last processed record plus one.',
            }),
            committedLeaderEpoch: int32({
              about: 'Leader epoch of the last processed record; -1 when unknown.',
              since: 6,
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
      since: 3,
      ignorable: true,
    }),
    topics: structs(
      { about: 'Results by topic.' },
      {
        name: string({ about: 'Name of the topic.', until: 9, ignorable: true }),
        topicId: uuid({ about: 'Id of the topic.', since: 10, ignorable: true }),
        partitions: structs(
          { about: 'Results by partition.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            errorCode: int16({
              about:
                'NONE if the offset was stored; an outdated member gets an error such as STALE_MEMBER_EPOCH or ILLEGAL_GENERATION.',
            }),
          },
        ),
      },
    ),
  },
})
