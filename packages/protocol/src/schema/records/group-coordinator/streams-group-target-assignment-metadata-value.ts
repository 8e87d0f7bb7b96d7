import { defineRecord, int32, int64 } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** Epoch and timestamp of a streams group's target assignment. */
export const streamsGroupTargetAssignmentMetadataValue: StoredSchema = defineRecord({
  origin: 'group-coordinator',
  name: 'StreamsGroupTargetAssignmentMetadataValue',
  type: 20,
  versions: '0',
  flexible: '0+',
  fields: {
    assignmentEpoch: int32({ about: 'Group epoch for which the target assignment was computed.' }),
    assignmentTimestamp: int64({
      about: 'When the target assignment was computed.',
      tag: 0,
      ignorable: true,
    }),
  },
})
