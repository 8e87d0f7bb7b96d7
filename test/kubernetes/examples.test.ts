/**
 * Tests third-party example manifests against a real Kubernetes API server with simulated Kubernetes nodes. The
 * operator runs in this process.
 */
import { createMetrics, silentLogger } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { manifestsText } from '@samsa/operator/install'
import { openKubeApi } from '@samsa/operator/node'
import {
  expectedOutcomes,
  MortalOperator,
  reportedOutcomes,
  SimulatedKafka,
  strimziExamples,
  supplyVolumes,
  usersExamples,
} from '@samsa/operator/test-support'
import { beforeAll, test } from 'vitest'
import { useCluster } from './support/use-cluster.ts'

/** Use six Kubernetes nodes, because each holds at most 110 pods and the pods of all examples remain until the end. */
const cluster = useCluster({ nodes: 'simulated', count: 6 })
const reference = process.env['SAMSA_REFERENCE']
const examples = [
  ...usersExamples(),
  ...(reference === undefined ? [] : strimziExamples(reference)),
]
const POLL = { interval: 1000, timeout: 240_000 }

beforeAll(async () => {
  if (cluster.isAvailable()) await cluster().installCrds()
})

function expectedOf(example: string): Map<string, string> {
  const own = [...expectedOutcomes()].filter(([key]) => key.startsWith(`${example} `))
  return new Map(own.map(([key, outcome]) => [key.slice(example.length + 1), outcome]))
}

test('every Strimzi example in the table of expected outcomes is tested', ({ expect, skip }) => {
  skip(reference === undefined, 'SAMSA_REFERENCE is not set')
  const tried = examples.flatMap(({ name }) => [...expectedOf(name)])
  expect(tried).toHaveLength(expectedOutcomes().size)
})

test.concurrent.for(examples.map(({ name, objects }) => [name, objects] as const))(
  '%s passes strict validation, and its clusters become ready or are rejected as expected',
  async ([name, objects], { expect }) => {
    const namespace = await cluster().newNamespace('example')
    const apply = ['apply', '--namespace', namespace, '--validate=strict', '--filename', '-']
    await cluster().kubectl(apply, manifestsText(objects))
    if (!objects.some(({ kind }) => kind === 'Kafka')) return

    const { api, close } = await openKubeApi({ kubeconfig: cluster().kubeconfig })
    const own = await openKubeApi({ kubeconfig: await cluster().installRoles(namespace) })
    const { clock, random } = createNodeDoors()
    const operator = new MortalOperator(
      { api: own.api, clock, random, logger: silentLogger, metrics: createMetrics() },
      namespace,
      new SimulatedKafka(api, clock).connect,
    )
    const outcomes = async (): Promise<Map<string, string>> => {
      await supplyVolumes(api, namespace)
      return reportedOutcomes(api, namespace)
    }
    try {
      await expect.poll(outcomes, POLL).toEqual(expectedOf(name))
    } finally {
      await operator.stop()
      own.close()
      close()
    }
  },
)
