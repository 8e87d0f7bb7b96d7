import { defineRecord, string } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** Clears the eligible leader replicas (ELR) of one topic or of all topics (KIP-966). */
export const clearElrRecord: StoredSchema = defineRecord({
  origin: 'metadata',
  name: 'ClearElrRecord',
  type: 28,
  versions: '0',
  flexible: '0+',
  fields: {
    topicName: string({ about: 'The topic; empty for all.' }),
  },
})
