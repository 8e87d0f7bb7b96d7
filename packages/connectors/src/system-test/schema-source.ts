import { defineSource, type Schema, type SourcePlugin } from '@samsa/connect/api'
import {
  countUp,
  fieldsOf,
  planNumberedTasks,
  printLines,
  required,
  sequenceKeys,
} from './sequence.ts'

const head = fieldsOf({
  boolean: 'boolean',
  int: 'int32',
  long: 'int64',
  float: 'float32',
  double: 'float64',
  partitioning: 'int32',
})
const tail = fieldsOf({ id: 'int32', seqno: 'int64' })
const added = { name: 'string', schema: { ...required('string'), defaultValue: 'abc' } }
const struct = { type: 'struct', isOptional: false, name: 'record' } as const
const firstSchema: Schema = { ...struct, version: 1, fields: [...head, ...tail] }
const secondSchema: Schema = { ...struct, version: 2, fields: [...head, added, ...tail] }
const keySchema = required('string')
const constants = { boolean: true, int: 12, long: 12, float: Math.fround(12.2), double: 12.2 }

/** A source connector for Kafka's system tests that writes structs, optionally alternating two schema versions. */
export const schemaSource: SourcePlugin = defineSource({
  name: 'org.apache.kafka.connect.tools.SchemaSourceConnector',
  taskClass: 'org.apache.kafka.connect.tools.SchemaSourceTask',
  config: {
    ...sequenceKeys,
    'num.messages': { type: 'long', min: 0, about: 'How many records each task writes.' },
    'multiple.schema': { type: 'boolean', default: false, about: 'Whether the schema alternates.' },
    'partition.count': {
      type: 'int',
      default: 1,
      min: 1,
      about: 'The modulus of the field `partitioning`.',
    },
  },
  plan: planNumberedTasks,
  async *read(context) {
    const { config } = context
    const { id, topic } = config
    for await (const { seqnos, before, offsets } of countUp(context, config['num.messages'])) {
      const records = seqnos.map((seqno, index) => {
        const isSecond = config['multiple.schema'] && (before + index) % 2 === 1
        const partitioning = seqno % config['partition.count']
        const value = { ...constants, partitioning, ...(isSecond && { string: 'def' }), id, seqno }
        const valueSchema = isSecond ? secondSchema : firstSchema
        return { topic, partition: id, key: 'key', keySchema, value, valueSchema }
      })
      printLines(seqnos.map((seqno) => ({ task: id, seqno })))
      yield { records, offsets }
    }
  },
})
