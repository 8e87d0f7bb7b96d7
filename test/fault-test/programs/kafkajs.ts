/** Applications on kafkajs. They run in the test's process. */
import { setTimeout as sleep } from 'node:timers/promises'
import {
  type Consumer,
  type ConsumerConfig,
  type EachBatchPayload,
  Kafka,
  type KafkaMessage,
  type LogEntry,
  logLevel,
  Partitioners,
  type Producer,
  type ProducerConfig,
} from 'kafkajs'
import type { Program, Start } from './program.ts'

const pipeline = { input: 'orders', output: 'invoices' } as const
const EMPTY_FETCHES_MAX = 1000

export function createProducer(brokers: string[], config: ProducerConfig = {}): Producer {
  const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING })
  return kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner, ...config })
}

/**
 * If kafkajs 2.2.4 is disconnected while it replaces its fetchers after a change of brokers, it starts new ones that
 * loop without ever letting the event loop run. They call nothing but the debug log, so an error from there ends them.
 */
function createConsumer(brokers: string[], config: Partial<ConsumerConfig>): Consumer {
  let emptyFetches = 0
  const onLog = ({ level, log }: LogEntry): void => {
    if (level !== logLevel.DEBUG || log.message !== 'consumer not running, exiting') return
    if (++emptyFetches > EMPTY_FETCHES_MAX) throw new Error('the consumer has been stopped')
  }
  const kafka = new Kafka({ brokers, logLevel: logLevel.DEBUG, logCreator: () => onLog })
  return kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 100, ...config })
}

export async function subscribe(
  brokers: string[],
  config: Partial<ConsumerConfig> = {},
): Promise<Consumer> {
  const consumer = createConsumer(brokers, config)
  await consumer.connect()
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  return consumer
}

/** Stands for a call to another system, whose duration differs from record to record. */
export function work({ offset }: KafkaMessage): Promise<void> {
  return sleep(Number(offset) % 2 === 0 ? 8 : 1)
}

const startProducer =
  (isIdempotent: boolean): Start =>
  async ({ brokers }) => {
    const create = (): Producer => createProducer(brokers, { idempotent: isIdempotent })
    let producer = create()
    await producer.connect()
    // kafkajs assigns sequence numbers correctly only if its sends do not overlap.
    let queue: Promise<unknown> = Promise.resolve()
    const send = async (key: string, value: string): Promise<void> => {
      try {
        await producer.send({ topic: 'invoices', messages: [{ key, value }] })
      } catch (error) {
        await producer.disconnect()
        producer = create()
        await producer.connect()
        throw error
      }
    }
    return {
      send({ key, value }) {
        const sent = queue.then(() => send(key, String(value)))
        queue = sent.catch(() => {})
        return sent
      },
      stop: () => queue.then(() => producer.disconnect()),
    }
  }

const startHandler =
  (isAwaited: boolean): Start =>
  async ({ brokers, processed }) => {
    const consumer = await subscribe(brokers)
    const handle = (message: KafkaMessage): Promise<void> =>
      work(message).then(() => processed(message.key!))
    await consumer.run({
      async eachMessage({ message }) {
        if (isAwaited) await handle(message)
        else void handle(message)
      },
    })
    return () => consumer.disconnect()
  }

const startForwarder =
  (restarts: boolean): Start =>
  async ({ brokers }) => {
    const retry = { retries: 0, restartOnFailure: () => Promise.resolve(false) }
    const consumer = await subscribe(brokers, restarts ? {} : { retry })
    const producer = createProducer(brokers)
    await producer.connect()
    await consumer.run({
      async eachBatch({ batch }) {
        const messages = batch.messages.map(({ key, value }) => ({ key, value }))
        await producer.send({ topic: 'invoices', messages })
      },
    })
    return () => consumer.disconnect().then(() => producer.disconnect())
  }

