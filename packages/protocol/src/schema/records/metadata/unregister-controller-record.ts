import { defineRecord, int32 } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** Removes a controller's registration. */
export const unregisterControllerRecord: StoredSchema = defineRecord({
  origin: 'metadata',
  name: 'UnregisterControllerRecord',
  type: 29,
  versions: '0',
  flexible: '0+',
  fields: {
    controllerId: int32({ about: 'Node id of the controller.' }),
  },
})
