import { defineRecord } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/**
 * A metadata record without any effect. The controller writes it periodically so that the metadata log advances
 * while idle (KIP-835).
 */
export const noOpRecord: StoredSchema = defineRecord({
  origin: 'metadata',
  name: 'NoOpRecord',
  type: 20,
  versions: '0',
  flexible: '0+',
  fields: {},
})
