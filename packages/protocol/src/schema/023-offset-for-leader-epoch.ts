import { defineApi, int16, int32, int64, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/**
 * Returns the end offset of a leader epoch, so that a follower or consumer can detect log truncation (KIP-101,
 * KIP-320).
 */
export const offsetForLeaderEpoch: ApiSchema = defineApi({
  key: 23,
  name: 'OffsetForLeaderEpoch',
  versions: '2-4',
  flexible: '4+',
  listeners: ['broker'],
  request: {
    replicaId: int32({
      about: 'Node id of the requesting follower; -1 for a consumer, -2 for a debugging client.',
      since: 3,
      default: -2,
      ignorable: true,
    }),
    topics: structs(
      { about: 'Topics to look up.' },
      {
        topic: string({ about: 'Name of the topic.' }),
        partitions: structs(
          { about: 'Partitions to look up.' },
          {
            partition: int32({ about: 'Number of the partition.' }),
            currentLeaderEpoch: int32({
              about:
                'Leader epoch known to the client, validated before the look-up; -1 when unknown.',
              default: -1,
              ignorable: true,
            }),
            leaderEpoch: int32({ about: 'Leader epoch whose end offset is requested.' }),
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
    topics: structs(
      { about: 'Results by topic.' },
      {
        topic: string({ about: 'Name of the topic.' }),
        partitions: structs(
          { about: 'Results by partition.' },
          {
            errorCode: int16({ about: 'Error code for the partition.' }),
            partition: int32({ about: 'Number of the partition.' }),
            leaderEpoch: int32({
              about: 'Largest leader epoch not above the requested one; -1 when unknown.',
              default: -1,
              ignorable: true,
            }),
            endOffset: int64({
              about: 'End offset of the returned leader epoch; -1 when unknown.',
              default: -1,
            }),
          },
        ),
      },
    ),
  },
})
