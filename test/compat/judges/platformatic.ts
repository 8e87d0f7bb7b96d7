import { once } from 'node:events'
import { inspect } from 'node:util'
import {
  Admin,
  Consumer,
  type Message,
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
  setting,
  tlsOptions,
  valueOf,
} from './support/line-protocol.ts'

// The @platformatic/kafka test client: all codecs, both group protocols.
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

/** The default of three retries does not outlast the creation of a coordinator's topic on a busy machine. */
const retrying = { retries: 300, retryDelay: 100 }

/** Each of the first three transactions writes one record and one marker. */
const FIRST_ABORT_MARKER_OFFSET = 5n

type TextMessage = Message<string, string, string, string>

async function transact(): Promise<void> {
  const connect = () =>
    new Producer({
      ...connection,
      serializers: stringSerializers,
      idempotent: true,
      transactionalId: topic,
      // This client defaults to producer ID 0, which asks to resume an earlier session. Any broker fences that
      // request once the transactional ID is in use.
      producerId: -1n,
      producerEpoch: -1,
      ...retrying,
      // This client also uses this value as its transaction timeout. The default is only 5 s.
      timeout: 60_000,
    })
  const [first, second] = [connect(), connect()]
  const consumer = new Consumer({
    ...connection,
    ...retrying,
    groupId: topic,
    deserializers: stringDeserializers,
  })
  const begin = async (producer: typeof first, value: string, consumed?: TextMessage) => {
    const transaction = await producer.beginTransaction()
    await transaction.send({ messages: [{ topic, partition: 0, value }] })
    if (consumed === undefined) return transaction
    await transaction.addConsumer(consumer)
    await transaction.addOffset(consumed)
    return transaction
  }
  const stream = await consumer.consume({
    topics: [topic],
    mode: 'earliest',
    autocommit: false,
    maxWaitTime: 300,
  })
  const messages = stream[Symbol.asyncIterator]()
  const values: string[] = []
  const read = async (): Promise<TextMessage> => {
    const message = (await messages.next()).value as TextMessage
    values.push(message.value)
    return message
  }
  await (await begin(first, 'a')).commit()
  await (await begin(first, 'b', await read())).commit()
  await (await begin(first, 'aborted', await read())).abort()
  // Work around a client bug that also occurs with Apache Kafka: it filters out only one aborted transaction per
  // producer in each Fetch response. Let it read past the first abort marker before the second is written.
  while (stream.offsetsToFetch.get(`${topic}:0`)! <= FIRST_ABORT_MARKER_OFFSET)
    await once(stream, 'fetch')
  const fenced = await begin(first, 'fenced')
  const last = await begin(second, 'c')
  const error = await fenced.commit().catch((cause: unknown) => inspect(cause))
  await last.commit()
  while (!values.includes('c')) await read()
  await stream.close()
  await Promise.all([consumer.close(true), first.close(), second.close()])
  emit({ values, error })
}

if (command === 'transact') {
  await transact()
} else if (command === 'create') {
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
  const isClassic = setting('group.protocol') !== 'consumer'
  const consumer = new Consumer({
    groupId: group,
    ...connection,
    ...retrying,
    deserializers: stringDeserializers,
    ...(isClassic
      ? { sessionTimeout: 10_000, rebalanceTimeout: 10_000, heartbeatInterval: 500 }
      : { groupProtocol: 'consumer' }),
  })
  const emitAssignment = (): void => {
    emit({ assigned: consumer.assignments?.flatMap(({ partitions }) => partitions) ?? [] })
  }
  consumer.on(isClassic ? 'consumer:group:join' : 'consumer:heartbeat:end', emitAssignment)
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
  // Skip duplicates. After a rebalance this client rewinds to the committed offsets, even in partitions that it
  // keeps, so it delivers already fetched records twice. This also happens with Apache Kafka.
  const nextOffsets = new Map<string, bigint>()
  for await (const message of stream) {
    const { partition, offset, key, value, headers } = message
    // Skip records of revoked partitions. This client still delivers them if their Fetch was in flight during the
    // revocation.
    const owned = consumer.assignments?.find((assigned) => assigned.topic === message.topic)
    if (owned?.partitions.includes(partition) !== true) continue
    const name = `${message.topic}-${partition}`
    if (offset < (nextOffsets.get(name) ?? 0n)) continue
    nextOffsets.set(name, offset + 1n)
    await message.commit()
    emit({ partition, offset: Number(offset), key, value, header: headers.get('h') })
  }
}
