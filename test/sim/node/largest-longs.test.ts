import { plainLogger } from '@samsa/base'
import { describedKeys, type KeyDescription, loadStaticConfig, startNode } from '@samsa/broker'
import { Simulation } from '@samsa/testkit'
import { expect, test } from 'vitest'
import { LiveNode } from '../support/live-node.ts'
import {
  connectFrom,
  formatHost,
  simulatedConfig,
  simulatedTools,
} from '../support/simulated-node.ts'

/** The largest 64-bit integer, which users set in configs to mean "no limit". */
const LARGEST = String(2n ** 63n - 1n)

const isInternal = ({ name }: KeyDescription): boolean => name.startsWith('internal.')
const longs = describedKeys().filter((key) => key.type === 'long' && !isInternal(key))

/**
 * Returns overrides that set static configs to the largest long, for each config that accepts that value when set
 * alone.
 */
function staticOverrides(): string[] {
  const propertiesText = 'process.roles=broker,controller\nnode.id=1'
  return longs
    .filter(({ isStatic }) => isStatic)
    .map(({ name }) => `${name}=${LARGEST}`)
    .filter((override) => {
      const loaded = loadStaticConfig({ propertiesText, overrides: [override] })
      const key = override.slice(0, override.indexOf('='))
      return loaded.ok || loaded.failure.every((error) => error.key !== key)
    })
}

test('the largest long means no limit in every config, and a node works with all of them set to it', async () => {
  const simulation = new Simulation({ seed: 1 })
  const [host, client] = [simulation.host('node'), simulation.host('client')]
  const { clock } = host.doors
  const lines: string[] = []
  const writeLine = (line: string): void => void lines.push(line)
  const overrides = staticOverrides()
  expect(overrides.length).toBeGreaterThan(40)
  const tools = simulatedTools()
  const keys = await simulation.complete(async () => {
    await formatHost(host.doors)
    const logger = plainLogger({ clock, level: 'warn', writeLine })
    const start = () =>
      startNode({ config: simulatedConfig(overrides), doors: host.doors, logger, tools })
    const seen: (readonly string[])[] = []
    const ofTopics = longs.filter(({ scope }) => scope === 'topic')
    const configs = Object.fromEntries(ofTopics.map(({ name }) => [name, LARGEST]))
    let node = await start()
    let connection = await connectFrom(client, host)
    let live = new LiveNode(host, client, connection, tools)
    const plain = await live.createTopic({})
    const set = await live.createTopic({ ...configs, 'cleanup.policy': 'compact,delete' })
    const year = 365 * 86_400_000
    for (const topic of [plain, set]) {
      for (const [key, ageMs] of [
        ['old', 40 * year],
        ['new', 0],
        ['ahead', -40 * year],
      ] as const) {
        expect(await live.produce(topic, { key: Buffer.from(key), ageMs })).toBe(0)
      }
    }
    for (let restarts = 0; restarts < 2; restarts++) {
      await live.sleep(3_600_000)
      for (const topic of [plain, set]) seen.push(await live.keys(topic))
      connection.close()
      await node.stop()
      node = await start()
      connection = await connectFrom(client, host)
      live = new LiveNode(host, client, connection, tools)
    }
    connection.close()
    await node.stop()
    return seen
  }, 4 * 3_600_000)
  expect(keys).toEqual(Array.from({ length: 4 }, () => ['old', 'new', 'ahead']))
  expect(lines).toEqual([])
})
