/**
 * Tests an operator that is killed before each of its API calls. It runs in this process, against a real Kubernetes
 * API server with simulated nodes and a simulated Kafka.
 */
import { createMetrics, silentLogger } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { type OpenKubeApi, openKubeApi } from '@samsa/operator/node'
import {
  diesBeforeEveryCall,
  expectedRestarts,
  neverDies,
  SimulatedKafka,
  simulatedPlayer,
  type Stage,
  stories,
  supplyVolumes,
  withoutEntityOperator,
} from '@samsa/operator/test-support'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { print } from './support/print.ts'
import { useCluster } from './support/use-cluster.ts'
import { holdsQuietly, waitUntil } from './support/wait-until.ts'

type OperatorUnderTest = ReturnType<typeof simulatedPlayer>

const cluster = useCluster({ nodes: 'simulated' })
const operators: OperatorUnderTest[] = []
const operatorClients: OpenKubeApi[] = []
let kube: OpenKubeApi | undefined

async function startOperator(name: string, { api }: OpenKubeApi): Promise<OperatorUnderTest> {
  const { clock, random } = createNodeDoors()
  const namespace = await cluster().newNamespace(name)
  const own = await openKubeApi({ kubeconfig: await cluster().installRoles(namespace) })
  operatorClients.push(own)
  const context = { api: own.api, clock, random, logger: silentLogger, metrics: createMetrics() }
  const kafka = new SimulatedKafka(api, clock)
  const silenceMs = (): number => clock.monotonicMs() - underTest.operator.lastCallMs
  const until: Stage['until'] = async (what, holds) => {
    await waitUntil(what, async () => {
      await supplyVolumes(api, namespace)
      return holdsQuietly(holds, silenceMs)
    })
    expect(kafka.harms).toEqual([])
  }
  const underTest: OperatorUnderTest = simulatedPlayer(context, kafka, { api, namespace, until })
  return underTest
}

beforeAll(async () => {
  if (!cluster.isAvailable()) return
  await cluster().installCrds()
  kube = await openKubeApi({ kubeconfig: cluster().kubeconfig })
  operators.push(await startOperator('calm', kube), await startOperator('killed', kube))
})

afterAll(async () => {
  await Promise.all(operators.map(({ operator }) => operator.stop()))
  for (const client of operatorClients) client.close()
  kube?.close()
})

test.for(stories.map((scenario) => [scenario.name, scenario] as const))(
  'an operator killed before every API call reaches the same final state when %s',
  async ([name, scenario]) => {
    const [calm, { player, operator }] = operators as [OperatorUnderTest, OperatorUnderTest]
    operator.killPolicy = neverDies
    await Promise.all([calm.player.prepare(scenario), player.prepare(scenario)])

    operator.deaths.length = 0
    operator.killPolicy = diesBeforeEveryCall('once')
    const [expected, end] = await Promise.all([calm.player.play(scenario), player.play(scenario)])
    const writes = operator.deaths.filter(({ isWrite }) => isWrite).length
    print(`${name}: ${operator.deaths.length} kills, ${writes} of them before a write`)
    expect(withoutEntityOperator(expected.restarts)).toEqual(expectedRestarts(scenario))
    expect(end).toEqual(expected)
    expect(writes).toBeGreaterThan(0)
  },
)
