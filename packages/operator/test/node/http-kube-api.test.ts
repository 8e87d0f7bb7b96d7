import { ManualClock, turn, until } from '@samsa/testkit/by-hand'
import { SeededRandom } from '@samsa/testkit/seeded-random'
import { expect, onTestFinished, test } from 'vitest'
import { configMapKind } from '../../src/kube/kinds.ts'
import { HttpKubeApi } from '../../src/node/http-kube-api.ts'
import { LINE_CHARACTERS_MAX, watchLines } from '../../src/node/watch-lines.ts'
import { topicKind } from '../../src/resources/kinds.ts'
import { type ReceivedRequest, httpsServer, type Reply } from './https-server.ts'

const name = { namespace: 'kafka', name: 'one' }
const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { ...name, uid: 'u' } }
const served = { ...object, metadata: { ...object.metadata, managedFields: [{}] } }
const notFound: Reply = [404, { message: 'not found', details: { name: 'one' } }]
const inTurn =
  (...replies: (Reply | undefined)[]) =>
  (): Reply | undefined =>
    replies.shift()

async function connected(reply: (heard: ReceivedRequest) => Reply | undefined) {
  const server = await httpsServer(reply)
  const clock = new ManualClock()
  const credentials = { current: async () => ({ token: 't' }) }
  const access = { server: server.url, trusted: server.trusted, credentials }
  const doors = { clock, random: new SeededRandom(1) }
  const api = new HttpKubeApi({ ...access, namespace: 'kafka', isInPod: false }, doors)
  onTestFinished(() => api.close())
  return { ...server, api, clock }
}

async function watching() {
  const all = await connected(() => undefined)
  const events: unknown[] = []
  const watch = all.api.watch(configMapKind, {}, '7', (event) => events.push(event))
  await until(() => all.received.length === 1, 'the watch')
  return { ...all, ...all.received[0]!, events, watch }
}

test('get strips managed fields, returns undefined for missing objects, and reuses its connection', async () => {
  const { api, received, connections } = await connected(inTurn([200, served], notFound))
  expect(await api.get(configMapKind, name)).toEqual(object)
  expect(await api.get(configMapKind, { ...name, name: 'a/b?c' })).toBeUndefined()
  expect(received[1]!.line).toBe('GET /api/v1/namespaces/kafka/configmaps/a%2Fb%3Fc')
  expect(connections()).toBe(1)
})

test('an empty name never addresses the whole collection', async () => {
  const { api, received } = await connected(() => [200, {}])
  await expect(api.delete(configMapKind, { ...name, name: '' })).rejects.toThrow(
    'is not a valid Kubernetes name',
  )
  expect(received).toEqual([])
})

test('a list follows its pages and gives each item its type', async () => {
  const page = (next: string): Reply => {
    const metadata = { resourceVersion: '9', continue: next }
    return [200, { apiVersion: 'v1', metadata, items: [{ metadata: served.metadata }] }]
  }
  const { api, received } = await connected(inTurn(page('more'), page('')))
  const listing = await api.list(configMapKind, { labels: 'a in (b)' })
  expect(listing).toEqual({ items: [object, object], resourceVersion: '9' })
  expect(received[1]!.query).toMatchObject({ continue: 'more', labelSelector: 'a in (b)' })
})

test("only a list that may be stale uses the API server's cache, and only for its first page", async () => {
  const page = (next: string): Reply => [200, { apiVersion: 'v1', metadata: { continue: next } }]
  const { api, received } = await connected(inTurn(page(''), page('more'), page('')))
  await api.list(configMapKind, {})
  await api.list(configMapKind, { mayBeStale: true })
  expect(received.map(({ query }) => query['resourceVersion'])).toEqual([undefined, '0', undefined])
})

test('the served API version is discovered once, and again when it is removed', async () => {
  let version: string | undefined = 'v1beta2'
  const { api, received } = await connected(({ line, body }) => {
    if (!line.includes(`/${version}`)) return [404, '404 page not found']
    if (version === 'v1' && line.includes('beta')) return [404, { details: {} }]
    return [200, body || { resources: [{ name: 'kafkatopics' }] }]
  })
  const apply = async () =>
    (await api.apply(topicKind, { ...object, kind: 'KafkaTopic' })).apiVersion
  expect([await apply(), await apply()]).toEqual(Array(2).fill('kafka.strimzi.io/v1beta2'))
  expect(received).toHaveLength(3)
  version = 'v1'
  expect(await apply()).toBe('kafka.strimzi.io/v1')
  version = undefined
  await expect(api.get(topicKind, name)).rejects.toThrow('Run samsa operator install')
})

test("an apply is forced with the operator's field manager, in JSON that is also valid YAML", async () => {
  const { api, received } = await connected(() => [200, served])
  await api.apply(configMapKind, { ...object, data: { a: 'é\u0085' } })
  expect(received[0]!.query).toEqual({ fieldManager: 'samsa-operator', force: 'true' })
  expect(received[0]!.headers['content-type']).toBe('application/apply-patch+yaml')
  expect(received[0]!.body).toContain('"é\\u0085"')
})

