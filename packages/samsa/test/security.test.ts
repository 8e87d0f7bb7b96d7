import { Kafka, logLevel } from 'kafkajs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { startKafka } from '../src/testing.ts'
import type { ClientConfig, KafkaOptions } from '../types/testing.d.ts'

const baseOptions = { topics: { orders: 1 }, storage: 'memory', timeoutMs: 60_000 } as const

async function send(config: ClientConfig['kafkajs']): Promise<void> {
  const client = new Kafka({
    ...config,
    logLevel: logLevel.NOTHING,
    connectionTimeout: 60_000,
    retry: { retries: 0 },
  })
  const producer = client.producer()
  try {
    await producer.connect()
    await producer.send({ topic: 'orders', messages: [{ value: 'a' }] })
  } finally {
    await producer.disconnect()
  }
}

test.for<KafkaOptions>([
  { tls: true },
  { sasl: 'PLAIN', users: { 'a.b-c': String.raw` "ä\=;# ` } },
  { tls: 'mutual', sasl: 'SCRAM-SHA-256' },
])(
  'with %j a client needs its clientConfig, which stays valid after a restart',
  async (options) => {
    await using kafka = await startKafka({ ...baseOptions, ...options })
    const { kafkajs } = kafka.clientConfig()
    await kafka.stop()
    await kafka.start()
    await kafka.produce('orders', 'own')
    await send(kafkajs)
    await expect(send({ brokers: kafka.brokers })).rejects.toThrow(/connection/i)
    expect(await kafka.read('orders')).toMatchObject([{ value: 'own' }, { value: 'a' }])
  },
)

test('with acls, only the first user and the internal client are authorized', async () => {
  await using kafka = await startKafka({
    ...baseOptions,
    tls: 'mutual',
    users: ['alice', 'bob'],
    acls: true,
  })
  await send(kafka.clientConfig().kafkajs)
  await expect(send(kafka.clientConfig('bob').kafkajs)).rejects.toThrow(/authoriz/i)
  expect(await kafka.read('orders')).toHaveLength(1)
  expect(() => kafka.clientConfig('carol')).toThrow('unknown user "carol"')
})

test('every node of a cluster has the users as soon as startKafka resolves', async () => {
  await using kafka = await startKafka({ ...baseOptions, brokers: 3, tls: true, sasl: true })
  await Promise.all(
    kafka.brokers.map((broker) => send({ ...kafka.clientConfig().kafkajs, brokers: [broker] })),
  )
  expect(await kafka.read('orders')).toHaveLength(3)
  expect(kafka.clientConfig()).toMatchObject({
    java: { 'sasl.mechanism': 'SCRAM-SHA-512' },
    librdkafka: { 'sasl.mechanism': 'PLAIN', 'security.protocol': 'sasl_ssl' },
  })
})

test('certificates are valid even if the test fakes the date', async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.UTC(2001, 0) })
  onTestFinished(() => void vi.useRealTimers())
  await using kafka = await startKafka({ ...baseOptions, tls: 'mutual' })
  await expect(send(kafka.clientConfig().kafkajs)).resolves.toBeUndefined()
})

test.for([
  [{ tls: 'yes' }, "tls must be 'mutual', true or false"],
  [{ sasl: 'GSSAPI' }, "sasl must be 'PLAIN'"],
  [{ users: 'alice' }, "users must look like ['alice']"],
  [{ users: ['a b'] }, 'a user name must start with'],
  [{ users: { alice: '' } }, 'a password must be'],
  [{ users: ['alice'], sasl: false }, 'with sasl: false'],
  [
    { tls: true, configs: { listeners: 'PLAINTEXT://127.0.0.1:0' } },
    'listeners cannot be overridden',
  ],
  [{ acls: true, configs: { 'super.users': 'User:a' } }, 'User:ANONYMOUS'],
] as const)('%j is rejected', async ([options, message]) => {
  await expect(startKafka(options as KafkaOptions)).rejects.toThrow(message)
})
