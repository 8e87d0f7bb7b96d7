import type { JsonSchema } from '@samsa/service/http'
import { PATTERN_LENGTH_MAX } from '../pattern.ts'

// Schema titles match Strimzi's OpenAPI document, so that generated clients keep their type names.

const INT32_MAX = 2 ** 31 - 1
const RECORDS_MAX = 100_000
const PARTITIONS_MAX = 10_000
const TOPICS_MAX = 1000

const text: JsonSchema = { type: 'string' }
const flag: JsonSchema = { type: 'boolean' }
const int32: JsonSchema = { type: 'integer', format: 'int32' }
const int64: JsonSchema = { type: 'integer', format: 'int64' }

export const nameText: JsonSchema = { type: 'string', minLength: 1, maxLength: 255 }
export const naturalInt32: JsonSchema = { ...int32, minimum: 0, maximum: INT32_MAX }
export const naturalInt64: JsonSchema = { ...int64, minimum: 0, maximum: Number.MAX_SAFE_INTEGER }

export const listOf = (items: JsonSchema): JsonSchema => ({ type: 'array', items })

type Properties = Readonly<Record<string, JsonSchema>>

const object = (title: string, properties: Properties): JsonSchema => ({
  title,
  type: 'object',
  properties,
})

/** Builds the schema of a request object that rejects unknown properties, because they are most likely typos. */
const closed = (title: string, properties: Properties, required?: string[]): JsonSchema => ({
  ...object(title, properties),
  ...(required && { required }),
  additionalProperties: false,
})

const choice = (description: string): JsonSchema => ({ ...text, maxLength: 100, description })
const embedded = 'Base64 in the binary format, a string in text, and any JSON value in json.'
const key: JsonSchema = { title: 'RecordKey', description: embedded }
const value: JsonSchema = { title: 'RecordValue', description: `${embedded} Null is a tombstone.` }

const headers: JsonSchema = {
  title: 'KafkaHeaderList',
  ...listOf({
    ...object('KafkaHeader', { key: text, value: { type: ['string', 'null'], format: 'byte' } }),
    required: ['key', 'value'],
  }),
}

export const error: JsonSchema = object('Error', {
  error_code: int32,
  message: text,
  validation_errors: listOf(text),
  field: { ...text, description: 'The offending field, such as records[2].value.' },
})

const recordList = (title: string, more: Properties): JsonSchema => {
  const record = closed(title, { value, key, ...more, timestamp: naturalInt64, headers }, ['value'])
  return closed(`${title}List`, { records: { ...listOf(record), maxItems: RECORDS_MAX } })
}

export const producerRecords: JsonSchema = recordList('ProducerRecord', { partition: naturalInt32 })
export const partitionRecords: JsonSchema = recordList('ProducerRecordToPartition', {})

/** Adds the fields of Confluent's REST Proxy, such as `value_schema`, to the JSON Schema of a produce request. */
export const withSchemas = (list: JsonSchema): JsonSchema => ({
  ...list,
  properties: {
    ...(list['properties'] as Properties),
    key_schema: text,
    key_schema_id: naturalInt32,
    value_schema: {
      ...text,
      description: "Without a schema or an ID, the subject's latest is used.",
    },
    value_schema_id: naturalInt32,
  },
})

export const sentOffsets: JsonSchema = object('OffsetRecordSentList', {
  offsets: listOf({
    anyOf: [object('OffsetRecordSent', { partition: int32, offset: int64 }), error],
  }),
})

export const consumerRecords: JsonSchema = {
  title: 'ConsumerRecordList',
  ...listOf(
    object('ConsumerRecord', {
      topic: text,
      key,
      value,
      partition: int32,
      offset: int64,
      timestamp: int64,
      headers,
    }),
  ),
}

export const consumer: JsonSchema = closed('Consumer', {
  name: { ...nameText, description: 'Unique in the group. Generated if it is omitted.' },
  format: choice(
    'binary (the default), json or text. With a schema registry also avro, jsonschema or protobuf.',
  ),
  'auto.offset.reset': choice('latest, earliest, none or by_duration:PnDTnHnMnS.'),
  'fetch.min.bytes': naturalInt32,
  'consumer.request.timeout.ms': { ...naturalInt32, minimum: 1 },
  'enable.auto.commit': flag,
  'isolation.level': choice('read_uncommitted or read_committed.'),
})

export const createdConsumer: JsonSchema = object('CreatedConsumer', {
  instance_id: text,
  base_uri: text,
})

export const topics: JsonSchema = closed('Topics', {
  topics: { ...listOf(nameText), maxItems: TOPICS_MAX },
  topic_pattern: {
    ...text,
    maxLength: PATTERN_LENGTH_MAX,
    description: 'A regular expression in RE2 syntax that matches whole topic names.',
  },
})

export const subscription: JsonSchema = object('SubscribedTopicList', {
  topics: listOf(text),
  partitions: listOf({
    title: 'AssignedTopicPartitions',
    type: 'object',
    additionalProperties: listOf(int32),
  }),
})

const partition: Properties = { topic: nameText, partition: naturalInt32 }

export const partitions: JsonSchema = closed('Partitions', {
  partitions: {
    ...listOf(closed('Partition', partition, ['topic', 'partition'])),
    maxItems: PARTITIONS_MAX,
  },
})

const offset = closed(
  'OffsetCommitSeek',
  { ...partition, offset: naturalInt64, metadata: { ...text, maxLength: 4096 } },
  ['topic', 'partition', 'offset'],
)

export const offsets: JsonSchema = closed('OffsetCommitSeekList', {
  offsets: { ...listOf(offset), maxItems: PARTITIONS_MAX },
})

export const partitionMetadata: JsonSchema = object('PartitionMetadata', {
  partition: int32,
  leader: int32,
  replicas: listOf(object('Replica', { broker: int32, leader: flag, in_sync: flag })),
})

export const topicMetadata: JsonSchema = object('TopicMetadata', {
  name: text,
  configs: { type: 'object', additionalProperties: { type: ['string', 'null'] } },
  partitions: listOf(partitionMetadata),
})

export const offsetsSummary: JsonSchema = object('OffsetsSummary', {
  beginning_offset: int64,
  end_offset: int64,
})

const countOrDefault = (maximum: number): JsonSchema => ({
  type: ['integer', 'null'],
  minimum: -1,
  maximum,
  description: "Null or -1 means the broker's default.",
})

export const newTopic: JsonSchema = closed(
  'NewTopic',
  {
    topic_name: nameText,
    partitions_count: countOrDefault(INT32_MAX),
    replication_factor: countOrDefault(32_767),
  },
  ['topic_name'],
)

export const bridgeInfo: JsonSchema = object('BridgeInfo', { bridge_version: text })
