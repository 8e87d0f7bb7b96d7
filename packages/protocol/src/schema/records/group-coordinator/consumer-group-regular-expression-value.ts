import { defineRecord, array, int64 } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** The topics that a consumer group's regular expression matched. */
export const consumerGroupRegularExpressionValue: StoredSchema = defineRecord({
  origin: 'group-coordinator',
  name: 'ConsumerGroupRegularExpressionValue',
  type: 16,
  versions: '0',
  flexible: '0+',
  fields: {
    topics: array('string', { about: 'Topics that matched.' }),
    version: int64({ about: 'Metadata offset at which the expression was resolved.' }),
    timestamp: int64({ about: 'When the expression was resolved.' }),
  },
})
