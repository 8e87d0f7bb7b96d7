/** Tests the connector operations with a fake of Apache's worker, which hides no secrets. */
import { NodeClock } from '@samsa/base/node'
import { expect, test } from 'vitest'
import {
  alterConnectorConfig,
  changeState,
  previewConnectorConfig,
} from '../src/api/connectors/change-connectors.ts'
import {
  createConnector,
  parseConnector,
  validateConnector,
} from '../src/api/connectors/create-connector.ts'
import { getConnector, listConnectors } from '../src/api/connectors/read-connectors.ts'
import type { OperationContext } from '../src/api/frame/operation.ts'
import type { ConsolePlatform } from '../src/platform.ts'

const stored = {
  'connector.class': 'io.example.JdbcSink',
  'connection.password': 'hunter2',
  'connection.url': 'postgres://app:swordfish@db/shop',
  pin: 'opensesame',
  'api.token': '${file:/etc/secrets:token}',
  'batch.size': '9223372036854775807',
}
const trace = `org.apache.kafka.connect.errors.ConnectException: Exiting WorkerSinkTask due to unrecoverable exception.
\tat org.apache.kafka.connect.runtime.WorkerSinkTask.deliverMessages(WorkerSinkTask.java:635)
Caused by: java.sql.SQLException: login with hunter2 and opensesame failed
\tat io.example.JdbcSink.put(JdbcSink.java:90)
\t... 11 more`
const running = { state: 'RUNNING', worker_id: 'w:8083' }
const status = {
  name: 'z',
  type: 'sink',
  connector: running,
  tasks: [
    { ...running, id: 0 },
    { ...running, id: 1, state: 'FAILED', trace },
  ],
}

function fakeWorker(overrides: Record<string, readonly [number, unknown] | Error> = {}) {
  const changes: [string, unknown][] = []
  const responses: typeof overrides = {
    'GET http://a/connectors?expand=status&expand=info': [
      200,
      {
        a: { status: { ...status, name: 'a', tasks: [] } },
        z: { status, info: { config: stored } },
      },
    ],
    'GET http://a/connectors/z/config': [200, stored],
    'GET http://a/connectors/z/status': [200, status],
    'GET http://a/connectors/z/topics': [403, { message: 'Topic tracking is disabled.' }],
    'GET http://a/connector-plugins/io.example.JdbcSink/config': [
      200,
      [{ name: 'pin', type: 'PASSWORD' }],
    ],
    ...overrides,
  }
  const sendHttp: ConsolePlatform['sendHttp'] = async ({ method, url, body }) => {
    if (method !== 'GET') changes.push([`${method} ${url}`, body && JSON.parse(body)])
    const response = responses[`${method} ${url}`] ?? [200, {}]
    if (response instanceof Error) throw response
    return { status: response[0], text: JSON.stringify(response[1]) }
  }
  const context = {
    platform: { sendHttp },
    config: { urls: { connect: ['http://a', 'http://b'] }, services: { connect: {} } },
    kafka: { cached: (_key: string, _ms: number, load: () => unknown) => load() },
    service: { doors: { clock: new NodeClock() } },
  } as unknown as OperationContext
  return { context, changes }
}

test('failed connectors and tasks come first with the root cause, and no secret is returned', async () => {
  const { context } = fakeWorker()
  const list = await listConnectors.run({}, context)
  const cause = 'SQLException: login with [hidden] and [hidden] failed'
  expect(list.rows).toMatchObject([{ name: 'z', health: 'failed', cause }, { name: 'a' }])
  const connector = await getConnector.run({ connector: 'z' }, context)
  expect(connector.instances.map(({ task }) => task)).toEqual([1, null, 0])
  expect(connector.config).toContainEqual({ key: 'api.token', value: stored['api.token'] })
  expect(connector.config).toContainEqual({ key: 'batch.size', value: stored['batch.size'] })
  expect(JSON.stringify([list, connector])).not.toMatch(/hunter2|swordfish|opensesame/)
})

test('an edit sends only its changes, or the stored secrets too if the worker has no PATCH', async () => {
  const input = { connector: 'z', changes: { topics: 'orders', 'batch.size': null } }
  const recent = fakeWorker()
  await alterConnectorConfig.run(input, recent.context)
  expect(recent.changes).toEqual([['PATCH http://a/connectors/z/config', input.changes]])
  const old = fakeWorker({ 'PATCH http://a/connectors/z/config': [405, {}] })
  await alterConnectorConfig.run(input, old.context)
  expect(old.changes[1]).toEqual([
    'PUT http://a/connectors/z/config',
    { ...stored, topics: 'orders', 'batch.size': undefined },
  ])
})

test('an edit that replaces a plug-in must also remove the secrets that only it declares', async () => {
  const { context, changes } = fakeWorker({
    'GET http://a/connector-plugins/Other/config': [200, []],
  })
  const alter = (others: object) =>
    alterConnectorConfig.run(
      { connector: 'z', changes: { 'connector.class': 'Other', ...others } },
      context,
    )
  await expect(alter({})).rejects.toThrow('pin is a secret of a plug-in')
  expect(changes).toEqual([])
  await alter({ pin: null })
  expect(changes).toHaveLength(1)
})

