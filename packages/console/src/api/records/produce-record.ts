import { crc32 } from 'node:zlib'
import { Producer, type TopicDescription, UnconfirmedWriteError } from '@samsa/client'
import { partitionForKey } from '@samsa/protocol'
import type { Operation, OperationContext } from '../frame/operation.ts'
import { ProblemError } from '../frame/problem.ts'
import {
  anyOf,
  integer,
  list,
  nullable,
  object,
  oneOf,
  optional,
  type Shape,
  text,
} from '../frame/shape.ts'
import { findTopic, topicName } from '../topics/read-topic.ts'
import { HEADERS_MAX, knownRecordFields, rejectMarker, withRecord } from './get-record.ts'
import { SchemaCodec } from './schema-codec.ts'
import type { RecordParts } from './schema-decoder.ts'
import { partitionShape, requirePartition } from './topic-scan.ts'
import type {
  KeyHash,
  KeyRoute,
  Payload,
  PayloadHeader,
  ProduceInput,
  RecordAddress,
  RecordContract,
  ResendInput,
  RouteInput,
} from './types.ts'

/** The topic's max.message.bytes decides what is too large, not the console's producer. */
const RECORD_BYTES_MAX = 100 * 1024 * 1024
const DELIVERY_MS_MAX = 15_000

export const schemaFields: {
  readonly schemaId: Shape<number | undefined>
  readonly message: Shape<string | undefined>
} = { schemaId: optional(integer(1, 2 ** 31 - 1)), message: optional(text(4096, 1)) }

const payloadShape = object<Payload>({
  encoding: oneOf('text', 'base64', 'schema'),
  text: text(32 * 1024 * 1024),
  ...schemaFields,
})

/** Java's producer hashes every key with murmur2. librdkafka uses CRC-32, and treats an empty key as none. */
function routeKey(key: Uint8Array | null, partitionCount: number): KeyRoute {
  return {
    partitionCount,
    murmur2: key === null ? null : partitionForKey(key, partitionCount),
    crc32: key === null || key.length === 0 ? null : crc32(key) % partitionCount,
  }
}

export const routeRecord: Operation<RecordContract['records.route']> = {
  kind: 'read',
  input: object<RouteInput>({ topic: topicName, key: nullable(payloadShape) }),
  async run({ topic, key }, context) {
    const { partitions } = await findTopic(context.kafka.admin, topic)
    return routeKey(await new SchemaCodec(context, topic).encode('key', key), partitions.length)
  },
}

export const produceRecord: Operation<RecordContract['records.produce']> = {
  kind: 'write',
  input: object<ProduceInput>({
    topic: topicName,
    partition: anyOf(partitionShape as Shape<number | KeyHash>, oneOf('murmur2', 'crc32')),
    key: nullable(payloadShape),
    value: nullable(payloadShape),
    headers: list(
      object<PayloadHeader>({ key: payloadShape, value: nullable(payloadShape) }),
      HEADERS_MAX,
    ),
  }),
  async run(input, context) {
    const topic = await findTopic(context.kafka.admin, input.topic)
    const codec = new SchemaCodec(context, topic.name)
    const key = await codec.encode('key', input.key)
    const value = await codec.encode('value', input.value)
    const headers = await Promise.all(
      input.headers.map(async (header) => ({
        key: (await codec.encode('headers', header.key))!,
        value: await codec.encode('headers', header.value),
      })),
    )
    return send(topic, input.partition, { key, value, headers }, context)
  },
}

/** Copies the key, the value and the headers on the server, so that no byte depends on how they are shown. */
export const resendRecord: Operation<RecordContract['records.resend']> = {
  kind: 'write',
  input: object<ResendInput>({
    ...knownRecordFields,
    toTopic: optional(topicName),
    toPartition: optional(partitionShape),
  }),
  run: (input, context) =>
    withRecord(input, context, async (record) => {
      rejectMarker(record)
      const topic = await findTopic(context.kafka.admin, input.toTopic ?? input.topic)
      const partition =
        input.toPartition ?? (topic.name === input.topic ? input.partition : 'murmur2')
      return send(topic, partition, record, context)
    }),
}

async function send(
  topic: TopicDescription,
  wanted: number | KeyHash,
  { key, value, headers }: RecordParts,
  { kafka }: OperationContext,
): Promise<RecordAddress> {
  const partition =
    typeof wanted === 'number'
      ? wanted
      : (routeKey(key, topic.partitions.length)[wanted] ?? undefined)
  if (partition !== undefined) requirePartition(topic, partition)
  // A producer of its own has current metadata, and leaves nothing behind that could be sent later.
  const producer = new Producer({
    ...kafka.options.producer,
    acks: -1,
    transactionalId: undefined,
    lingerMs: 0,
    requestBytesMax: RECORD_BYTES_MAX,
    bufferedBytesMax: RECORD_BYTES_MAX,
    deliveryMsMax: DELIVERY_MS_MAX,
  })
  try {
    const position = await producer.send({ topic: topic.name, partition, key, value, headers })
    return { topic: topic.name, partition: position.partition, offset: String(position.offset) }
  } catch (error) {
    if (!(error instanceof UnconfirmedWriteError)) throw error
    const advice = 'The record may have been written, so look for it before you send it again.'
    throw new ProblemError('unavailable', `${error.message} ${advice}`)
  } finally {
    producer.abort()
  }
}
