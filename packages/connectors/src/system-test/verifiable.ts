import {
  defineSink,
  defineSource,
  type Schema,
  type SinkPlugin,
  type SourcePlugin,
} from '@samsa/connect/api'
import {
  countUp,
  fieldsOf,
  planNumberedTasks,
  printLines,
  required,
  sequenceKeys,
} from './sequence.ts'

const keySchema = required('int32')
const seqnoSchema = required('int64')
const completeSchema: Schema = {
  type: 'struct',
  isOptional: false,
  fields: fieldsOf({
    name: 'string',
    task: 'int32',
    topic: 'string',
    time_ms: 'int64',
    seqno: 'int64',
  }),
}

/** A source for Kafka's system tests. It prints each sequence number when produced, and again when acknowledged. */
export const verifiableSource: SourcePlugin = defineSource({
  name: 'org.apache.kafka.connect.tools.VerifiableSourceConnector',
  taskClass: 'org.apache.kafka.connect.tools.VerifiableSourceTask',
  supportsExactlyOnce: true,
  config: {
    ...sequenceKeys,
    'complete.record.data': {
      type: 'boolean',
      default: false,
      about: 'Whether a value is the whole printed line, instead of only the number.',
    },
  },
  plan: planNumberedTasks,
  async *read(context) {
    const { id: task, topic, 'complete.record.data': isComplete } = context.config
    const valueSchema = isComplete ? completeSchema : seqnoSchema
    for await (const { seqnos, offsets } of countUp(context, Infinity)) {
      const name = context.connectorName
      const lines = seqnos.map((seqno) => ({ name, task, topic, time_ms: Date.now(), seqno }))
      printLines(lines)
      yield {
        records: lines.map((line) => ({
          topic,
          key: task,
          keySchema,
          value: isComplete ? line : line.seqno,
          valueSchema,
        })),
        offsets,
        onAcknowledged: () =>
          printLines(lines.map((line) => ({ ...line, time_ms: Date.now(), committed: true }))),
      }
    }
  },
})

/** A sink for Kafka's system tests. It prints each record when it is received, and again when it is flushed. */
export const verifiableSink: SinkPlugin = defineSink({
  name: 'org.apache.kafka.connect.tools.VerifiableSinkConnector',
  taskClass: 'org.apache.kafka.connect.tools.VerifiableSinkTask',
  config: { id: sequenceKeys.id },
  plan: planNumberedTasks,
  start({ connectorName: name, config }) {
    const unflushed: object[] = []
    return {
      write(records) {
        const lines = records.map(({ key, topic, value, origin }) => ({
          name,
          task: key,
          sinkTask: config.id,
          topic,
          time_ms: Date.now(),
          seqno: value,
          offset: origin.offset,
        }))
        printLines(lines)
        for (const line of lines) unflushed.push(line)
      },
      flush() {
        printLines(
          unflushed.splice(0).map((line) => ({ ...line, time_ms: Date.now(), flushed: true })),
        )
      },
    }
  },
})
