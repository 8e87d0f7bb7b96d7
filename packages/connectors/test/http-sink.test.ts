import { expect, test } from 'vitest'
import { type Properties, RetriableError } from '@samsa/connect/api'
import { createCa, issueCertificate } from '@samsa/security/issuing'
import { startHttpServer } from './sinks/http-server.ts'
import { findSink, place, runSink } from './sinks/sink-run.ts'

const confluentHttpSink = findSink('io.confluent.connect.http.HttpSinkConnector')
const aivenHttpSink = findSink('io.aiven.kafka.connect.http.HttpSinkConnector')
const confluent = (url: string, more: Properties = {}) =>
  runSink(confluentHttpSink, {
    'http.api.url': url,
    'retry.backoff.ms': '0',
    'max.retries': '1',
    ...more,
  })
const texts = (...values: string[]) => place(values.map((value) => ({ value })))

test('batches JSON by URL, encodes values in the URL, and deletes for a tombstone', async () => {
  const { url, requests } = await startHttpServer()
  const sink = await confluent(url + '/${topic}/${key}?a=1', {
    'request.body.format': 'json',
    'batch.max.size': '2',
    'behavior.on.null.values': 'delete',
    headers: 'X-Time: 12:30|Accept:*/*',
    'auth.type': 'BASIC',
    'connection.user': 'me',
    'connection.password': 'pw',
  })
  const keys = ['a', 'a', 'a', '../b?c#é', '..', '', null]
  await sink.write(
    place([...keys.map((key, n) => ({ key, value: { n: 2n ** 62n + BigInt(n) } })), { key: 'a' }]),
  )
  expect(requests.map(({ method, path, body }) => `${method} ${path} ${body}`)).toEqual([
    'POST /t/a?a=1 [{"n":4611686018427387904},{"n":4611686018427387905}]',
    'POST /t/a?a=1 [{"n":4611686018427387906}]',
    'POST /t/..%2Fb%3Fc%23%C3%A9?a=1 [{"n":4611686018427387907}]',
    'DELETE /t/a?a=1 ',
  ])
  expect(requests[0]!.headers).toMatchObject({
    'x-time': '12:30',
    authorization: 'Basic bWU6cHc=',
    'content-type': 'application/json',
  })
  expect(sink.rejected.map((text) => text[0])).toEqual(['4', '5', '6'])
  expect(new Set(requests.map(({ clientPort }) => clientPort)).size).toBe(1)
})

test.for([
  [{ 'http.api.url': 'http://${key}.invalid/' }, 'placeholders only in its path'],
  [{ headers: 'a:b\nc:d' }, 'invalid header'],
  [{ 'auth.type': 'BEARER' }, 'needs bearer.token'],
  [{ 'regex.patterns': 'a' }, 'does not support regex.patterns'],
  [{ 'retry.on.status.codes': '5xx' }, 'not a status'],
  [{ 'reporter.error.topic.name': 'e', 'behavior.on.error': 'log' }, 'kept nowhere'],
  [{ 'reporter.error.topic.name': 'e', 'errors.tolerance': 'all' }, 'kept nowhere'],
] as const)('the config %o is rejected', async ([more, message]) => {
  await expect(confluent((await startHttpServer()).url, more)).rejects.toThrow(message)
})

test.for<Properties>([{}, { 'errors.tolerance': 'all', 'errors.deadletterqueue.topic.name': 'd' }])(
  'reporter topics only get a warning with %o, which loses no record',
  async (more) => {
    const sink = await confluent((await startHttpServer()).url, {
      'reporter.result.topic.name': 'r',
      'reporter.error.topic.name': 'e',
      ...more,
    })
    expect(sink.logs).toEqual([
      expect.stringContaining('reporter.result.topic.name has no effect'),
      expect.stringContaining('reporter.error.topic.name has no effect'),
    ])
  },
)

test('a response that switches protocols ends the request', { timeout: 10_000 }, async () => {
  const headers = { connection: 'upgrade', upgrade: 'websocket' }
  const { url } = await startHttpServer(() => ({ status: 101, headers }))
  const sink = await confluent(url, { 'http.request.timeout.ms': '3000' })
  await expect(sink.write(texts('a'))).rejects.toThrow(RetriableError)
})

