/**
 * Walks the whole table of operations, with inputs made from each operation's shape, so that a new operation is tested
 * without a line here. If one has a new field that names a resource, add that field to `fieldValues`.
 */
import { Admin, valueOf, type Acl, Producer } from '@samsa/client'
import { operations } from '@samsa/console'
import { frame } from '@samsa/serde'
import { startKafka } from 'samsa/testing'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { listInputs } from './support/sample-inputs.ts'
import { clientOptionsOf, registerRecord, sendJson } from './support/service-data.ts'
import { startConsole } from './support/start-console.ts'

const users = {
  admin: 'password',
  guest: 'password',
  reader: 'password',
  'secret-user': 'password',
}
/** The names of resources are secret too, but an error may repeat one that the caller has sent. */
const SECRET = /secret[-_](topic|group|connector|user|transaction|record|field|config|client)/g
const fieldValues = {
  topic: ['secret-topic', 'new-topic'],
  toTopic: ['secret-topic'],
  name: ['secret-topic', 'secret-group', '1'],
  groupId: ['secret-group'],
  subject: ['secret-topic-value'],
  connector: ['secret-connector'],
  schema: ['"string"'],
  schemaId: [1],
  search: ['secret'],
  key: ['retention.ms'],
  value: ['86400000'],
  partitions: [3],
  offset: ['0', '1'],
  limit: [10],
  changes: [{ 'tasks.max': '2' }],
}

const resources = new AsyncDisposableStack()
let kafka: Awaited<ReturnType<typeof startKafka>>
let admin: Admin
let urls: Record<'writable' | 'readOnly', string>

beforeAll(async () => {
  kafka = resources.use(
    await startKafka({
      storage: 'memory',
      users,
      acls: true,
      with: ['registry', 'connect'],
      topics: { 'secret-topic': 1, own: 1 },
      timeoutMs: 90_000,
    }),
  )
  const options = clientOptionsOf(kafka.brokers, 'admin', users.admin)
  admin = resources.adopt(new Admin(options), (each) => each.close())
  const id = await registerRecord(kafka.urlOf('registry'), 'secret-topic-value', 'Pay', [
    { name: 'secret_field', type: 'int' },
  ])
  const encoded = frame(id, Uint8Array.of(2))
  await kafka.produce('secret-topic', ['secret-record', { value: encoded }])
  await kafka.produce('own', [{ value: encoded }])
  await admin.alterGroupOffsets('secret-group', [
    { topic: 'secret-topic', partition: 0, offset: 1 },
  ])
  await admin.alterClientQuotas([
    { entity: { 'client-id': 'secret-client' }, set: { producer_byte_rate: 1e6 } },
  ])
  await resources
    .adopt(new Producer({ ...options, transactionalId: 'secret-transaction' }), (each) =>
      each.close(),
    )
    .initTransactions()
  const config = {
    'connector.class': 'FileStreamSink',
    topics: 'secret-topic',
    note: 'secret-config',
  }
  await sendJson('POST', `${kafka.urlOf('connect')}/connectors`, {
    name: 'secret-connector',
    config,
    initial_state: 'STOPPED',
  })
  const status = `${kafka.urlOf('connect')}/connectors/secret-connector/status`
  await vi.waitFor(() => sendJson('GET', status), { timeout: 30_000 })
  const configs = {
    'samsa.console.login.mechanisms': 'SCRAM-SHA-512',
    'schema.registry.url': kafka.urlOf('registry'),
    'connect.url': kafka.urlOf('connect'),
  }
  urls = {
    writable: resources.use(await startConsole(kafka.brokers, configs)).url,
    readOnly: resources.use(
      await startConsole(kafka.brokers, { ...configs, 'samsa.console.read.only': 'true' }),
    ).url,
  }
}, 180_000)
afterAll(() => resources.disposeAsync())

type Call = (
  name: string,
  input: unknown,
) => Promise<{ readonly status: number; readonly text: string }>

