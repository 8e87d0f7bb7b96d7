import { nodeId, silentLogger } from '@samsa/base'
import { Simulation } from '@samsa/testkit'
import { ManualClock, testUuid } from '@samsa/testkit/by-hand'
import { describe, expect, test } from 'vitest'
import { type DialResult, createDial } from '../../src/controller/tasks/dial.ts'
import {
  isProvenDead,
  BrokerFailureDetector,
} from '../../src/controller/tasks/broker-failure-detector.ts'
import { registerBroker } from '../../src/controller/operations/register-broker.ts'
import type { ClusterImage } from '../../src/image/image.ts'
import { brokerImage } from '../support/broker-image.ts'
import { registrationOf } from '../support/controller-bench.ts'
import { partition, registration, topic } from '../support/records.ts'
import { FakeConnection, TimedController } from '../support/timed-controller.ts'

/**
 * A test fixture: the failure detector of a controller on node 1, with simulated brokers. By default each broker
 * has one address.
 */
class Scene {
  readonly clock = new ManualClock()
  readonly missing: BrokerFailureDetector
  /** Probe results by host. Unlisted hosts accept connections. */
  readonly results = new Map<string, DialResult | Promise<DialResult>>()
  readonly dialled: string[] = []
  readonly dead: string[] = []
  #cluster: ClusterImage = { brokers: new Map(), controllers: new Map() }

  constructor() {
    this.missing = new BrokerFailureDetector({
      clock: this.clock,
      self: nodeId(1),
      logger: silentLogger,
      dial: async ({ host }) => {
        this.dialled.push(host)
        return this.results.get(host) ?? 'reached'
      },
    })
  }

