import { defineRecord, array, structs, uuid } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** A share group member's target assignment. */
export const shareGroupTargetAssignmentMemberValue: StoredSchema = defineRecord({
  origin: 'group-coordinator',
  name: 'ShareGroupTargetAssignmentMemberValue',
  type: 13,
  versions: '0',
  flexible: '0+',
  fields: {
    topicPartitions: structs(
      { about: 'Partitions in the target assignment.' },
      {
        topicId: uuid({ about: 'Id of the topic.' }),
        partitions: array('int32', { about: 'Partitions of the topic.' }),
      },
    ),
  },
})
