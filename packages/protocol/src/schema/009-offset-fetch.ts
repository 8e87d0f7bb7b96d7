import {
  defineApi,
  array,
  bool,
  int16,
  int32,
  int64Wide,
  string,
  structs,
  uuid,
} from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Returns the committed offsets of groups. */
export const offsetFetch: ApiSchema = defineApi({
  key: 9,
  name: 'OffsetFetch',
  versions: '1-10',
  flexible: '6+',
  listeners: ['broker'],
  request: {
    groupId: string({ about: 'Id of the group; later versions accept several groups.', until: 7 }),
    topics: structs(
      {
        about: 'Partitions to look up; null means all that have a committed offset.',
        until: 7,
        nullable: '2-7',
      },
      {
        name: string({ about: 'Name of the topic.' }),
        partitionIndexes: array('int32', { about: 'Partitions to look up.' }),
      },
    ),
    groups: structs(
      { about: 'Groups to look up.', since: 8 },
      {
        groupId: string({ about: 'Id of the group.' }),
        memberId: string({
          about: 'Id of the requesting consumer group member; null if the client is not a member.',
          since: 9,
          nullable: '9+',
          default: null,
          ignorable: true,
        }),
        memberEpoch: int32({
          about: 'Member epoch, used to detect stale members; -1 if the client is not a member.',
          since: 9,
          default: -1,
          ignorable: true,
        }),
        topics: structs(
          {
            about: 'Partitions to look up; null means all that have a committed offset.',
            nullable: '8+',
          },
          {
            name: string({ about: 'Name of the topic.', until: 9, ignorable: true }),
            topicId: uuid({ about: 'Id of the topic.', since: 10, ignorable: true }),
            partitionIndexes: array('int32', { about: 'Partitions to look up.' }),
          },
        ),
      },
    ),
    requireStable: bool({
      about:
        'Whether to return UNSTABLE_OFFSET_COMMIT for offsets that an open transaction may still change.',
      since: 7,
    }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
      since: 3,
      ignorable: true,
    }),
    topics: structs(
      { about: 'Offsets by topic.', until: 7 },
      {
        name: string({ about: 'Name of the topic.' }),
        partitions: structs(
          { about: 'Offsets by partition.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            committedOffset: int64Wide({
              about: 'Committed offset to resume from; -1 when none was committed.',
            }),
            committedLeaderEpoch: int32({
              about: 'Leader epoch committed with the offset; -1 when unknown.',
              since: 5,
              default: -1,
              ignorable: true,
            }),
            metadata: string({
              about: 'Client-defined metadata committed with the offset.',
              nullable: '0-7',
            }),
            errorCode: int16({
              about:
                'UNSTABLE_OFFSET_COMMIT while a transaction that covers the partition is open.',
            }),
          },
        ),
      },
    ),
    errorCode: int16({
      about: 'Error code for the whole group.',
      since: 2,
      until: 7,
      ignorable: true,
    }),
    groups: structs(
      { about: 'Offsets by group.', since: 8 },
      {
        groupId: string({ about: 'Id of the group.' }),
        topics: structs(
          { about: 'Offsets by topic.' },
          {
            name: string({ about: 'Name of the topic.', until: 9, ignorable: true }),
            topicId: uuid({ about: 'Id of the topic.', since: 10, ignorable: true }),
            partitions: structs(
              { about: 'Offsets by partition.' },
              {
                partitionIndex: int32({ about: 'Number of the partition.' }),
                committedOffset: int64Wide({
                  about: 'Committed offset to resume from; -1 when none was committed.',
                }),
                committedLeaderEpoch: int32({
                  about: 'Leader epoch committed with the offset; -1 when unknown.',
                  default: -1,
                  ignorable: true,
                }),
                metadata: string({
                  about: 'Client-defined metadata committed with the offset.',
                  nullable: '8+',
                }),
                errorCode: int16({
                  about:
                    'UNSTABLE_OFFSET_COMMIT while a transaction that covers the partition is open.',
                }),
              },
            ),
          },
        ),
        errorCode: int16({ about: 'Error code for the whole group.' }),
      },
    ),
  },
})
