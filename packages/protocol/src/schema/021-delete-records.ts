import { defineApi, int16, int32, int64, string, structs } from '../dsl/index.ts'
import type { ApiSchema } from '../dsl/index.ts'

/** Deletes the records before an offset by moving the log start offset. */
export const deleteRecords: ApiSchema = defineApi({
  key: 21,
  name: 'DeleteRecords',
  versions: '0-2',
  flexible: '2+',
  listeners: ['broker'],
  request: {
    topics: structs(
      { about: 'Partitions to delete records from.' },
      {
        name: string({ about: 'Name of the topic.' }),
        partitions: structs(
          { about: 'Partitions to delete records from.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            offset: int64({ about: 'First offset to keep; -1 deletes up to the high watermark.' }),
          },
        ),
      },
    ),
    timeoutMs: int32({
      about: 'How long to wait until all replicas have advanced their log start offset.',
    }),
  },
  response: {
    throttleTimeMs: int32({
      about: 'How long the client should pause because it exceeded a quota, in ms.',
    }),
    topics: structs(
      { about: 'Results by topic.' },
      {
        name: string({ about: 'Name of the topic.' }),
        partitions: structs(
          { about: 'Results by partition.' },
          {
            partitionIndex: int32({ about: 'Number of the partition.' }),
            lowWatermark: int64({
              about: 'Lowest log start offset of all live replicas; -1 on an error.',
            }),
            errorCode: int16({ about: 'Error code for the partition.' }),
          },
        ),
      },
    ),
  },
})
