/**
 * Measures the operator's performance on real nodes. Each result is printed with its target. The tests allow twice
 * the target, for busy machines.
 */
import { type OpenKubeApi, openKubeApi } from '@samsa/operator/node'
import { kafkaKind, serviceKind, topicKind } from '@samsa/operator/test-support'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { print, secondsText } from './support/print.ts'
import { useCluster } from './support/use-cluster.ts'
import { waitUntil } from './support/wait-until.ts'

const CLUSTERS = 50
const TOPICS = 1000
const CHANGES = 10
const OPERATOR = 'deployment/samsa-cluster-operator'
const apiVersion = 'kafka.strimzi.io/v1'
const cluster = useCluster({ nodes: 'real', count: 2 })
let kube: OpenKubeApi | undefined
let namespace: string

function kubectl(line: string): Promise<string> {
  return cluster().kubectl(['--namespace', namespace, ...line.split(' ')])
}

function metadataOf(name: string, of: string) {
  return { name, namespace, labels: { 'strimzi.io/cluster': of } }
}

/** Returns the manifests of a single-node cluster. */
function manifestsOf(name: string, rest: object = {}): object[] {
  const pool = { replicas: 1, roles: ['controller', 'broker'], storage: { type: 'ephemeral' } }
  const listeners = [{ name: 'plain', port: 9092, type: 'internal', tls: false }]
  return [
    { apiVersion, kind: 'KafkaNodePool', metadata: metadataOf(`${name}-pool`, name), spec: pool },
    {
      apiVersion,
      kind: 'Kafka',
      metadata: { name, namespace },
      spec: { kafka: { listeners }, ...rest },
    },
  ]
}

async function untilReady(kind: typeof kafkaKind | typeof topicKind, count: number): Promise<void> {
  await waitUntil(`${count} ${kind.plural} are Ready`, async () => {
    const { items } = await kube!.api.list(kind as typeof topicKind, { namespace })
    const ready = items.filter(({ status }) =>
      status?.conditions?.some((it) => it.type === 'Ready' && it.status === 'True'),
    )
    return ready.length === count
  })
}

async function reconciliations(): Promise<number> {
  const [pod] = (
    await kubectl('get pods --selector name=samsa-cluster-operator --output name')
  ).split('\n')
  const path = `/api/v1/namespaces/${namespace}/pods/${pod!.replace('pod/', '')}:8080/proxy/metrics`
  const text = await kubectl(`get --raw ${path}`)
  return Number(/^strimzi_reconciliations_total\{.*kind="Kafka".*\} (\d+)/m.exec(text)![1])
}

beforeAll(async () => {
  if (!cluster.isAvailable()) return
  namespace = await cluster().newNamespace('figures')
  kube = await openKubeApi({ kubeconfig: cluster().kubeconfig })
  await cluster().install('--namespace', namespace)
  await kubectl(`rollout status ${OPERATOR} --timeout 2m`)
  await cluster().apply(...manifestsOf('first', { entityOperator: { topicOperator: {} } }))
  await untilReady(kafkaKind, 1)
})

afterAll(() => kube?.close())

test(`${TOPICS} KafkaTopics are Ready soon after the first is applied`, async () => {
  const names = Array.from({ length: TOPICS }, (_, index) => `topic-${index}`).values()
  const startMs = performance.now()
  const createNext = async (): Promise<void> => {
    for (const name of names) {
      const spec = { partitions: 1, replicas: 1, config: { 'retention.ms': 7_200_000 } }
      await kube!.api.create(topicKind, {
        apiVersion,
        kind: 'KafkaTopic',
        metadata: metadataOf(name, 'first'),
        spec,
      })
    }
  }
  await Promise.all(Array.from({ length: 8 }, createNext))
  await untilReady(topicKind, TOPICS)
  const tookMs = performance.now() - startMs
  print(`${TOPICS} KafkaTopics (target: 20 s): ${secondsText(tookMs)}`)
  expect(tookMs).toBeLessThan(40_000)
})

test(`with ${CLUSTERS} clusters the operator uses little memory and reacts to a change quickly`, async () => {
  const names = Array.from({ length: CLUSTERS - 1 }, (_, index) => `c${index}`)
  await cluster().apply(...names.flatMap((name) => manifestsOf(name)))
  await untilReady(kafkaKind, CLUSTERS)
  const before = await reconciliations()
  await waitUntil(
    'each cluster has had a periodic reconciliation',
    async () => (await reconciliations()) >= before + CLUSTERS,
  )
  const status = await kubectl(`exec ${OPERATOR} -- cat /proc/1/status`)
  const megabytesOf = (field: string): number =>
    Math.round(Number(new RegExp(`${field}:\\s+(\\d+)`).exec(status)![1]) * 1.024e-3)
  print(
    `resident memory (target: 80 MB): ${megabytesOf('VmRSS')} MB, of which ${megabytesOf('RssFile')} MB are file-backed, mostly Node.js`,
  )

  const delays: number[] = []
  for (const name of names.slice(0, CHANGES)) {
    const template = { bootstrapService: { metadata: { annotations: { changed: 'yes' } } } }
    const service = { name: `${name}-kafka-bootstrap`, namespace }
    const annotationOf = async () =>
      (await kube!.api.get(serviceKind, service))?.metadata.annotations?.['changed']
    const startMs = performance.now()
    await kube!.api.patch(kafkaKind, { name, namespace }, { spec: { kafka: { template } } })
    await expect.poll(annotationOf, { interval: 20 }).toBe('yes')
    delays.push(Math.round(performance.now() - startMs))
  }
  print(`time from a change to its effect (target: 1,000 ms): ${delays.join(', ')} ms`)
  expect(megabytesOf('VmRSS')).toBeLessThan(160)
  expect(Math.max(...delays)).toBeLessThan(2000)
})