test('a mask is never stored, and a validation error shows no secret', async () => {
  const { context, changes } = fakeWorker({
    'PATCH http://a/connectors/z/config': [
      400,
      { message: `Cannot connect to ${stored['connection.url']}` },
    ],
  })
  const alter = (pin: string) =>
    alterConnectorConfig.run({ connector: 'z', changes: { pin } }, context)
  await expect(alter('********')).rejects.toThrow('mask of a secret')
  expect(changes).toEqual([])
  await expect(alter('1')).rejects.toThrow('postgres://app:[hidden]@db/shop')
})

test('a change goes to the next worker only if the first cannot have received it', async () => {
  const pauseAfter = async (code: string) => {
    const { context, changes } = fakeWorker({
      'PUT http://a/connectors/z/pause': Object.assign(new Error(code), { code }),
    })
    const outcome = await changeState('pause').run({ connector: 'z' }, context).catch(String)
    return [changes.length, outcome]
  }
  expect(await pauseAfter('ECONNREFUSED')).toEqual([2, {}])
  expect(await pauseAfter('ECONNRESET')).toEqual([
    1,
    expect.stringContaining('may have taken effect'),
  ])
})

test('a name that a URL would resolve to another route is rejected', async () => {
  const { context, changes } = fakeWorker()
  await expect(changeState('pause').run({ connector: '..' }, context)).rejects.toThrow(
    'cannot address',
  )
  await changeState('pause').run({ connector: 'a/../b?' }, context)
  expect(changes[0]![0]).toBe('PUT http://a/connectors/a%2F..%2Fb%3F/pause')
})

test.for([404, 500])(
  'if a plug-in responds with %i, its values are hidden and the list still appears',
  async (code) => {
    const config = { ...stored, 'tasks.max': '2', 'auto.create': 'true' }
    const { context } = fakeWorker({
      'GET http://a/connectors/z/config': [200, config],
      'GET http://a/connector-plugins/io.example.JdbcSink/config': [
        code,
        { message: 'No such class' },
      ],
    })
    const list = await listConnectors.run({}, context)
    const connector = await getConnector.run({ connector: 'z' }, context)
    expect(list.rows).toHaveLength(2)
    expect(JSON.stringify([list, connector])).not.toMatch(/hunter2|swordfish|opensesame/)
    expect(connector.config.filter(({ value }) => value !== null).map(({ key }) => key)).toEqual([
      'api.token',
      'auto.create',
      'connector.class',
      'tasks.max',
    ])
    expect(connector.maskingNote).toContain('io.example.JdbcSink')
  },
)

test("a transform that the worker does not describe hides only the transform's own values", async () => {
  const config = {
    ...stored,
    'transforms.t.type': 'io.example.Encrypt',
    'transforms.t.salt': 'pepper',
  }
  const { context } = fakeWorker({ 'GET http://a/connectors/z/config': [200, config] })
  const connector = await getConnector.run({ connector: 'z' }, context)
  expect(connector.config).toContainEqual({ key: 'transforms.t.salt', value: null })
  expect(connector.config).toContainEqual({ key: 'batch.size', value: stored['batch.size'] })
})

test("a transform's own key that ends in .type is shown", async () => {
  const config = {
    ...stored,
    transforms: 'ts, ts.next',
    'transforms.ts.type': 'Convert',
    'transforms.ts.target.type': 'string',
    'transforms.ts.next.type': 'Encrypt',
    'transforms.ts.next.salt': 'pepper',
  }
  const { context } = fakeWorker({
    'GET http://a/connectors/z/config': [200, config],
    'GET http://a/connector-plugins/Convert/config': [200, []],
  })
  const connector = await getConnector.run({ connector: 'z' }, context)
  expect(connector.config).toContainEqual({ key: 'transforms.ts.target.type', value: 'string' })
  expect(connector.config).toContainEqual({ key: 'transforms.ts.next.salt', value: null })
})

test('a pasted config keeps every digit, and its errors quote nothing', async () => {
  const parse = (configText: string) => parseConnector.run({ configText }, fakeWorker().context)
  const config = { name: 'z', max: '9223372036854775807' }
  expect(await parse('{"name":"z","config":{"max":9223372036854775807}}')).toEqual({ config })
  expect(await parse('# sink\nname=z\nmax = 9223372036854775807')).toEqual({ config })
  await expect(parse('{"pin": hunter2}')).rejects.toThrow(/^Invalid JSON[ a-z\d]*\.$/)
  await expect(parse('{"topics":["a"]}')).rejects.toThrow('topics must be a string')
  await expect(parse('{"config":{},"initial_state":"STOPPED"}')).rejects.toThrow('initial_state')
})

test("a new config's secrets are not returned, and a pasted mask is not stored", async () => {
  const value = { name: 'pin', value: 'opensesame', errors: ['opensesame is wrong'] }
  const { context } = fakeWorker({
    'PUT http://a/connector-plugins/io.example.JdbcSink/config/validate': [
      200,
      { configs: [{ definition: null, value }] },
    ],
  })
  const { fields } = await validateConnector.run({ config: stored }, context)
  expect(fields).toMatchObject([{ key: 'pin', errors: ['[hidden] is wrong'] }])
  for (const pin of ['********', '[hidden]'])
    await expect(
      createConnector.run({ config: { ...stored, name: 'z', pin } }, context),
    ).rejects.toThrow('mask')
  const changes = { pin: '1234', topics: 'a', url: 'https://me:secret@host' }
  expect(await previewConnectorConfig.run({ connector: 'z', changes }, context)).toEqual({
    secretKeys: ['pin', 'url'],
  })
})
