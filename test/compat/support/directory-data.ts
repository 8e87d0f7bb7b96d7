import { Kafka, logLevel, CompressionTypes } from 'kafkajs'
import {
  buildBatch,
  codecOfName,
  createChecksum,
  createCompression,
  deleteTopicsApi,
  deleteTopicsRequest,
  deleteTopicsRequestTopic,
  ErrorCode,
  initProducerIdApi,
  initProducerIdRequest,
} from '@samsa/protocol'
import type { PlainClient, TopicName } from '../../support/plain-client.ts'
import { codecs } from './test-client.ts'
import { alterResources } from './resource-configs.ts'

export const GROUP = 'readers'
/** The number of records that the test writes to the topic `orders`. The group `readers` consumes all of them. */
export const ORDERS = 60
export const CODEC_RECORDS = 40
export const TRIMMED_RECORDS = 30
export const TRIMMED_TO = 10
export const ROLLED_BATCHES = 300
const ROLLED_VALUE_BYTES = 10_000
const IN_FLIGHT_MAX = 8

/**
 * An idempotent producer that continues its sequence numbers when the data directory moves between Samsa and Apache
 * Kafka.
 */
export interface SequencedProducer {
  readonly topic: TopicName
  readonly producerId: number
  readonly producerEpoch: number
}

/** The topics that the test wrote to a data directory, their expected contents, and the idempotent producer's state. */
export interface DirectoryData {
  readonly topics: readonly { readonly topic: TopicName; readonly partitions: number }[]
  /** The expected console consumer output for the topics `orders`, `codecs` and `trimmed`, sorted. */
  readonly recordLines: readonly string[]
  readonly sequence: SequencedProducer
}

const tools = { checksum: createChecksum(), compression: createCompression() }

/** Writes test data to a broker: configs, keys, headers, codecs, segments, sequences, commits and deletions. */
export async function writeDirectoryData(
  client: PlainClient,
  bootstrap: string,
): Promise<DirectoryData> {
  const orders = await client.createTopic('orders', 3, { 'retention.ms': '864000000' })
  const byCodec = await client.createTopic('codecs', codecs.length)
  const trimmed = await client.createTopic('trimmed', 1, { 'max.message.bytes': '2000000' })
  const rolled = await client.createTopic('rolled', 2, { 'segment.bytes': '1048576' })
  const sequenced = await client.createTopic('sequenced', 1)
  await client.createTopic('gone', 2)
  const lines = [
    ...(await writeOrders(bootstrap)),
    ...(await writeCodecs(client, byCodec)),
    ...(await writeTrimmed(client, trimmed)),
  ]
  await writeRolled(client, rolled)
  await commitOrders(bootstrap)
  await alterResources(client)
  const gone = deleteTopicsRequestTopic({ name: 'gone' })
  await client.send(deleteTopicsApi, deleteTopicsRequest({ topics: [gone], timeoutMs: 10_000 }))
  return {
    topics: [
      { topic: orders, partitions: 3 },
      { topic: byCodec, partitions: codecs.length },
      { topic: trimmed, partitions: 1 },
      { topic: rolled, partitions: 2 },
    ],
    recordLines: lines.toSorted(),
    sequence: await beginSequence(client, sequenced),
  }
}

/** Appends the batch with the given sequence number. Returns the error code and base offset. */
export async function appendInSequence(
  client: PlainClient,
  { topic, producerId, producerEpoch }: SequencedProducer,
  baseSequence: number,
): Promise<readonly [errorCode: number, baseOffset: number]> {
  const record = { key: null, value: Buffer.from(`number ${baseSequence}`), timestamp: Date.now() }
  const batch = buildBatch(tools, { producerId, producerEpoch, baseSequence }, [record])
  const { errorCode, baseOffset } = await client.produce(topic, 0, -1, batch)
  return [errorCode, baseOffset]
}

async function beginSequence(client: PlainClient, topic: TopicName): Promise<SequencedProducer> {
  const request = initProducerIdRequest({
    transactionalId: null,
    producerId: -1,
    producerEpoch: -1,
  })
  const { producerId, producerEpoch } = await client.send(initProducerIdApi, request)
  return { topic, producerId, producerEpoch }
}

