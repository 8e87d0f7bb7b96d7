import { silentLogger, sleep, TimeSlice, ZERO_UUID } from '@samsa/base'
import { startNode } from '@samsa/broker'
import { Admin, ClientConnection, Producer, valueOf } from '@samsa/client'
import { ApiMetrics } from '@samsa/network'
import {
  findCoordinatorApi,
  findCoordinatorRequest,
  getTelemetrySubscriptionsApi,
  getTelemetrySubscriptionsRequest,
  pushTelemetryApi,
  pushTelemetryRequest,
} from '@samsa/protocol'
import { Simulation } from '@samsa/testkit'
import { FailingDisk } from '@samsa/testkit/failing-disk'
import { expect, onTestFinished, test, vi } from 'vitest'
import { getPage } from '../../support/http-page.ts'
import {
  formatHost,
  simulatedConfig,
  simulatedTools,
  startSimulatedNode,
} from '../support/simulated-node.ts'

const HTTP = { host: 'node', port: 9404 }

test('a long log recovery can be monitored over HTTP until the node is ready', async () => {
  const simulation = new Simulation({ seed: 1 })
  const [host, client] = [simulation.host('node'), simulation.host('client')]
  const { clock, net, random } = client.doors
  const tools = simulatedTools()
  const get = (path: string) => getPage(net, HTTP, path)
  const seen = await simulation.complete(async () => {
    await formatHost(host.doors)
    const first = await startSimulatedNode(host)
    const bootstrap = [{ host: 'node', port: 9092 }]
    const producer = new Producer({ net, clock, random, tools, bootstrap, clientId: 'test' })
    for (const topic of ['one', 'two', 'three']) {
      await producer.send({ topic, key: null, value: Buffer.from('hello') })
    }
    await producer.close()
    await first.abandon()

    const slow = new FailingDisk(host.doors.disk)
    const held = slow.hold(['open'], /two-0.+\.log$/)
    const starting = startNode({
      config: simulatedConfig([`samsa.http.address=${HTTP.port}`]),
      doors: { ...host.doors, disk: slow.disk },
      logger: silentLogger,
      tools,
    })
    while (held.paths.size === 0) await new Promise<void>((next) => clock.setTimer(10, next))
    await new Promise<void>((next) => clock.setTimer(1000, next))
    const [live, waiting] = [await get('/livez'), await get('/readyz')]
    held.release()
    const node = await starting
    const ready = await get('/readyz')
    await node.stop()
    return { live, waiting, ready, gone: await get('/readyz') }
  })
  expect(seen.live).toEqual({ status: 200, text: '{"status":"alive"}\n' })
  expect(seen.waiting.status).toBe(503)
  expect(JSON.parse(seen.waiting.text)).toMatchObject({
    status: 'starting',
    reason: expect.stringMatching(/^loading logs: 2 of 3, \d+ bytes checked$/) as string,
    logs: { found: 3, loaded: 2 },
  })
  expect(seen.ready).toEqual({
    status: 200,
    text: '{"status":"ready","quorum":{"state":"leader","leader":1,"epoch":2},"offlinePartitions":0,"underReplicatedPartitions":0}\n',
  })
  expect(seen.gone.status).toBe(-1)
})

/** An OpenTelemetry `MetricsData` with the gauge `a`, whose value is 7. */
const GAUGE = Buffer.from('0a14121212100a01612a0b0a09310700000000000000', 'hex')

async function startWithSubscription(simulation: Simulation, overrides: readonly string[]) {
  const [host, { doors }] = [simulation.host('node'), simulation.host('client')]
  await formatHost(host.doors)
  const config = simulatedConfig([`samsa.http.address=${HTTP.port}`, ...overrides])
  const tools = simulatedTools()
  await startNode({ config, doors: host.doors, logger: silentLogger, tools })
  const address = { host: 'node', port: 9092 }
  const admin = new Admin({ ...doors, bootstrap: [address], clientId: 'admin' })
  const change = { type: 'client-metrics', name: 'all', set: { metrics: '*' } } as const
  valueOf((await admin.alterConfigs([change]))[0]!)
  return {
    net: doors.net,
    connection: await ClientConnection.open(address, {
      ...doors,
      clientId: 'app',
      requestMsMax: 1000,
      responseBytesMax: 1_048_576,
    }),
  }
}

test('the metrics that a subscribed client pushes are on /client-metrics, and only counted on /metrics', async () => {
  const simulation = new Simulation({ seed: 1 })
  const [own, ofNode] = await simulation.complete(async () => {
    const { connection, net } = await startWithSubscription(simulation, [])
    const first = getTelemetrySubscriptionsRequest({ clientInstanceId: ZERO_UUID })
    const { clientInstanceId, subscriptionId } = await connection.send(
      getTelemetrySubscriptionsApi,
      0,
      first,
    )
    const push = pushTelemetryRequest({ clientInstanceId, subscriptionId, metrics: GAUGE })
    await connection.send(pushTelemetryApi, 0, push)
    return [await getPage(net, HTTP, '/client-metrics'), await getPage(net, HTTP, '/metrics')]
  })
  expect(own!.text).toMatch(
    /^kafka_client_a\{client_id="app",client_index="0",user="ANONYMOUS",.*\} 7$/m,
  )
  expect(ofNode!.text).toContain('\nsamsa_client_metrics_clients 1\n')
  expect(ofNode!.text).not.toContain('kafka_client_a')
})

test('with samsa.client.metrics.bytes.max=0, a broker does not advertise client telemetry', async () => {
  const simulation = new Simulation({ seed: 1 })
  const { connection } = await simulation.complete(() =>
    startWithSubscription(simulation, ['samsa.client.metrics.bytes.max=0']),
  )
  for (const api of [getTelemetrySubscriptionsApi, pushTelemetryApi])
    expect(() => connection.versionOf(api)).toThrow(api.name)
})

test('the error codes of a response that is encoded in time slices are counted once each', async () => {
  const simulation = new Simulation({ seed: 1 })
  const { text } = await simulation.complete(async () => {
    const { connection, net } = await startWithSubscription(simulation, [])
    const coordinatorKeys = Array.from({ length: 600 }, (_, index) => String(index))
    const request = findCoordinatorRequest({ keyType: 9, coordinatorKeys })
    await connection.send(findCoordinatorApi, 4, request)
    return getPage(net, HTTP, '/metrics')
  })
  expect(text).toContain('errors_total{request="FindCoordinator",error="INVALID_REQUEST"} 600\n')
})

test('a scrape after a minute rotates the histograms of each API once, and can pause before each', async () => {
  const simulation = new Simulation({ seed: 1 })
  const isOver = vi.spyOn(TimeSlice.prototype, 'isOver').mockReturnValue(true)
  const rotate = vi.spyOn(ApiMetrics.prototype, 'turn')
  const pause = vi.spyOn(TimeSlice.prototype, 'onNext')
  onTestFinished(() => [isOver, rotate, pause].forEach((spy) => spy.mockRestore()))
  await simulation.complete(async () => {
    const { net } = await startWithSubscription(simulation, [])
    await sleep(simulation.host('scraper').doors.clock, 60_000)
    await Promise.all([getPage(net, HTTP, '/metrics'), getPage(net, HTTP, '/metrics')])
  })
  const { contexts, invocationCallOrder: rotations } = rotate.mock
  expect(contexts.length).toBeGreaterThan(1)
  expect(new Set(contexts).size).toBe(contexts.length)
  const pausesBefore = rotations.map((at) =>
    pause.mock.invocationCallOrder.findLast((it) => it < at),
  )
  expect(new Set(pausesBefore).size).toBe(rotations.length)
})
