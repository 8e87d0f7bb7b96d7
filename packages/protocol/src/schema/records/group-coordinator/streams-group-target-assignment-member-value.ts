import { defineRecord, array, shape, string, structs } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

const taskIds = shape('TaskIds', {
  subtopologyId: string({ about: 'Id of the subtopology.' }),
  partitions: array('int32', { about: 'Tasks of the subtopology, identified by partition.' }),
})

/** A streams group member's target assignment. */
export const streamsGroupTargetAssignmentMemberValue: StoredSchema = defineRecord({
  origin: 'group-coordinator',
  name: 'StreamsGroupTargetAssignmentMemberValue',
  type: 21,
  versions: '0',
  flexible: '0+',
  fields: {
    activeTasks: structs({ about: 'Active tasks in the target assignment.' }, taskIds),
    standbyTasks: structs({ about: 'Standby tasks in the target assignment.' }, taskIds),
    warmupTasks: structs({ about: 'Warm-up tasks in the target assignment.' }, taskIds),
  },
})
