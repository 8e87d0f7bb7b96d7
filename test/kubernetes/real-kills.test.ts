/**
 * Runs the same scenarios with two operators on real Kubernetes nodes. One operator runs undisturbed, and the other
 * is killed ten times.
 */
import { type OpenKubeApi, openKubeApi } from '@samsa/operator/node'
import {
  expectedRestarts,
  Player,
  type Stage,
  stories,
  withoutEntityOperator,
} from '@samsa/operator/test-support'
import { SeededRandom } from '@samsa/testkit/seeded-random'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { readBrokerConfigs } from './support/broker-configs.ts'
import { type CallKind, OperatorProcess } from './support/operator-process.ts'
import { print } from './support/print.ts'
import { useCluster } from './support/use-cluster.ts'
import { holdsQuietly, waitUntil } from './support/wait-until.ts'

interface OperatorUnderTest {
  readonly player: Player
  readonly operator: OperatorProcess
}

const SEED = Number(process.env['SAMSA_KILL_SEED'] ?? 1)
/**
 * For each test scenario, the kinds of Kubernetes API request (read or write) before which the operator is killed.
 * There are ten kills in total. Most come before writes, because writes are rare and a kill there leaves work half
 * done.
 */
const KILLS: readonly (readonly CallKind[])[] = [
  ['write', 'read'],
  ['read'],
  ['write'],
  ['write'],
  ['write'],
  ['write'],
  ['write', 'write', 'read'],
]
/**
 * Kills are scheduled only within this first fraction of a scenario's Kubernetes API calls, as counted for an
 * operator that is not killed. The count varies between runs, so a later kill might never happen.
 */
const CERTAIN_SHARE = 0.75
const cluster = useCluster({ nodes: 'real' })
const operators: OperatorUnderTest[] = []
let kube: OpenKubeApi | undefined

async function startOperator(name: string, { api }: OpenKubeApi): Promise<OperatorUnderTest> {
  const namespace = await cluster().newNamespace(name)
  const operator = await OperatorProcess.start(cluster(), namespace)
  const until: Stage['until'] = (what, holds) =>
    waitUntil(what, () => holdsQuietly(holds, () => performance.now() - operator.lastCallMs))
  return { operator, player: new Player({ api, namespace, until, valuesOf: readBrokerConfigs }) }
}

beforeAll(async () => {
  if (!cluster.isAvailable()) return
  await cluster().installCrds()
  kube = await openKubeApi({ kubeconfig: cluster().kubeconfig })
  operators.push(await startOperator('calm', kube))
  operators.push(await startOperator('killed', kube))
  for (const { player } of operators)
    await player.stage.until('the operator is running', async () => true)
})

afterAll(async () => {
  await Promise.all(operators.map(({ operator }) => operator.stop()))
  kube?.close()
})

test.for(
  stories.slice(0, KILLS.length).map((scenario, at) => [scenario.name, scenario, at] as const),
)(
  'after SIGKILL at seeded API calls, the operator reaches the same final state when %s',
  async ([name, scenario, at]) => {
    const [calm, { player, operator }] = operators as [OperatorUnderTest, OperatorUnderTest]
    operator.fatalCalls.clear()
    await Promise.all([calm.player.prepare(scenario), player.prepare(scenario)])
    const before = { ...calm.operator.calls }
    const expected = await calm.player.play(scenario)

    const random = new SeededRandom(SEED * stories.length + at)
    for (const kind of KILLS[at]!) {
      const calls = (calm.operator.calls[kind] - before[kind]) * CERTAIN_SHARE
      const number = operator.calls[kind] + Math.ceil(random.fraction() * calls)
      const isTaken = operator.fatalCalls.has(`${kind} ${number}`)
      operator.fatalCalls.add(`${kind} ${number + Number(isTaken)}`)
    }
    const end = await player.play(scenario)
    const deaths = operator.deaths.splice(0)
    print(`${name}: killed before ${deaths.join(', ')}`)
    expect(withoutEntityOperator(expected.restarts)).toEqual(expectedRestarts(scenario))
    expect(end).toEqual(expected)
    expect(deaths).toHaveLength(KILLS[at]!.length)
  },
)
