import { defineRecord, array, bytes, string, structs } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** Assignment of a consumer. The group leader computes it and the coordinator forwards it without parsing it. */
export const consumerProtocolAssignment: StoredSchema = defineRecord({
  origin: 'clients',
  name: 'ConsumerProtocolAssignment',
  versions: '0-3',
  fields: {
    assignedPartitions: structs(
      { about: 'Partitions assigned to the consumer, by topic.' },
      {
        topic: string({ about: 'Name of the topic.' }),
        partitions: array('int32', { about: 'Partitions of the topic.' }),
      },
    ),
    userData: bytes({ about: 'Assignor-specific data.', nullable: '0+', default: null }),
  },
})