  /** Registers a broker, unfenced by default. */
  async register(
    id: number,
    epoch: number,
    { hosts = [`host-${id}`], isFenced = false }: { hosts?: string[]; isFenced?: boolean } = {},
  ): Promise<void> {
    const endpoints = hosts.map((host) => ({ name: host, host, port: 9092, securityProtocol: 0 }))
    const broker = brokerImage(id, { epoch, incarnationId: testUuid(epoch), endpoints, isFenced })
    const brokers = new Map([...this.#cluster.brokers, [broker.id, broker]])
    this.#cluster = { ...this.#cluster, brokers }
    this.missing.follow(this.#cluster)
    await this.clock.advance(0)
  }

  lead(): void {
    this.missing.lead(({ brokerId, brokerEpoch }) => this.dead.push(`${brokerId} ${brokerEpoch}`))
  }

  connect(id: number, epoch: number): FakeConnection {
    const connection = new FakeConnection()
    this.missing.heartbeat(connection, { brokerId: nodeId(id), brokerEpoch: epoch })
    return connection
  }
}

/** Sets up a test in which broker 2 is unfenced, has accepted a probe, and sends heartbeats on one connection. */
async function present(): Promise<{ scene: Scene; connection: FakeConnection }> {
  const scene = new Scene()
  await scene.register(2, 20)
  const connection = scene.connect(2, 20)
  scene.lead()
  return { scene, connection }
}

test('a broker is proven dead only if it was reached before and all addresses refuse connections', () => {
  expect(isProvenDead(true, ['refused', 'refused'])).toBe(true)
  expect(isProvenDead(false, ['refused'])).toBe(false)
  expect(isProvenDead(true, ['refused', 'unknown'])).toBe(false)
  expect(isProvenDead(true, ['refused', 'reached'])).toBe(false)
  expect(isProvenDead(true, [])).toBe(false)
})

describe('a broker whose last heartbeat connection has closed', () => {
  test('is dead after 100 ms if its addresses refuse connections', async () => {
    const { scene, connection } = await present()
    scene.results.set('host-2', 'refused')
    connection.close()
    await scene.clock.advance(99)
    expect(scene.dead).toEqual([])
    await scene.clock.advance(1)
    expect(scene.dead).toEqual(['2 20'])
  })

  test('is left to the session timeout if its host is unreachable or its port is open', async () => {
    for (const result of ['unknown', 'reached'] as const) {
      const { scene, connection } = await present()
      scene.results.set('host-2', result)
      connection.close()
      await scene.clock.advance(3000)
      expect(scene.dead).toEqual([])
      // A broker's process may take a while to exit, so the detector must still notice if connections are refused
      // only later.
      scene.results.set('host-2', 'refused')
      await scene.clock.advance(500)
      expect(scene.dead).toEqual(['2 20'])
    }
  })

  test('is alive if it reconnects in time or before the probe completes', async () => {
    const { scene, connection } = await present()
    scene.results.set('host-2', 'refused')
    connection.close()
    await scene.clock.advance(50)
    const second = scene.connect(2, 20)
    await scene.clock.advance(1000)
    const result = Promise.withResolvers<DialResult>()
    scene.results.set('host-2', result.promise)
    second.close()
    await scene.clock.advance(200)
    expect(scene.dialled.length).toBe(2)
    scene.connect(2, 20)
    result.resolve('refused')
    await scene.clock.advance(1000)
    expect(scene.dead).toEqual([])
  })

  test('is not confused with a newer incarnation', async () => {
    const { scene, connection } = await present()
    const result = Promise.withResolvers<DialResult>()
    scene.results.set('host-2', result.promise)
    connection.close()
    await scene.clock.advance(100)
    await scene.register(2, 30)
    scene.connect(2, 30)
    result.resolve('refused')
    await scene.clock.advance(1000)
    expect(scene.dead).toEqual([])
  })
})

test('a broker whose port refuses connections is alive while its heartbeat connection is open', async () => {
  const { scene, connection } = await present()
  const another = scene.connect(2, 20)
  scene.results.set('host-2', 'refused')
  connection.close()
  await scene.clock.advance(10_000)
  expect(scene.dead).toEqual([])
  another.close()
  await scene.clock.advance(100)
  expect(scene.dead).toEqual(['2 20'])
})

test('a half-open connection does not hide a broker’s death', async () => {
  const { scene } = await present()
  const another = scene.connect(2, 20)
  scene.results.set('host-2', 'refused')
  another.close()
  await scene.clock.advance(100)
  expect(scene.dead).toEqual(['2 20'])
})

test('a connection that is reused by a new broker incarnation counts for that incarnation', async () => {
  const { scene, connection } = await present()
  await scene.register(2, 30)
  scene.missing.heartbeat(connection, { brokerId: nodeId(2), brokerEpoch: 30 })
  scene.results.set('host-2', 'refused')
  await scene.clock.advance(1000)
  expect(scene.dead).toEqual([])
  connection.close()
  await scene.clock.advance(100)
  expect(scene.dead).toEqual(['2 30'])
})

test('a broker that this controller never reached is never proven dead', async () => {
  const scene = new Scene()
  scene.results.set('host-2', 'refused')
  await scene.register(2, 20)
  scene.lead()
  await scene.clock.advance(60_000)
  expect(scene.dead).toEqual([])
})

test('a broker that starts listening after it registers is probed until it is reached', async () => {
  const scene = new Scene()
  scene.results.set('host-2', 'refused')
  await scene.register(2, 20, { isFenced: true })
  await scene.clock.advance(2000)
  scene.results.delete('host-2')
  await scene.register(2, 20)
  await scene.clock.advance(60_000)
  const { length } = scene.dialled
  await scene.clock.advance(60_000)
  expect([scene.dialled.length, scene.clock.timerCount]).toEqual([length, 0])
  scene.results.set('host-2', 'refused')
  scene.lead()
  await scene.clock.advance(0)
  expect(scene.dead).toEqual(['2 20'])
})

test('a new active controller immediately probes unconnected brokers, but never its own node', async () => {
  const scene = new Scene()
  for (const id of [1, 2, 3, 4]) await scene.register(id, id * 10)
  await scene.register(5, 50, { isFenced: true })
  scene.connect(4, 40)
  scene.dialled.length = 0
  for (const id of [1, 2, 4, 5]) scene.results.set(`host-${id}`, 'refused')
  scene.lead()
  await scene.clock.advance(0)
  // The failure detector probes host-2 twice, because it refused the first connection.
  expect([scene.dialled, scene.dead]).toEqual([['host-2', 'host-3', 'host-2'], ['2 20']])
})

test('a broker that refuses connections gets time to find a new active controller', async () => {
  for (const afterMs of [50, 150]) {
    const scene = new Scene()
    await scene.register(2, 20)
    const result = Promise.withResolvers<DialResult>()
    scene.results.set('host-2', result.promise)
    scene.lead()
    await scene.clock.advance(20)
    result.resolve('refused')
    await scene.clock.advance(0)
    await scene.clock.advance(afterMs - 20)
    scene.connect(2, 20)
    await scene.clock.advance(10_000)
    expect(scene.dead).toEqual(afterMs === 50 ? [] : ['2 20'])
  }
})

test('an inactive controller fences no broker, and a closed one has no timers', async () => {
  const { scene, connection } = await present()
  scene.results.set('host-2', 'refused')
  scene.missing.resign()
  connection.close()
  await scene.clock.advance(1000)
  expect(scene.dead).toEqual([])
  await scene.register(3, 30)
  scene.results.set('host-3', 'refused')
  scene.lead()
  scene.missing.close()
  expect(scene.clock.timerCount).toBe(0)
})

test('a dead broker’s partitions fail over immediately, and a new process may register', async () => {
  const scene = new TimedController(3)
  const id = testUuid(1)
  const replicas = { replicas: [2, 3], isr: [2, 3], leader: 2, directories: [] }
  scene.write([topic('a', id), partition(id, 0, replicas)])
  const brokerEpoch = scene.image.cluster.brokers.get(nodeId(2))!.epoch
  await scene.pass(1000)
  scene.dialResults.set('host-2', 'refused')
  scene.connections.get(2)!.close()
  await scene.pass(100)
  expect(scene.fenced).toEqual([2])
  expect(scene.image.topics.byId(id)!.partitions[0]).toMatchObject({ leader: 3, isr: [3] })
  scene.run(registerBroker(registrationOf(2, null, 2)))
  expect(scene.image.cluster.brokers.get(nodeId(2))!.epoch).toBeGreaterThan(brokerEpoch)
})

test('a non-voter probes no broker, because it cannot become the active controller', async () => {
  const scene = new TimedController(2)
  await scene.pass(0)
  expect(scene.dialled).toEqual(['host-2'])
  scene.elect(2)
  scene.raft.voters = () => [nodeId(2)]
  scene.raft.append(scene.raft.epoch, [registration(3, 30)])
  await scene.pass(0)
  expect(scene.image.cluster.brokers.size).toBe(3)
  expect(scene.dialled).toEqual(['host-2'])
})

test('a probe distinguishes open, refusing and unreachable hosts', async () => {
  const simulation = new Simulation({ seed: 1 })
  const { clock, net } = simulation.host('controller').doors
  const broker = simulation.host('listening')
  simulation.host('stopped').kill()
  simulation.host('down').kill('keepAll')
  const dial = createDial(net, clock)
  const results = await simulation.complete(async () => {
    const handlers = { onData: () => {}, onEnd: () => {}, onClose: () => {} }
    await broker.doors.net.listen({ host: '', port: 9092, backlog: 5 }, (socket) =>
      socket.start(handlers),
    )
    const hosts = ['listening', 'stopped', 'down', 'nobody']
    return Promise.all(hosts.map((host) => dial({ host, port: 9092 })))
  })
  expect(results).toEqual(['reached', 'refused', 'unknown', 'unknown'])
})

test('an address that was never reached neither hides nor delays failure detection', async () => {
  const scene = new Scene()
  scene.results.set('outside', 'unknown')
  await scene.register(2, 20, { hosts: ['inside', 'outside'] })
  const connection = scene.connect(2, 20)
  scene.lead()
  scene.results.set('inside', 'refused')
  scene.results.set('outside', Promise.withResolvers<DialResult>().promise)
  connection.close()
  await scene.clock.advance(100)
  expect(scene.dead).toEqual(['2 20'])
})

test('a broker that dies while its unfencing commits is probed', async () => {
  const scene = new Scene()
  scene.lead()
  await scene.register(2, 20, { isFenced: true })
  scene.results.set('host-2', 'refused')
  scene.connect(2, 20).close()
  await scene.register(2, 20)
  await scene.clock.advance(100)
  expect(scene.dead).toEqual(['2 20'])
})
