import { type Logger, type LogLevel, silentLogger } from '@samsa/base'
import { formatNode, loadStaticConfig, type RunningNode, startNode } from '@samsa/broker'
import { type SimHost, Simulation } from '@samsa/testkit'
import { expect, test } from 'vitest'
import { DATA, simulatedTools } from '../support/simulated-node.ts'

const CLUSTER_ID = 'Xn4T2NfGSnq7zQqTzP3uWg'
/**
 * Time limit for a node's shutdown: longer than an election, but shorter than the timeouts that a stuck shutdown
 * would wait for.
 */
const STOP_MS_MAX = 3000

/** Starts a node with a single role on its own host. */
async function start(host: SimHost, logger: Logger, properties: string): Promise<RunningNode> {
  const loaded = loadStaticConfig({
    propertiesText: [
      properties,
      'controller.listener.names=CONTROLLER',
      'controller.quorum.voters=1@controller:9093',
      `log.dirs=${DATA}`,
    ].join('\n'),
  })
  if (!loaded.ok) throw loaded.failure[0]!
  const options = { config: loaded.value, doors: host.doors, tools: simulatedTools() }
  await formatNode({ ...options, clusterId: CLUSTER_ID })
  return startNode({ ...options, logger })
}

test('a broker whose controllers have already stopped shuts down promptly and without warnings', async () => {
  const simulation = new Simulation({ seed: 1 })
  const warnings: string[] = []
  const logger: Logger = {
    ...silentLogger,
    log: (level: LogLevel, message) => {
      if (level !== 'info' && level !== 'debug') warnings.push(message)
    },
    child: () => logger,
    atLevel: () => logger,
  }
  await simulation.complete(async () => {
    const [controller, broker] = await Promise.all([
      start(
        simulation.host('controller'),
        silentLogger,
        'process.roles=controller\nnode.id=1\nlisteners=CONTROLLER://controller:9093',
      ),
      start(
        simulation.host('broker'),
        logger,
        'process.roles=broker\nnode.id=2\nlisteners=PLAINTEXT://broker:9092',
      ),
    ])
    await controller.stop()
    const fromMs = simulation.nowMs
    await broker.stop()
    expect(simulation.nowMs - fromMs).toBeLessThan(STOP_MS_MAX)
  })
  expect(warnings).toEqual([])
})