test('setStatus fails with 404 for a recreated object, and with 422 for a schema violation', async () => {
  const invalid: Reply = [422, { message: 'rejected' }]
  const replaced: Reply = [200, { metadata: { ...name, uid: 'other' } }]
  const { api, received } = await connected(inTurn(invalid, replaced, invalid, [200, served]))
  await expect(api.setStatus(configMapKind, object, {})).rejects.toMatchObject({ status: 404 })
  await expect(api.setStatus(configMapKind, object, {})).rejects.toMatchObject({ status: 422 })
  expect(received[0]!.body).toContain('{"op":"test","path":"/metadata/uid","value":"u"}')
})

test("delete keeps a newer object, and an error includes the server's message", async () => {
  const { api, received } = await connected(
    inTurn([409, {}], notFound, [403, { message: 'no role' }]),
  )
  await api.delete(configMapKind, object.metadata)
  await api.delete(configMapKind, name)
  await expect(api.delete(configMapKind, name)).rejects.toThrow(
    'cannot delete ConfigMap kafka/one (403): no role',
  )
  const options = { propagationPolicy: 'Background', preconditions: { uid: 'u' } }
  expect(JSON.parse(received[0]!.body)).toEqual(options)
})

test('a 503 without Retry-After is not retried, and one with it ten times', async () => {
  const plain = await connected(() => [503, {}])
  await expect(plain.api.get(configMapKind, name)).rejects.toMatchObject({ status: 503 })
  const { api, received, clock } = await connected(() => [503, {}, { 'retry-after': '0' }])
  const setTimer = clock.setTimer.bind(clock)
  clock.setTimer = (ms, callback) => (ms === 0 && queueMicrotask(callback), setTimer(ms, callback))
  await expect(api.create(configMapKind, object)).rejects.toMatchObject({ status: 503 })
  expect([plain.received.length, received.length]).toEqual([1, 11])
})

test.for([429, 500, 503])(
  'a request that gets %d is sent again after its Retry-After',
  async (status) => {
    const { api, received, clock } = await connected(
      inTurn([status, {}, { 'retry-after': '3' }], [200, served]),
    )
    const delays: number[] = []
    const setTimer = clock.setTimer.bind(clock)
    clock.setTimer = (ms, callback) => (delays.push(ms), setTimer(ms, callback))
    const got = api.get(configMapKind, name)
    await until(() => delays.includes(3000), 'the pause')
    expect(received).toHaveLength(1)
    await clock.advance(3000)
    expect(await got).toEqual(object)
  },
)

test('a keep-alive connection that the server closed is replaced', async () => {
  const { api, received } = await connected(inTurn([200, served], undefined, [200, served]))
  await api.get(configMapKind, name)
  const got = api.get(configMapKind, name)
  await until(() => received.length === 2, 'the second request')
  received[1]!.response.destroy()
  expect(await got).toEqual(object)
})

test('a request without a response times out, and none is sent after close', async () => {
  const { api, received, clock } = await connected(() => undefined)
  const got = api.get(configMapKind, name).catch((error: unknown) => error)
  await until(() => received.length === 1, 'the request')
  await clock.advance(30_000)
  expect(await got).toMatchObject({ status: 0, message: expect.stringContaining('no response') })
  api.close()
  await expect(api.get(configMapKind, name)).rejects.toThrow('closed')
})

test('a watch delivers events split inside a character, and rejects with the code of an error event', async () => {
  const { response, query, events, watch } = await watching()
  expect(query).toMatchObject({ watch: 'true', allowWatchBookmarks: 'true', resourceVersion: '7' })
  const lines = [
    { type: 'BOOKMARK', object: { metadata: { resourceVersion: '8' } } },
    { type: 'ADDED', object: { ...served, data: { a: '€' } } },
    { type: 'ERROR', object: { code: 410, message: 'too old' } },
  ]
  const bytes = Buffer.from(lines.map((line) => `${JSON.stringify(line)}\n`).join(''))
  const cut = bytes.indexOf('€') + 1
  response.write(bytes.subarray(0, cut))
  await until(() => events.length === 1, 'the bookmark')
  response.write(bytes.subarray(cut))
  await expect(watch.ended).rejects.toMatchObject({ status: 410 })
  expect(events).toEqual([
    { type: 'BOOKMARK', resourceVersion: '8' },
    { type: 'ADDED', object: { ...object, data: { a: '€' } } },
  ])
})

test('a watch may be silent until its server-side timeout, but no longer', async () => {
  const { response, query, events, watch, clock } = await watching()
  let failure: unknown
  watch.ended.catch((error: unknown) => (failure = error))
  response.write(`${JSON.stringify({ type: 'ADDED', object })}\n`)
  await until(() => events.length === 1, 'the event')
  await clock.advance(Number(query['timeoutSeconds']) * 1000)
  await turn()
  expect(failure).toBeUndefined()
  await clock.advance(15_000)
  await expect(watch.ended).rejects.toMatchObject({ status: 0 })
})

test('a watch that either side ends resolves, and leaves no timer', async () => {
  const [ours, theirs] = [await watching(), await watching()]
  ours.watch.close()
  theirs.response.end()
  await Promise.all([ours.watch.ended, theirs.watch.ended])
  expect(ours.clock.timerCount + theirs.clock.timerCount).toBe(0)
})

test('an event that exceeds the size limit fails the watch', () => {
  const take = watchLines('watch pods', () => {})
  expect(() => take('x'.repeat(LINE_CHARACTERS_MAX + 1))).toThrow('an event is longer')
})
