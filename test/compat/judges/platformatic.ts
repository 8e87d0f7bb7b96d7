import { inspect } from 'node:util'
import {
  Admin,
  Consumer,
  Producer,
  stringDeserializers,
  stringSerializers,
} from '@platformatic/kafka'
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

// The @platformatic/kafka test client: all codecs, classic groups.
const { command, bootstrap, topic, codec, from, count, group } = parseTestClientArguments()
const [tls, login] = [tlsOptions(), loginOptions()]
const connection = {
  clientId: 'test-client',
  bootstrapBrokers: [bootstrap],
  ...(tls && { tls }),
  ...(login && { sasl: { mechanism: 'SCRAM-SHA-512' as const, ...login } }),
}

// Print errors in depth, because @platformatic/kafka nests the broker's error message deep in their causes.
inspect.defaultOptions.depth = 20

if (command === 'create') {
  const admin = new Admin({ ...connection, retries: 0 })
  await admin.createTopics({ topics: [topic], partitions: 2, replicas: 1 })
  await admin.close()
} else if (command === 'produce') {
  const producer = new Producer({
    ...connection,
    serializers: stringSerializers,
    autocreateTopics: true,
    compression: codec as 'none',
  })
  await producer.send({
    messages: Array.from({ length: count }, (_, index) => ({
      topic,
      key: keyOf(from + index),
      value: valueOf(from + index),
      headers: { h: headerOf(from + index) },
    })),
  })
  await producer.close()
  emit({ done: true })
} else {
  const consumer = new Consumer({
    groupId: group,
    ...connection,
    deserializers: stringDeserializers,
    sessionTimeout: 10_000,
    rebalanceTimeout: 10_000,
    heartbeatInterval: 500,
  })
  const emitAssignment = (): void => {
    emit({ assigned: consumer.assignments?.flatMap(({ partitions }) => partitions) ?? [] })
  }
  consumer.on('consumer:group:join', emitAssignment)
  const stream = await consumer.consume({
    topics: topic.split(','),
    mode: 'committed',
    fallbackMode: 'earliest',
    autocommit: false,
    maxWaitTime: 500,
  })
  onStop(async () => {
    await stream.close()
    await consumer.close(true)
  })
  for await (const message of stream) {
    await message.commit()
    const { partition, offset, key, value, headers } = message
    emit({ partition, offset: Number(offset), key, value, header: headers.get('h') })
  }
}
