import { defineApi, int16, int32, int64, int64Wide, int8, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Looks up offsets by timestamp, or the earliest and latest offsets of partitions. */
export const listOffsets: ApiSchema = defineApi({
  key: 2,
  name: 'ListOffsets',
  versions: '1-11',
  flexible: '6+',
  listeners: ['broker'],
  request: {
    replicaId: int32({ about: 'Node id of the requesting follower; -1 for a client.' }),
    isolationLevel: int8({
      about: 'Whether "latest" means the high watermark (0) or the last stable offset (1).',
      since: 2,
    }),
    topics: structs(
      { about: 'Topics to look up.' },
      {
        name: string({ about: 'Name of the topic.' }),
        partitions: structs(
          { about: 'Partitions to look up.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            currentLeaderEpoch: int32({
              about: 'Leader epoch known to the client; -1 when unknown.',
              since: 4,
              default: -1,
              ignorable: true,
            }),
            timestamp: int64Wide({
              about:
                'Timestamp to search from, or -1 latest, -2 earliest, -3 largest timestamp, -4 earliest local, -5 latest tiered, -6 earliest offset pending upload.',
            }),
          },
        ),
      },
    ),
    timeoutMs: int32({
      about: 'How long a look-up in tiered storage may take.',
      since: 10,
      ignorable: true,
    }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
      since: 2,
      ignorable: true,
    }),
    topics: structs(
      { about: 'Results by topic.' },
      {
        name: string({ about: 'Name of the topic.' }),
        partitions: structs(
          { about: 'Results by partition.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            errorCode: int16({ about: 'Error code for the partition.' }),
            timestamp: int64Wide({
              about:
                'Timestamp of the record found; -1 if there is none or the earliest or latest offset was requested.',
              default: -1n,
            }),
            offset: int64({
              about: 'Offset found; -1 if no record is at or after the timestamp.',
              default: -1,
            }),
            leaderEpoch: int32({
              about: 'Epoch of the record found; -1 when unknown.',
              since: 4,
              default: -1,
            }),
          },
        ),
      },
    ),
  },
})
