import { defineRecord, int32, int64Wide } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** A consumer group's epoch and metadata hash. */
export const consumerGroupMetadataValue: StoredSchema = defineRecord({
  origin: 'group-coordinator',
  name: 'ConsumerGroupMetadataValue',
  type: 3,
  versions: '0',
  flexible: '0+',
  fields: {
    epoch: int32({
      about:
        'Group epoch, incremented whenever members, subscriptions or subscribed topics change.',
    }),
    metadataHash: int64Wide({
      about: 'Hash of the topics that the group reads, with their partitions and racks (KIP-1101).',
      tag: 0,
    }),
  },
})
