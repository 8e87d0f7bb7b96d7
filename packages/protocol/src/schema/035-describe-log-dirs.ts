import { defineApi, array, bool, int16, int32, int64, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Describes a broker's log directories and the replicas in them. */
export const describeLogDirs: ApiSchema = defineApi({
  key: 35,
  name: 'DescribeLogDirs',
  versions: '1-5',
  flexible: '2+',
  listeners: ['broker'],
  request: {
    topics: structs(
      { about: 'Partitions to describe; null for all.', nullable: '0+' },
      {
        topic: string({ about: 'Name of the topic.' }),
        partitions: array('int32', { about: 'Partitions to look up.' }),
      },
    ),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    errorCode: int16({
      about: 'CLUSTER_AUTHORIZATION_FAILED when the principal may not see the directories.',
      since: 3,
      ignorable: true,
    }),
    results: structs(
      { about: 'The directories.' },
      {
        errorCode: int16({ about: 'KAFKA_STORAGE_ERROR when the directory is offline.' }),
        logDir: string({ about: 'Absolute path of the log directory.' }),
        topics: structs(
          { about: 'Topics with replicas in the directory.' },
          {
            name: string({ about: 'Name of the topic.' }),
            partitions: structs(
              { about: 'Replicas in the directory.' },
              {
                partitionIndex: int32({ about: 'Number of the partition.' }),
                partitionSize: int64({ about: "Size of the log's segments in bytes." }),
                offsetLag: int64({
                  about:
                    'How far the log lags the high watermark, or a future replica lags the current one.',
                }),
                isFutureKey: bool({
                  about:
                    'Whether this is a future replica, which replaces the current one once it has caught up.',
                }),
              },
            ),
          },
        ),
        totalBytes: int64({
          about: 'Size of the volume that holds the directory; -1 when unknown (KIP-827).',
          since: 4,
          default: -1,
          ignorable: true,
        }),
        usableBytes: int64({
          about: 'Free bytes on the volume; -1 when unknown.',
          since: 4,
          default: -1,
          ignorable: true,
        }),
        isCordoned: bool({
          about: 'Whether the directory is cordoned, so that it gets no new replicas (KIP-1066).',
          since: 5,
          ignorable: true,
        }),
      },
    ),
  },
})