test('rejects only the record of a batch that the server refuses, and keeps the order', async () => {
  const { url, requests } = await startHttpServer(({ body }) =>
    body.includes('x') ? { status: 422, body: 'no x for s3cret' } : {},
  )
  const sink = await confluent(url, {
    'batch.max.size': '9',
    'auth.type': 'BEARER',
    'bearer.token': 's3cret',
  })
  await sink.write(texts('a', 'b', 'x', 'c'))
  expect(requests.map(({ body }) => body)).toEqual(['a,b,x,c', 'a,b,x,c', 'a,b', 'x,c', 'x', 'c'])
  expect(sink.rejected).toEqual([`2: POST to ${url} returned HTTP 422: no x for [hidden]`])
})

test('waits for Retry-After, survives a timeout, and does not repeat what was accepted', async () => {
  const replies = [{}, { status: 429, headers: { 'retry-after': '1' } }, null, {}]
  const { url, requests } = await startHttpServer((_, index) => replies[index] ?? null)
  const sink = await confluent(url, { 'http.request.timeout.ms': '1500', 'max.retries': '0' })
  const records = texts('a', 'b')
  await expect(sink.write(records)).rejects.toThrow(RetriableError)
  await expect(sink.write(records)).rejects.toThrow('no response within 1500 ms')
  await sink.write(records)
  expect(requests.map(({ body }) => body)).toEqual(['a', 'b', 'b', 'b'])
  expect(requests[2]!.atMs - requests[1]!.atMs).toBeGreaterThan(990)
})

test('a wrong login fails the task instead of skipping records', async () => {
  const { url } = await startHttpServer(() => ({ status: 401 }))
  const sink = await confluent(url, { 'behavior.on.error': 'ignore' })
  await expect(sink.write(texts('a'))).rejects.toThrow('HTTP 401. Check the credentials.')
})

test('a redirect to another origin drops the credentials and configured headers', async () => {
  const other = await startHttpServer()
  const { url, requests } = await startHttpServer((_, index) => ({
    status: 307,
    headers: { location: index === 0 ? '/moved' : other.url },
  }))
  const sink = await confluent(url, {
    'auth.type': 'BEARER',
    'bearer.token': 'abc',
    headers: 'X-Key:abc',
  })
  await sink.write(texts('a'))
  expect(requests[1]).toMatchObject({
    path: '/moved',
    headers: { authorization: 'Bearer abc', 'x-key': 'abc' },
  })
  expect(other.requests).toMatchObject([{ body: 'a' }])
  expect(JSON.stringify(other.requests)).not.toContain('abc')
})

test("Aiven's connector writes lines, reuses its OAuth2 token, and renews it after a 401", async () => {
  const issuer = await startHttpServer((_, index) => ({ body: `{"access_token":"t${index}"}` }))
  const { url, requests } = await startHttpServer((_, index) =>
    index === 1 ? { status: 401 } : {},
  )
  const sink = await runSink(aivenHttpSink, {
    'http.url': url,
    'http.authorization.type': 'oauth2',
    'oauth2.access.token.url': issuer.url,
    'oauth2.client.id': 'me',
    'oauth2.client.secret': 'a&b',
    'oauth2.client.authorization.mode': 'URL',
    'batching.enabled': 'true',
    'batch.max.size': '2',
  })
  await sink.write(place([{ value: 'a' }, { value: { b: 1 } }, { value: 'c' }]))
  expect(issuer.requests[0]!.body).toBe(
    'grant_type=client_credentials&client_id=me&client_secret=a%26b',
  )
  expect(requests.map(({ headers, body }) => `${headers.authorization} ${body}`)).toEqual([
    'Bearer t0 a\n{"b":1}\n',
    'Bearer t0 c\n',
    'Bearer t1 c\n',
  ])
})

test('verifies the server, presents a client certificate, and keeps the connection', async () => {
  const options = { subject: { CN: 'test' }, nowMs: Date.now() }
  const ca = createCa(options)
  const { key, chain } = issueCertificate(ca, {
    ...options,
    subject: { CN: 'leaf' },
    hosts: ['127.0.0.1'],
  })
  const { url, requests } = await startHttpServer(undefined, {
    key,
    cert: chain.join(''),
    ca: [...ca.chain],
    requestCert: true,
  })
  await expect((await confluent(url)).write(texts('a'))).rejects.toThrow(/certificate/)
  const sink = await confluent(url, {
    'https.ssl.truststore.type': 'PEM',
    'https.ssl.truststore.certificates': ca.chain.join(''),
    'https.ssl.keystore.type': 'PEM',
    'https.ssl.keystore.key': key,
    'https.ssl.keystore.certificate.chain': chain.join(''),
  })
  await sink.write(texts('b', 'c'))
  expect(requests.map(({ body }) => body)).toEqual(['b', 'c'])
  expect(requests[1]!.clientPort).toBe(requests[0]!.clientPort)
})