/** Writes records with keys and headers using an idempotent kafkajs producer. */
async function writeOrders(bootstrap: string): Promise<readonly string[]> {
  const kafka = new Kafka({ brokers: [bootstrap], logLevel: logLevel.NOTHING })
  const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 })
  await producer.connect()
  const lines: string[] = []
  for (let partition = 0; partition < 3; partition++) {
    const numbers = Array.from({ length: ORDERS / 3 }, (_, offset) => offset)
    await producer.send({
      topic: 'orders',
      compression: partition === 1 ? CompressionTypes.GZIP : CompressionTypes.None,
      messages: numbers.map((offset) => ({
        partition,
        key: `key ${offset}`,
        value: `orders ${partition} ${offset}`,
        headers: { h: `header ${offset}` },
      })),
    })
    lines.push(...numbers.map((offset) => lineOf('orders', partition, offset)))
  }
  await producer.disconnect()
  return lines
}

/** Consumes and commits all of `orders` with a kafkajs group member, which then leaves. */
async function commitOrders(bootstrap: string): Promise<void> {
  const kafka = new Kafka({ brokers: [bootstrap], logLevel: logLevel.NOTHING })
  const consumer = kafka.consumer({ groupId: GROUP })
  await consumer.connect()
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
  await new Promise<void>((resolve, reject) => {
    let seen = 0
    consumer
      .run({
        autoCommit: false,
        eachMessage: async ({ topic, partition, message }) => {
          const offset = String(Number(message.offset) + 1)
          await consumer.commitOffsets([{ topic, partition, offset, metadata: 'by hand' }])
          if (++seen === ORDERS) resolve()
        },
      })
      .catch(reject)
  })
  await consumer.disconnect()
}

/** Writes records with each compression codec, one partition per codec. */
async function writeCodecs(client: PlainClient, topic: TopicName): Promise<readonly string[]> {
  const lines: string[] = []
  for (const [partition, codec] of codecs.entries()) {
    await append(client, topic, partition, CODEC_RECORDS, codecOfName(codec))
    for (let at = 0; at < CODEC_RECORDS; at++) lines.push(lineOf('codecs', partition, at))
  }
  return lines
}

async function writeTrimmed(client: PlainClient, topic: TopicName): Promise<readonly string[]> {
  await append(client, topic, 0, TRIMMED_RECORDS, undefined)
  await client.deleteRecords(topic, 0, TRIMMED_TO)
  const numbers = Array.from({ length: TRIMMED_RECORDS - TRIMMED_TO }, (_, at) => at + TRIMMED_TO)
  return numbers.map((at) => lineOf('trimmed', 0, at))
}

/** Writes enough to fill several segments and their indexes. */
async function writeRolled(client: PlainClient, topic: TopicName): Promise<void> {
  let open: Promise<unknown>[] = []
  for (let at = 0; at < ROLLED_BATCHES; at++) {
    const value = Buffer.alloc(ROLLED_VALUE_BYTES, at)
    const batch = buildBatch(tools, {}, [{ key: null, value, timestamp: Date.now() }])
    open.push(client.produce(topic, at % 2, 1, batch))
    if (open.length === IN_FLIGHT_MAX) {
      await Promise.all(open)
      open = []
    }
  }
  await Promise.all(open)
}

/** Writes records 0, 1, 2, … in batches of ten. */
async function append(
  client: PlainClient,
  topic: TopicName,
  partition: number,
  count: number,
  codec: number | undefined,
): Promise<void> {
  for (let first = 0; first < count; first += 10) {
    const records = Array.from({ length: 10 }, (_, at) => ({
      key: Buffer.from(`key ${first + at}`),
      value: Buffer.from(`${topic.name} ${partition} ${first + at}`),
      headers: [{ key: Buffer.from('h'), value: Buffer.from(`header ${first + at}`) }],
      timestamp: Date.now(),
    }))
    const batch = buildBatch(tools, { codec }, records)
    const { errorCode } = await client.produce(topic, partition, -1, batch)
    if (errorCode !== ErrorCode.NONE)
      throw new Error(`Produce to ${topic.name} returned error code ${errorCode}`)
  }
}

/** Formats a record as the console consumer prints it. */
function lineOf(topic: string, partition: number, offset: number): string {
  const fields = [`Partition:${partition}`, `Offset:${offset}`, `h:header ${offset}`]
  return [...fields, `key ${offset}`, `${topic} ${partition} ${offset}`].join('\t')
}
