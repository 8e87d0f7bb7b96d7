import { once } from 'node:events'
import { afterAll, expect, test } from 'vitest'
import { NodeClock, NodeRandom } from '@samsa/base/node'
import { openQueue } from '../src/queue.ts'
import { readSecurity } from '../src/queue/security.ts'
import { startKafka } from '../src/testing.ts'
import type { Job, QueueOptions } from '../types/queue.d.ts'

const timeoutMs = 30_000
const topic = 'jobs'
const plain = await startKafka({ storage: 'memory', topics: { jobs: 1 }, timeoutMs })
const { brokers } = plain

afterAll(() => plain.stop())

test('a job arrives over mutual TLS and SASL, although onError rejects, and wrong credentials fail at once', async () => {
  await using kafka = await startKafka({
    storage: 'memory',
    tls: 'mutual',
    sasl: true,
    topics: { jobs: 1 },
    timeoutMs,
  })
  const options = { ...kafka.clientConfig().kafkajs, topic }
  const wrong = { ...options.sasl!, password: 'wrong' }
  await expect(openQueue({ ...options, sasl: wrong })).rejects.toMatchObject({
    code: 'CLIENT_AUTHENTICATION_FAILED',
  })
  await expect(openQueue({ ...options, sasl: undefined })).rejects.toThrow(
    'the broker requires SASL',
  )
  await expect(openQueue({ ...options, ssl: true })).rejects.toMatchObject({
    code: 'CLIENT_AUTHENTICATION_FAILED',
  })

  const onError = (): Promise<void> => Promise.reject(new Error('the logger is broken'))
  await using queue = await openQueue({ ...options, onError })
  const position = await queue.send({ to: 'ada' }, { key: 'k', headers: { trace: '7' } })
  const jobs: Job[] = []
  const handler = (job: Job): void => {
    if (jobs.push(job) === 1) throw new Error('busy')
  }
  await queue.work(handler, { retryDelayMs: 0 })
  await kafka.waitForNoLag('jobs-workers')
  const job = { ...position, data: { to: 'ada' }, key: 'k', headers: { trace: '7' } }
  expect(jobs).toMatchObject([1, 2].map((deliveryCount) => ({ ...job, deliveryCount })))
})

test('a codec carries bytes, and invalid arguments are a TypeError', async () => {
  const codec = { encode: (data: Uint8Array) => data, decode: (value: Uint8Array) => value }
  await using raw = await openQueue({ brokers, topic, codec })
  await raw.send(Uint8Array.of(255))
  const { promise, resolve } = Promise.withResolvers<Job<Uint8Array>>()
  await raw.work(resolve)
  expect([...(await promise).data]).toEqual([255])

  const sasl = { mechanism: 'plain', username: 'ada', password: 'unused' } as const
  await expect(openQueue({ brokers, topic, sasl })).rejects.toThrow('Remove the option sasl')

  await using queue = await openQueue({ brokers, topic })
  const handler = (): void => {}
  for (const [call, message] of [
    [() => queue.send(undefined), 'JSON cannot represent undefined'],
    [() => queue.send(Uint8Array.of(1)), 'open the queue with a codec'],
    [() => queue.send(1, { key: 1 as never }), 'key must be'],
    [() => queue.send(1, { headers: { count: 1 as never } }), 'values are strings'],
    [() => queue.send(1, { headers: { 'samsa.job': '' } }), 'is reserved'],
    [() => queue.send(1, { delayMs: Date.now() }), 'the longest delay is 366 days'],
    [() => queue.send(1, { delayMs: '5' as never }), 'delayMs must be a number'],
    [() => queue.send(1, { at: new Date('soon') }), 'at must be a valid Date'],
    [() => queue.work(handler, { rateLimit: { max: 1 } as never }), 'rateLimit.perMs must be'],
    [() => queue.work({} as never), 'the handler must be a function'],
    [() => queue.work(handler, { concurrency: 0 }), 'concurrency must be an integer from 1'],
    [() => queue.work(handler, { retryDelay: 1 } as never), 'Did you mean retryDelayMs?'],
    [() => queue.cancel({ id: '0-0' } as never), 'the ID must be a non-empty string'],
    [() => queue.totals({ group: '' }), 'group must be'],
    [() => queue.close({ timeoutMs: Infinity }), 'timeoutMs must be an integer'],
  ] as const) {
    await expect(call()).rejects.toThrow(message)
  }
})

