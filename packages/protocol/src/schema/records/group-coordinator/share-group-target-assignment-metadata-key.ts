import { defineRecord, string } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** Record key for a share group's target assignment metadata. */
export const shareGroupTargetAssignmentMetadataKey: StoredSchema = defineRecord({
  origin: 'group-coordinator',
  name: 'ShareGroupTargetAssignmentMetadataKey',
  type: 12,
  versions: '0',
  fields: {
    groupId: string({ about: 'Id of the group.' }),
  },
})
