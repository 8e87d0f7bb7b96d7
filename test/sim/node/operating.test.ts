import { entryLogger } from '@samsa/base'
import {
  clusterNodeProperties,
  formatNode,
  loadStaticConfig,
  type RunningNode,
  startNode,
} from '@samsa/broker'
import { Admin, Producer } from '@samsa/client'
import { featureRecords, METADATA_VERSION_MAX, writeBootstrap } from '@samsa/metadata'
import { type SimHost, Simulation } from '@samsa/testkit'
import { expect, test } from 'vitest'
import { getPage } from '../../support/http-page.ts'
import { DATA, simulatedTools } from '../support/simulated-node.ts'

const IDS = [1, 2, 3]
const tools = simulatedTools()
const places = IDS.map((id) => ({
  id,
  host: `n${id}`,
  logDir: DATA,
  port: 9092,
  controllerPort: 9093,
}))

function voters(ids: readonly number[], port = 9093): string {
  return `controller.quorum.voters=${ids.map((id) => `${id}@n${id}:${port}`).join()}`
}

/** Three simulated hosts, with methods to format, start and query the Samsa node on each. */
class Site {
  readonly simulation = new Simulation({ seed: 1 })
  readonly hosts: readonly SimHost[] = places.map(({ host }) => this.simulation.host(host))
  readonly doors = this.simulation.host('operator').doors
  readonly nodes = new Map<number, RunningNode>()
  /** Logged warnings, each as `id: message`. */
  readonly warnings: string[] = []

  async format(id: number, overrides: readonly string[] = []) {
    const propertiesText = `${clusterNodeProperties(places[id - 1]!, places)}\nsamsa.http.address=9404`
    const loaded = loadStaticConfig({ propertiesText, overrides })
    if (!loaded.ok) throw loaded.failure[0]!
    const options = { config: loaded.value, doors: this.hosts[id - 1]!.doors, tools }
    await formatNode({ ...options, clusterId: 'site', ignoresFormatted: true })
    return options
  }

  async start(ids: readonly number[], ...overrides: readonly string[]): Promise<void> {
    const starting = ids.map(async (id) => {
      const logger = entryLogger('warn', ({ message }) => this.warnings.push(`${id}: ${message}`))
      this.nodes.set(id, await startNode({ ...(await this.format(id, overrides)), logger }))
    })
    await Promise.all(starting)
  }

  async stop(ids: readonly number[]): Promise<void> {
    await Promise.all(ids.map((id) => this.nodes.get(id)!.stop()))
  }

  pass(ms: number): Promise<void> {
    return new Promise((resolve) => this.doors.clock.setTimer(ms, resolve))
  }

  async readiness(id: number): Promise<unknown> {
    return JSON.parse(
      (await getPage(this.doors.net, { host: `n${id}`, port: 9404 }, '/readyz')).text,
    )
  }

  warningsWith(text: string): readonly string[] {
    return this.warnings.filter((line) => line.includes(text))
  }
}

async function operate(story: (site: Site) => Promise<void>): Promise<void> {
  const site = new Site()
  await site.simulation.complete(async () => {
    await story(site)
    await site.stop([...site.nodes.keys()])
  })
}

const WITHOUT_VOTERS = ['controller.quorum.voters=', 'controller.quorum.bootstrap.servers=n1:9093']

test('one of three voters that lists only itself fails to start, and joins with the correct list', () =>
  operate(async (site) => {
    await site.start(IDS)
    await site.stop([3])
    await expect(site.start([3], voters([3]))).rejects.toThrow('omits 1, 2')
    await site.start([3])
  }))

test('a sole static voter also starts without controller.quorum.voters', () =>
  operate(async (site) => {
    await site.start([1], voters([1]))
    await site.stop([1])
    await site.start([1], ...WITHOUT_VOTERS)
    expect(await site.readiness(1)).toMatchObject({ status: 'ready' })
  }))

test('two of three new nodes log which node they are waiting for', () =>
  operate(async (site) => {
    const starting = site.start([1, 3])
    await site.pass(21_000)
    expect(site.warningsWith('until it has had contact with node 2 at n2:9093')).toHaveLength(4)
    await Promise.all([starting, site.start([2])])
  }))

