import { defineRecord, string } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** Record key for a consumer group's resolved regular expression. */
export const consumerGroupRegularExpressionKey: StoredSchema = defineRecord({
  origin: 'group-coordinator',
  name: 'ConsumerGroupRegularExpressionKey',
  type: 16,
  versions: '0',
  fields: {
    groupId: string({ about: 'Id of the group.' }),
    regularExpression: string({ about: 'The expression (RE2).' }),
  },
})
