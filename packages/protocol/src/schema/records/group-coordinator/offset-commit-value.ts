import { defineRecord, int32, int64Wide, string, uuid } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** A consumer group's committed offset for one partition. */
export const offsetCommitValue: StoredSchema = defineRecord({
  origin: 'group-coordinator',
  name: 'OffsetCommitValue',
  type: 1,
  versions: '0-4',
  flexible: '4+',
  fields: {
    offset: int64Wide({ about: 'Committed offset to resume from.' }),
    leaderEpoch: int32({
      about: 'Leader epoch of the last processed record; -1 when unknown.',
      since: 3,
      default: -1,
      ignorable: true,
    }),
    metadata: string({ about: 'Client-defined metadata.' }),
    commitTimestamp: int64Wide({ about: 'When the offset was committed.' }),
    expireTimestamp: int64Wide({
      about: 'When the offset expires, if the client set a retention time; -1 otherwise.',
      since: 1,
      until: 1,
      default: -1n,
      ignorable: true,
    }),
    topicId: uuid({
      about: 'Id of the topic; zero when it was committed by name.',
      since: 4,
      tag: 0,
      ignorable: true,
    }),
  },
})
