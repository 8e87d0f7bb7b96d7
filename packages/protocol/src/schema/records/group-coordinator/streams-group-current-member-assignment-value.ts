import { defineRecord, array, int32, int8, shape, string, structs } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

const taskIds = shape('TaskIds', {
  subtopologyId: string({ about: 'Id of the subtopology.' }),
  partitions: array('int32', { about: 'Tasks of the subtopology, identified by partition.' }),
  assignmentEpochs: array('int32', {
    about:
      'Group epoch at which each partition was assigned, in partition list order; null when unknown.',
    nullable: '0+',
    tag: 0,
  }),
})

/** A streams group member's current assignment, including tasks pending revocation. */
export const streamsGroupCurrentMemberAssignmentValue: StoredSchema = defineRecord({
  origin: 'group-coordinator',
  name: 'StreamsGroupCurrentMemberAssignmentValue',
  type: 22,
  versions: '0',
  flexible: '0+',
  fields: {
    memberEpoch: int32({ about: 'Current epoch of the member.' }),
    previousMemberEpoch: int32({
      about: 'Previous member epoch, which is still accepted in case a response was lost.',
    }),
    state: int8({
      about: '1 stable, 2 has tasks to revoke, 3 waits for tasks to be released, 127 unknown.',
    }),
    activeTasks: structs({ about: 'Active tasks.' }, taskIds),
    standbyTasks: structs({ about: 'Standby tasks.' }, taskIds),
    warmupTasks: structs({ about: 'Warm-up tasks.' }, taskIds),
    activeTasksPendingRevocation: structs(
      { about: 'Active tasks that the member must revoke.' },
      taskIds,
    ),
    standbyTasksPendingRevocation: structs(
      { about: 'Standby tasks that the member must revoke.' },
      taskIds,
    ),
    warmupTasksPendingRevocation: structs(
      { about: 'Warm-up tasks that the member must revoke.' },
      taskIds,
    ),
  },
})