/** Copies each batch in a transaction. After any error, it starts again from the committed offsets. */
const startTransactions =
  (sendsOffsets: boolean): Start =>
  async ({ brokers, instance }) => {
    let isStopped = false
    let restarted = Promise.resolve()
    let close = (): Promise<void> => Promise.resolve()
    const open = async (): Promise<void> => {
      const transactionalId = `billing-${instance}`
      const producer = createProducer(brokers, { transactionalId, maxInFlightRequests: 1 })
      const retry = { restartOnFailure: () => Promise.resolve(false) }
      const consumer = createConsumer(brokers, { retry })
      close = () => consumer.disconnect().then(() => producer.disconnect())
      await producer.connect()
      // The first transaction fences the previous producer, whose transaction then ends before the offsets are read.
      await (await producer.transaction()).abort()
      await consumer.connect()
      await consumer.subscribe({ topic: 'orders', fromBeginning: true })
      let hasFailed = false
      const fail = (): void => {
        if (!hasFailed) restarted = restarted.then(restart)
        hasFailed = true
      }
      consumer.on(consumer.events.CRASH, fail)
      await consumer.run({
        autoCommit: !sendsOffsets,
        eachBatchAutoResolve: false,
        async eachBatch(payload) {
          if (!hasFailed) await copyBatch(producer, payload, sendsOffsets).catch(fail)
        },
      })
    }
    const restart = async (): Promise<void> => {
      await close().catch(() => {})
      if (!isStopped) await open().catch(() => sleep(100).then(restart))
    }
    await open()
    return async () => {
      isStopped = true
      await restarted
      await close()
    }
  }

async function copyBatch(
  producer: Producer,
  payload: EachBatchPayload,
  sendsOffsets: boolean,
): Promise<void> {
  const { topic, partition, messages } = payload.batch
  const lastOffset = messages.at(-1)!.offset
  const transaction = await producer.transaction()
  const copies = messages.map(({ key, value }) => ({ key, value }))
  await transaction.send({ topic: 'invoices', messages: copies })
  const partitions = [{ partition, offset: String(Number(lastOffset) + 1) }]
  if (sendsOffsets)
    await transaction.sendOffsets({ consumerGroupId: 'billing', topics: [{ topic, partitions }] })
  await transaction.commit()
  payload.resolveOffset(lastOffset)
}

const startOrdered =
  (isParallel: boolean): Start =>
  async ({ brokers, processed }) => {
    const consumer = await subscribe(brokers)
    const handle = (message: KafkaMessage): Promise<void> =>
      work(message).then(() => processed((JSON.parse(String(message.value)) as { id: string }).id))
    await consumer.run({
      async eachBatch({ batch }) {
        if (isParallel) await Promise.all(batch.messages.map(handle))
        else for (const message of batch.messages) await handle(message)
      },
    })
    return () => consumer.disconnect()
  }

export const kafkajsPrograms: Readonly<Record<string, Program>> = {
  'kafkajs-producer': {
    bug: 'The producer has its defaults, which are not idempotent.',
    outcomes: ['repeated'],
    cause: /idempotent: true/,
    prepare: async (version) => ({
      output: 'invoices',
      guarantee: 'exactly-once',
      start: startProducer(version === 'corrected'),
    }),
  },
  'kafkajs-handler': {
    bug: 'The handler is not awaited.',
    outcomes: ['committed-early'],
    cause: /await the work/,
    prepare: async (version) => ({
      input: 'orders',
      guarantee: 'at-least-once',
      start: startHandler(version === 'corrected'),
    }),
  },
  'kafkajs-restart': {
    bug: 'The consumer stops for good after a broker restart.',
    outcomes: ['no-progress'],
    cause: /Restart a consumer/,
    prepare: async (version) => ({
      ...pipeline,
      guarantee: 'at-least-once',
      start: startForwarder(version === 'corrected'),
      timeoutMs: version === 'faulty' ? 10_000 : undefined,
    }),
  },
  'kafkajs-transactions': {
    bug: 'The offsets are committed outside the transaction.',
    outcomes: ['repeated'],
    cause: /outside the transaction/,
    prepare: async (version) => ({
      ...pipeline,
      guarantee: 'exactly-once',
      start: startTransactions(version === 'corrected'),
    }),
  },
  'kafkajs-order': {
    bug: 'The records of a batch are handled in parallel.',
    outcomes: ['reordered'],
    cause: /Finish each record of a key/,
    prepare: async (version) => ({
      input: 'orders',
      guarantee: 'order-by-key',
      start: startOrdered(version === 'faulty'),
    }),
  },
}
