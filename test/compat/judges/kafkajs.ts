import { EventEmitter, on } from 'node:events'
import { CompressionTypes, Kafka, type KafkaMessage, logLevel, type Producer } from 'kafkajs'
import {
  emit,
  headerOf,
  parseTestClientArguments,
  keyOf,
  loginOptions,
  onStop,
  tlsOptions,
  valueOf,
} from './support/line-protocol.ts'

// The kafkajs 2.2.4 test client. kafkajs includes only gzip; other codecs are third-party plugins.
const { command, bootstrap, topic, codec, from, count, group } = parseTestClientArguments()
const [ssl, login] = [tlsOptions(), loginOptions()]
const kafka = new Kafka({
  clientId: 'test-client',
  brokers: [bootstrap],
  logLevel: logLevel.NOTHING,
  ...(ssl && { ssl }),
  ...(login && { sasl: { mechanism: 'scram-sha-512', ...login } }),
})

async function transact(): Promise<void> {
  const connect = async (): Promise<Producer> => {
    const producer = kafka.producer({ transactionalId: topic, maxInFlightRequests: 1 })
    await producer.connect()
    return producer
  }
  const begin = async (producer: Producer, value: string, offset?: string) => {
    const transaction = await producer.transaction()
    await transaction.send({ topic, messages: [{ partition: 0, value }] })
    if (offset === undefined) return transaction
    const topics = [{ topic, partitions: [{ partition: 0, offset }] }]
    await transaction.sendOffsets({ consumerGroupId: topic, topics })
    return transaction
  }
  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 300 })
  const events = new EventEmitter()
  const messages = on(events, 'message')
  const values: string[] = []
  /** Reads one record and returns the offset after it. */
  const read = async (): Promise<string> => {
    const [{ value, offset }] = (await messages.next()).value as [KafkaMessage]
    values.push(String(value))
    return String(Number(offset) + 1)
  }
  await consumer.subscribe({ topics: [topic], fromBeginning: true })
  await consumer.run({
    autoCommit: false,
    eachMessage: ({ message }) => Promise.resolve(void events.emit('message', message)),
  })
  const first = await connect()
  await (await begin(first, 'a')).commit()
  await (await begin(first, 'b', await read())).commit()
  await (await begin(first, 'aborted', await read())).abort()
  const fenced = await begin(first, 'fenced')
  const second = await connect()
  const last = await begin(second, 'c')
  const error = await fenced.commit().catch(String)
  await last.commit()
  while (!values.includes('c')) await read()
  await Promise.all([consumer, first, second].map((client) => client.disconnect()))
  emit({ values, error })
}

if (command === 'transact') {
  await transact()
} else if (command === 'create') {
  const admin = kafka.admin()
  await admin.connect()
  await admin.createTopics({ topics: [{ topic, numPartitions: 2 }] })
  await admin.disconnect()
} else if (command === 'produce') {
  const producer = kafka.producer({ allowAutoTopicCreation: true })
  await producer.connect()
  await producer.send({
    topic,
    compression: codec === 'gzip' ? CompressionTypes.GZIP : CompressionTypes.None,
    messages: Array.from({ length: count }, (_, index) => ({
      key: keyOf(from + index),
      value: valueOf(from + index),
      headers: { h: headerOf(from + index) },
    })),
  })
  await producer.disconnect()
  emit({ done: true })
} else {
  const consumer = kafka.consumer({
    groupId: group,
    sessionTimeout: 10_000,
    heartbeatInterval: 500,
    rebalanceTimeout: 10_000,
    // Keep fetches short, because kafkajs leaves a group only after its last fetch returns, by default after 5 s.
    maxWaitTimeInMs: 300,
  })
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
    emit({ assigned: Object.values(payload.memberAssignment).flat() })
  })
  await consumer.connect()
  await consumer.subscribe({ topics: topic.split(','), fromBeginning: true })
  await consumer.run({
    autoCommit: false,
    eachMessage: async ({ topic: from, partition, message }) => {
      const { key, value, headers, offset } = message
      await consumer.commitOffsets([{ topic: from, partition, offset: String(Number(offset) + 1) }])
      emit({
        partition,
        offset: Number(offset),
        key: String(key),
        value: String(value),
        header: String(headers?.['h']),
      })
    },
  })
  onStop(() => consumer.disconnect())
}