test.each([
  [{ brokers: 'localhost:9092' }, 'brokers must be a list'],
  [{ topic: '' }, 'topic must be a non-empty string'],
  [{ codec: JSON }, 'methods encode and decode'],
  [{ ssl: { ca: './ca.pem' } }, 'ssl.ca must be the contents of a PEM file'],
  [{ ssl: { ca: '-----BEGIN CERTIFICATE-----' } }, 'openQueue: ssl.ca: '],
  [{ ssl: { rejectUnauthorized: false } }, 'unknown option "rejectUnauthorized"'],
  [{ sasl: 'user:secret' }, 'sasl must be an object, not a string.'],
  [{ sasl: { mechanism: 'gssapi' } }, 'sasl.mechanism must be plain'],
  [{ sasl: { mechanism: 'plain', username: 'ada' } }, 'sasl.password must be'],
])('openQueue rejects %j with a TypeError', async (invalid, message) => {
  const opening = openQueue({ brokers, topic, ...invalid } as QueueOptions)
  await expect(opening).rejects.toThrow(TypeError)
  await expect(opening).rejects.toThrow(message)
})

test('every OAuth login calls the provider, whose failure is retriable', async () => {
  const tokens = ['one', 'two']
  const oauthBearerProvider = async () => ({ value: tokens.shift()! })
  const sasl = { mechanism: 'oauthbearer', oauthBearerProvider } as const
  const { login } = await readSecurity({ sasl }, new NodeClock(), new NodeRandom())
  const begin = async () =>
    Buffer.from((await login!.begin('broker').respond(new Uint8Array()))!).toString()
  expect([await begin(), await begin()]).toEqual(
    ['one', 'two'].map((it) => `n,,\x01auth=Bearer ${it}\x01\x01`),
  )
  await expect(begin()).rejects.toMatchObject({ isRetriable: true })
})

test('waitForNoLag waits for retries but not for delayed jobs, and counts reports each group', async () => {
  await using queue = await openQueue({ brokers, topic: 'counted', onError: () => {} })
  await queue.send('now')
  await queue.send('tomorrow', { delayMs: 86_400_000 })
  await queue.work(() => Promise.reject(new Error('busy')), { attempts: 2, retryDelayMs: 200 })
  await plain.waitForNoLag('counted-workers')
  expect(await queue.counts()).toEqual({ waiting: 0, delayed: 1, failed: 1 })
  expect(await queue.counts({ group: 'new' })).toEqual({ waiting: 1, delayed: 1, failed: 0 })
  await expect(queue.counts({ group: '' })).rejects.toThrow(TypeError)
  await queue.close()
  await expect(queue.counts()).rejects.toMatchObject({ code: 'CLIENT_CLOSED' })
})

test('cancel ends a delayed and a running job, and totals counts them', async () => {
  await using queue = await openQueue<string>({ brokers, topic: 'cancelled', onError: () => {} })
  const delayed = await queue.send('tomorrow', { delayMs: 86_400_000 })
  expect([await queue.cancel(delayed.id), await queue.cancel('0-0')]).toEqual([
    'cancelled',
    'unknown',
  ])
  for (const data of ['short', 'long']) await queue.send(data)
  const { promise: running, resolve } = Promise.withResolvers<Job<string>>()
  await queue.work(async (job) => {
    if (job.data !== 'long') return
    resolve(job)
    await once(job.signal, 'abort')
  })
  expect(await queue.cancel((await running).id)).toBe('requested')
  await plain.waitForNoLag('cancelled-workers')
  expect((await running).signal.reason).toMatchObject({ code: 'QUEUE_JOB_CANCELLED' })
  expect(await queue.counts()).toEqual({ waiting: 0, delayed: 0, failed: 0 })
  expect(await queue.totals()).toEqual({ done: 1, failed: 0, cancelled: 2, expired: 0, dropped: 0 })
  await queue.close()
  await expect(queue.cancel(delayed.id)).rejects.toMatchObject({ code: 'CLIENT_CLOSED' })
})
