import { defineRecord, array, int32, int8, shape, structs, uuid } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

const topicPartitions = shape('TopicPartitions', {
  topicId: uuid({ about: 'Id of the topic.' }),
  partitions: array('int32', { about: 'Partitions of the topic.' }),
})

/** A share group member's current assignment. */
export const shareGroupCurrentMemberAssignmentValue: StoredSchema = defineRecord({
  origin: 'group-coordinator',
  name: 'ShareGroupCurrentMemberAssignmentValue',
  type: 14,
  versions: '0',
  flexible: '0+',
  fields: {
    memberEpoch: int32({ about: 'Current epoch of the member.' }),
    previousMemberEpoch: int32({ about: 'Previous epoch of the member.' }),
    state: int8({ about: 'State of the member; always 0 (stable).' }),
    assignedPartitions: structs({ about: 'Partitions assigned to the member.' }, topicPartitions),
  },
})