test('controllers that all change their port log no warning about the voters', () =>
  operate(async (site) => {
    await site.start(IDS)
    await site.stop(IDS)
    await Promise.all(
      IDS.map((id) =>
        site.start(
          [id],
          voters(IDS, 9094),
          `listeners=PLAINTEXT://n${id}:9092,CONTROLLER://n${id}:9094`,
        ),
      ),
    )
    await site.pass(11_000)
    expect(site.warningsWith('controller.quorum.voters')).toEqual([])
  }))

test('a node whose config lists an extra voter logs a warning', () =>
  operate(async (site) => {
    await site.start(IDS)
    await site.stop([3])
    await site.start([3], voters([1, 2, 3, 4]))
    await site.pass(11_000)
    expect(site.warningsWith('3: controller.quorum.voters lists 1, 2, 3, 4')).toHaveLength(1)
  }))

test('nodes that join a standalone controller log that they are not voters', () =>
  operate(async (site) => {
    await site.start([1], ...WITHOUT_VOTERS)
    await site.start([2, 3])
    await site.pass(11_000)
    expect(site.warningsWith('the metadata log defines the voters as 1,')).toHaveLength(2)
  }))

test('a node that does not support a finalized feature level reports it', () =>
  operate(async (site) => {
    const { doors } = await site.format(1, [voters([1])])
    const records = featureRecords(METADATA_VERSION_MAX, new Map([['future.version', 1]]))
    await writeBootstrap(doors.disk, DATA, records, tools, 0)
    await site.start([1], voters([1]), 'samsa.features.tolerate=true')
    const joining = site.start(
      [2],
      voters([1]),
      'process.roles=broker',
      'listeners=PLAINTEXT://n2:9092',
    )
    await expect(joining).rejects.toThrow('future.version finalized at level 1')
  }))

test.each([
  ['bootstrap.checkpoint', 0],
  ['its last snapshot', 1000],
])(
  'a node starts once an unsupported feature level is lowered, although %s still has it',
  (_, snapshotMs) =>
    operate(async (site) => {
      const records = featureRecords(METADATA_VERSION_MAX, new Map([['streams.version', 2]]))
      for (const id of IDS) {
        await writeBootstrap((await site.format(id)).doors.disk, DATA, records, tools, 0)
      }
      const tolerant = 'samsa.features.tolerate=true'
      await site.start(IDS, tolerant, `metadata.log.max.snapshot.interval.ms=${snapshotMs}`)
      await site.pass(3000)
      await site.stop([3])
      await expect(site.start([3])).rejects.toThrow('streams.version finalized at level 2')
      await site.start([3], tolerant)
      const admin = new Admin({
        ...site.doors,
        bootstrap: [{ host: 'n1', port: 9092 }],
        clientId: 'test',
      })
      await admin.updateFeatures([{ name: 'streams.version', level: 1, isDowngrade: true }])
      admin.close()
      await site.stop([3])
      await site.start([3])
      expect(await site.readiness(3)).toMatchObject({ status: 'ready' })
    }),
)

test.each([
  [1, 2],
  [2, 1],
])(
  'node %i reports an offline replica, and the lost majority when node %i is killed',
  (last, dying) =>
    operate(async (site) => {
      await site.start(IDS)
      const bootstrap = [{ host: 'n1', port: 9092 }]
      const producer = new Producer({ ...site.doors, tools, bootstrap, clientId: 'test' })
      await producer.send({ topic: 'orders', key: null, value: Buffer.from('one') })
      await producer.close()
      await site.stop([3])
      await site.pass(3000)
      const quorum = { leader: expect.any(Number) as number }
      expect(await site.readiness(last)).toMatchObject({
        quorum,
        offlinePartitions: 0,
        underReplicatedPartitions: 1,
      })
      await site.nodes.get(dying)!.abandon()
      site.nodes.delete(dying)
      await site.pass(15_000)
      expect(await site.readiness(last)).toMatchObject({
        status: 'ready',
        quorum: { leader: null },
      })
      expect(site.warningsWith('the metadata quorum has no leader: a majority')).toHaveLength(1)
    }),
)
