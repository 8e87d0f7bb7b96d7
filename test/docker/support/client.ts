/**
 * `node client.ts HOST:PORT[,…] send TOPIC VALUE`, `… read TOPIC COUNT` or `… count TOPIC`: a client that runs on
 * the host or in a container on the nodes' network. `read` prints one value per line. `count` sends 1, 2, 3, …,
 * each after the previous one is acknowledged, until stdin closes, and prints the last number.
 */
import { Kafka, logLevel } from 'kafkajs'

const [, , brokers = '', action, topic = '', argument = ''] = process.argv
const kafka = new Kafka({
  brokers: brokers.split(','),
  logLevel: logLevel.NOTHING,
  // Retry for a long time: a dead broker remains the partition leader until its session expires, after 9 s.
  retry: { retries: 60, maxRetryTime: 500 },
})

async function send(): Promise<void> {
  const producer = kafka.producer()
  await producer.connect()
  await producer.send({ topic, messages: [{ value: argument }] })
  await producer.disconnect()
}

async function count(): Promise<void> {
  let isWanted = true
  process.stdin.on('end', () => (isWanted = false)).resume()
  const producer = kafka.producer()
  await producer.connect()
  let last = 0
  while (isWanted) {
    await producer.send({ topic, acks: -1, messages: [{ value: String(last + 1) }] })
    last++
  }
  await producer.disconnect()
  process.stdout.write(`${last}\n`)
}

async function read(): Promise<void> {
  const consumer = kafka.consumer({
    groupId: `reader-${process.pid}-${Date.now()}`,
    // Keep the fetch wait short, because the consumer cannot exit until its last, empty fetch has returned.
    maxWaitTimeInMs: 100,
  })
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  const { promise, resolve } = Promise.withResolvers<void>()
  let missing = Number(argument)
  await consumer.run({
    eachMessage: ({ message }) => {
      process.stdout.write(`${String(message.value)}\n`)
      if (--missing === 0) resolve()
      return Promise.resolve()
    },
  })
  await promise
  await consumer.disconnect()
}

const actions: Readonly<Record<string, () => Promise<void>>> = { send, count, read }
await actions[action ?? '']?.()
