import { defineRecord, array, int32, int8, shape, structs, uuid } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

const topicPartitions = shape('TopicPartitions', {
  topicId: uuid({ about: 'Id of the topic.' }),
  partitions: array('int32', { about: 'Partitions of the topic.' }),
  assignmentEpochs: array('int32', {
    about:
      'Group epoch at which each partition was assigned, in partition list order; null when unknown.',
    nullable: '0+',
    tag: 0,
  }),
})

/** A consumer group member's current assignment, including partitions pending revocation. */
export const consumerGroupCurrentMemberAssignmentValue: StoredSchema = defineRecord({
  origin: 'group-coordinator',
  name: 'ConsumerGroupCurrentMemberAssignmentValue',
  type: 8,
  versions: '0',
  flexible: '0+',
  fields: {
    memberEpoch: int32({ about: 'Current epoch of the member.' }),
    previousMemberEpoch: int32({
      about: 'Previous member epoch, which is still accepted in case a response was lost.',
    }),
    state: int8({
      about:
        '0 stable, 1 has partitions to revoke, 2 waits for partitions to be released, 127 unknown.',
    }),
    assignedPartitions: structs({ about: 'Partitions that the member owns.' }, topicPartitions),
    partitionsPendingRevocation: structs(
      { about: 'Partitions that the member must revoke.' },
      topicPartitions,
    ),
  },
})
