import { CompressionTypes, Kafka, logLevel } from 'kafkajs'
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

if (command === 'create') {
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
    // kafkajs leaves a group only after its last fetch returns, by default after 5 s.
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