/** Without a name, the calls have no session. */
async function logIn(url: string, name?: keyof typeof users): Promise<Call> {
  const post = (operation: string, input: unknown, cookie = '') =>
    fetch(`${url}/api/${operation}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', cookie },
      body: JSON.stringify(input),
    })
  const login = name && (await post('session.logIn', { name, password: users[name] }))
  const cookie = login?.headers.get('set-cookie')!.split(';')[0]
  return async (operation, input) => {
    const response = await post(operation, input, cookie)
    let text = ''
    for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
      text += chunk
      // A live stream has no end.
      if ((input as { order?: string }).order === 'live' && text.includes('data:')) break
    }
    return { status: response.status, text }
  }
}

async function walk(call: Call) {
  const results = []
  for (const [name, { input: shape, kind }] of Object.entries(operations)) {
    for (const input of listInputs(shape.schema, fieldValues)) {
      const { status, text } = await call(name, input)
      const sent = JSON.stringify(input)
      const secrets = (text.match(SECRET) ?? []).filter((secret) => !sent.includes(secret))
      results.push({ name, kind, sent, status, secrets, text: text.slice(0, 300) })
    }
  }
  return results
}

/** Reads everything that an operation could change, without the console. */
async function readState() {
  const topics = (await admin.listTopics()).toSorted((one, other) =>
    one.name.localeCompare(other.name),
  )
  const partitions = topics
    .filter(({ name }) => !/^(__|connect-status)/.test(name))
    .flatMap(({ name, partitions: own }) =>
      own.map(({ partition }) => ({ topic: name, partition })),
    )
  return {
    topics: topics.map(({ name, partitions: own }) => [name, own.length]),
    // The registry's and Connect's topics show every change of a schema or a connector, and a restart.
    starts: await admin.listOffsets(partitions.map((each) => ({ ...each, at: 'earliest' }))),
    ends: await admin.listOffsets(partitions.map((each) => ({ ...each, at: 'latest' }))),
    groups: (await admin.listGroups()).map(({ groupId }) => groupId).sort(),
    offsets: await admin.listGroupOffsets(['secret-group']),
    transactions: await admin.listTransactions(),
    configs: await admin.describeConfigs([
      { type: 'topic', name: 'secret-topic' },
      { type: 'group', name: 'secret-group' },
      { type: 'broker', name: '1' },
    ]),
    acls: await admin.describeAcls(),
    quotas: await admin.describeClientQuotas(),
    users: await admin.describeScramCredentials(),
  }
}

test('without a session, every operation is rejected', async () => {
  expect((await walk(await logIn(urls.writable))).filter(({ status }) => status !== 401)).toEqual(
    [],
  )
})

test('in read-only mode a super user sees everything, and no operation changes anything', async () => {
  const before = await readState()
  const results = await walk(await logIn(urls.readOnly, 'admin'))
  // This kind of problem comes after the validation, so it also shows that the inputs are valid.
  expect(
    results.filter(({ kind, text }) => kind === 'write' && !text.includes('"readOnly"')),
  ).toEqual([])
  expect(
    results.filter(({ status, text }) => status === 500 || text.includes('"kind":"internal"')),
  ).toEqual([])
  expect(new Set(results.flatMap(({ secrets }) => secrets)).size).toBe(
    SECRET.source.split('|').length,
  )
  const working = new Set(results.filter(({ status }) => status === 200).map(({ name }) => name))
  // The fixture has no share group.
  const idle = results.filter(
    ({ kind, name }) => kind !== 'write' && !working.has(name) && !name.startsWith('deadLetters.'),
  )
  expect(idle).toEqual([])
  expect(await readState()).toEqual(before)
}, 180_000)

test('a user without an ACL sees and changes nothing, even directly after a super user has filled the caches', async () => {
  const before = await readState()
  const [asAdmin, asGuest] = [
    await logIn(urls.writable, 'admin'),
    await logIn(urls.writable, 'guest'),
  ]
  const results = await walk(async (name, input) => {
    if (operations[name as keyof typeof operations].kind === 'read') await asAdmin(name, input)
    return asGuest(name, input)
  })
  expect(results.filter(({ secrets }) => secrets.length > 0)).toEqual([])
  expect(results.filter(({ status }) => status >= 500)).toEqual([])
  expect(results.filter(({ kind, status }) => kind === 'write' && status === 200)).toEqual([])
  // A resource that the user may not describe can also be reported as missing.
  const denied = new Set(
    results
      .filter(({ status, text }) => status === 403 || text.includes('guest may not'))
      .map(({ name }) => name),
  )
  expect(results.filter(({ kind, name }) => kind === 'write' && !denied.has(name))).toEqual([])
  expect(await readState()).toEqual(before)
}, 180_000)

test("each ACL opens only its part of the registry and Connect, and a record cannot borrow another topic's schema", async () => {
  const call = await logIn(urls.writable, 'reader')
  const allow = async (
    resourceType: Acl['resourceType'],
    resourceName: string,
    operation: Acl['operation'],
  ) =>
    (
      await admin.createAcls([
        {
          resourceType,
          resourceName,
          operation,
          principal: 'User:reader',
          host: '*',
          permission: 'allow',
          patternType: 'literal',
        },
      ])
    ).map(valueOf)
  const poll = (name: string, input: object) =>
    expect.poll(() => call(name, input), { timeout: 15_000, interval: 250 })
  const record = { topic: 'own', partition: 0, offset: '0', form: 'whole' }
  await allow('topic', 'own', 'read')
  await poll('records.get', record).toMatchObject({ status: 200 })
  expect((await call('records.get', record)).text).not.toContain('secret_field')
  await allow('topic', 'secret-topic', 'describe')
  await poll('records.get', record).toMatchObject({ text: expect.stringContaining('secret_field') })
  expect((await call('schemas.list', {})).text).toContain('secret-topic-value')

  const connector = { connector: 'secret-connector' }
  await allow('cluster', 'kafka-cluster', 'describe')
  await allow('cluster', 'kafka-cluster', 'describeConfigs')
  await poll('connectors.get', connector).toMatchObject({
    text: expect.stringContaining('"canChange":false'),
  })
  expect((await call('connectors.pause', connector)).status).toBe(403)
  await allow('cluster', 'kafka-cluster', 'alter')
  await poll('connectors.pause', connector).toMatchObject({ status: 200 })
}, 90_000)
