import { defineRecord, string, uuid } from '../../../dsl/index.ts'
import type { StoredSchema } from '../../../dsl/index.ts'

/** The metadata record that creates a topic. The topic's PartitionRecords follow it. */
export const topicRecord: StoredSchema = defineRecord({
  origin: 'metadata',
  name: 'TopicRecord',
  type: 2,
  versions: '0',
  flexible: '0+',
  fields: {
    name: string({ about: 'Name of the topic.' }),
    topicId: uuid({ about: 'Id of the topic.' }),
  },
})
