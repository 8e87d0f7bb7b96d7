/**
 * One operator and its cluster. The operator runs in this process, against a real API server with simulated nodes
 * and a simulated Kafka.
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

type Side = ReturnType<typeof simulatedPlayer>

const cluster = useCluster({ nodes: 'simulated' })
const sides: Side[] = []
let kube: OpenKubeApi | undefined

async function sideOf(name: string, { api }: OpenKubeApi): Promise<Side> {
  const { clock, random } = createNodeDoors()
  const context = { api, clock, random, logger: silentLogger, metrics: createMetrics() }
  const namespace = await cluster().newNamespace(name)
  const kafka = new SimulatedKafka(api, clock)
  const silenceMs = (): number => clock.monotonicMs() - side.operator.lastCallMs
  const until: Stage['until'] = async (what, holds) => {
    await waitUntil(what, async () => {
      await supplyVolumes(api, namespace)
      return holdsQuietly(holds, silenceMs)
    })
    expect(kafka.harms).toEqual([])
  }
  const side: Side = simulatedPlayer(context, kafka, { namespace, until })
  return side
}

beforeAll(async () => {
  if (!cluster.isThere()) return
  await cluster().define()
  kube = await openKubeApi({ kubeconfig: cluster().kubeconfig })
  sides.push(await sideOf('calm', kube), await sideOf('killed', kube))
})

afterAll(async () => {
  await Promise.all(sides.map(({ operator }) => operator.stop()))
  kube?.close()
})

test.for(stories.map((story) => [story.name, story] as const))(
  'an operator killed before every API call reaches the same final state when %s',
  async ([name, story]) => {
    const [calm, { player, operator }] = sides as [Side, Side]
    operator.killPolicy = neverDies
    await Promise.all([calm.player.prepare(story), player.prepare(story)])

    operator.deaths.length = 0
    operator.killPolicy = diesBeforeEveryCall('once')
    const [wanted, end] = await Promise.all([calm.player.play(story), player.play(story)])
    const writes = operator.deaths.filter(({ isWrite }) => isWrite).length
    print(`${name}: ${operator.deaths.length} kills, ${writes} of them before a write`)
    expect(withoutEntityOperator(wanted.restarts)).toEqual(expectedRestarts(story))
    expect(end).toEqual(wanted)
    expect(writes).toBeGreaterThan(0)
  },
)
