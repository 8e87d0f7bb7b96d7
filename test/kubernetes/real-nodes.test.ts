/**
 * Tests Strimzi's example cluster on Kubernetes with real Samsa brokers and the operator running in a pod. Each
 * test creates any missing prerequisites.
 */
import { join } from 'node:path'
import { Admin, valueOf } from '@samsa/client'
import { type OpenKubeApi, openKubeApi } from '@samsa/operator/node'
import {
  awaitOrder,
  CLUSTER,
  DISK_BROKER,
  diskPool,
  dynamicConfig,
  expectedRestarts,
  FIRST_POOL,
  keyReplacement,
  moreControllers,
  named,
  nodePoolKind,
  type Pod,
  poolRemoval,
  restartsDuring,
  scaleDown,
  scaleUp,
  type Stage,
  staticConfig,
  type Story,
  volumeRemoval,
  withoutEntityOperator,
} from '@samsa/operator/test-support'
import { afterAll, beforeEach, expect, test } from 'vitest'
import { CheckedLoad } from './support/checked-load.ts'
import { clientPod } from './support/client-pod.ts'
import { readBrokerConfigs } from './support/broker-configs.ts'
import { type OutsideClient, outsideClient } from './support/outside-client.ts'
import { print, secondsText } from './support/print.ts'
import { useCluster } from './support/use-cluster.ts'
import { waitUntil } from './support/wait-until.ts'

const EXAMPLE = 'strimzi/1.2.0/examples/kafka/kafka-with-dual-role-nodes.yaml'
const USER = 'shop'
const PARTITIONS = 6
const LONG_POLL = { timeout: 120_000, interval: 200 }
const reference = process.env['SAMSA_REFERENCE']
const cluster = useCluster({ nodes: 'real', count: 2 })
let kube: OpenKubeApi | undefined
let stage: Stage
let outside: OutsideClient | undefined
let admin: Admin
let loads = 0

function kubectl(line: string, ...args: readonly string[]): Promise<string> {
  return cluster().kubectl(['--namespace', stage.namespace, ...line.split(' '), ...args])
}

function once(create: () => Promise<void>): () => Promise<void> {
  let created: Promise<void> | undefined
  return () => (created ??= create())
}

async function timed(what: string, act: () => Promise<unknown>): Promise<void> {
  const startMs = performance.now()
  await act()
  print(`${what}: ${secondsText(performance.now() - startMs)}`)
}

async function applyReady(kind: string, name: string, spec: object): Promise<void> {
  const metadata = { name, namespace: stage.namespace, labels: { 'strimzi.io/cluster': CLUSTER } }
  await cluster().apply({ apiVersion: 'kafka.strimzi.io/v1', kind, metadata, spec })
  await kubectl(`wait ${kind}/${name} --for condition=Ready --timeout 2m`)
}

const example = once(async () => {
  const namespace = await cluster().newNamespace('example')
  kube = await openKubeApi({ kubeconfig: cluster().kubeconfig })
  stage = { api: kube.api, namespace, until: waitUntil, valuesOf: readBrokerConfigs }
  await cluster().install('--namespace', namespace)
  await kubectl('rollout status deployment/samsa-cluster-operator --timeout 2m')
  await timed('from apply to Ready (target: 15 s)', async () => {
    await kubectl('apply -f', join(reference!, EXAMPLE))
    await awaitOrder(stage, 'the example is Ready', async () => true)
  })
})

const securedExample = once(async () => {
  await example()
  const mutual = { tls: true, authentication: { type: 'tls' } }
  const listeners = [
    { name: 'plain', port: 9092, type: 'internal', tls: false },
    { name: 'tls', port: 9093, type: 'internal', ...mutual },
    { name: 'outside', port: 9094, type: 'nodeport', ...mutual },
  ]
  // Make anonymous clients super users, because the tests read each broker's config anonymously over the `plain`
  // listener.
  const authorization = { type: 'simple', superUsers: ['ANONYMOUS'] }
  // Shorten the Topic Operator's periodic reconciliation from the default of two minutes. Nothing else detects
  // topic changes made directly in Kafka.
  const entityOperator = { topicOperator: { reconciliationIntervalMs: 10_000 } }
  const patch = JSON.stringify({ spec: { kafka: { listeners, authorization }, entityOperator } })
  await timed('adding a node port, mutual TLS and authorization', async () => {
    await kubectl(`patch kafka ${CLUSTER} --type merge --patch`, patch)
    await awaitOrder(stage, 'the listeners are changed', async () => true)
  })
  const acls = [
    ...['topic', 'group'].map((type) => ({
      resource: { type, name: `${USER}-`, patternType: 'prefix' },
      operations: ['All'],
    })),
    // The user needs these permissions to reassign partitions and to describe the quorum and the log directories.
    { resource: { type: 'cluster' }, operations: ['Alter', 'Describe'] },
  ]
  const rights = { authentication: { type: 'tls' }, authorization: { type: 'simple', acls } }
  await applyReady('KafkaUser', USER, rights)
  outside = await outsideClient(stage, 'outside', USER)
  admin = new Admin(outside.options)
})

/**
 * Runs the callback while clients use a new topic through the NodePort listener. Returns the Samsa node restarts
 * that occurred meanwhile.
 */
async function underLoad(act: (topic: string) => Promise<unknown>): Promise<object> {
  await securedExample()
  const topic = `${USER}-load-${++loads}`
  // Place the test topic's replicas only on brokers 0 to 2, even if there are more brokers.
  const assignment = Array.from({ length: PARTITIONS }, (_, at) =>
    [at, at + 1, at + 2].map((id) => id % 3),
  )
  await admin.createTopic({ name: topic, assignment })
  const load = new CheckedLoad(outside!.options, topic, PARTITIONS)
  const [outcome] = await Promise.allSettled([
    restartsDuring(stage, async () => {
      await load.progress()
      await act(topic)
      await load.progress()
    }),
  ])
  const { errors, anomalies, figures, longestWaitMs } = await load.finish()
  print(`  ${figures.keptRecords} records; the longest wait was ${secondsText(longestWaitMs)}`)
  if (outcome.status === 'rejected') throw outcome.reason
  expect({ errors: [...new Set(errors)], anomalies }).toEqual({ errors: [], anomalies: [] })
  expect(figures.unreadRecords).toBe(0)
  return withoutEntityOperator(outcome.value)
}

function runScenario(scenario: Story, target = ''): Promise<void> {
  return timed(scenario.name + target, async () => {
    await scenario.begin(stage)
    await awaitOrder(stage, scenario.name, () => scenario.isOver(stage))
  })
}

async function topicConfig(name: string, key: string): Promise<string | null | undefined> {
  const [outcome] = await admin.describeConfigs([{ type: 'topic', name }])
  return valueOf(outcome!).find((entry) => entry.name === key)?.value
}

/** Reassigns each partition of the topic so that its first replica is on one of `brokers`. */
async function spreadOnto(topic: string, brokers: readonly number[]): Promise<void> {
  const served = async (): Promise<number[]> =>
    (await admin.describeCluster()).brokers.map(({ nodeId }) => nodeId)
  await expect.poll(served, LONG_POLL).toEqual(expect.arrayContaining([...brokers]))
  const reassignments = (await admin.describeTopic(topic)).partitions.map(
    ({ partition, replicas }) => ({
      topic,
      partition,
      replicas: replicas.with(0, brokers[partition % brokers.length]!),
    }),
  )
  for (const outcome of await admin.alterPartitionReassignments(reassignments)) valueOf(outcome)
  await expect.poll(() => admin.listPartitionReassignments(), LONG_POLL).toEqual([])
}

/** Waits until the first three brokers are the only registered ones and are in sync for all partitions of the topic. */
async function awaitFirstThree(topic: string): Promise<void> {
  const registered = async (): Promise<number[]> =>
    (await admin.describeCluster({ includesFenced: true })).brokers.map(({ nodeId }) => nodeId)
  await expect.poll(registered, LONG_POLL).toEqual([0, 1, 2])
  const inSync = async (): Promise<string[]> =>
    (await admin.describeTopic(topic)).partitions.map(({ inSyncReplicas }) =>
      inSyncReplicas.toSorted((one, other) => one - other).join(),
    )
  await expect.poll(inSync, LONG_POLL).toEqual(Array.from({ length: PARTITIONS }, () => '0,1,2'))
}

beforeEach(({ skip }) => skip(reference === undefined, 'SAMSA_REFERENCE is not set'))

afterAll(async () => {
  if (outside !== undefined) admin.close()
  outside?.close()
  // Delete the topics first: without the Topic Operator, their finalizers would block the namespace's deletion.
  if (kube !== undefined) await kubectl('delete kafkatopics --all --timeout 1m')
  kube?.close()
})

test("Strimzi's example becomes Ready, and all containers are non-root with a read-only root file system", async () => {
  await example()
  const { items } = await cluster().get<{ items: Pod[] }>('pods', '--namespace', stage.namespace)
  expect(items).toHaveLength(5)
  for (const { metadata, spec } of items) {
    for (const { name } of spec.containers) {
      const command = ['sh', '-c', "grep ^Uid /proc/1/status; grep ' / ' /proc/1/mounts"]
      const seen = await kubectl(`exec ${metadata.name} --container ${name} --`, ...command)
      expect(seen, name).toMatch(/^Uid:(\s+1000){4}\n\S+ \/ \S+ ro,/)
    }
  }
})

test('clients inside and outside Kubernetes exchange records as a KafkaUser, limited by its ACLs', async () => {
  await underLoad(async (topic) => {
    const script = `samsa consume ${topic} --partition 0 --count 3 | samsa produce ${USER}-copy
      samsa consume ${USER}-copy --exit
      samsa produce forbidden /etc/hostname 2>/dev/null || echo rejected`
    await applyReady('KafkaTopic', `${USER}-copy`, { partitions: 1 })
    await cluster().apply(clientPod(stage.namespace, 'inside', USER, script))
    const phase = (): Promise<string> => kubectl('get pod inside --output jsonpath={.status.phase}')
    await expect.poll(phase, LONG_POLL).toMatch(/Succeeded|Failed/)
    expect(await kubectl('logs inside')).toBe('0\n6\n12\nrejected')
    expect(await admin.endOffset({ topic: `${USER}-copy`, partition: 0 })).toBe(3)
  })
})

test('under load, a topic follows its KafkaTopic, and direct changes in Kafka are reverted', async () => {
  const key = 'retention.ms'
  const restarts = await underLoad(async (name) => {
    const retention = (): Promise<unknown> => topicConfig(name, key)
    await applyReady('KafkaTopic', name, { partitions: PARTITIONS, config: { [key]: 3_600_000 } })
    await timed('applying a KafkaTopic change', async () => {
      const spec = { partitions: PARTITIONS + 2, config: { [key]: 7_200_000 } }
      await applyReady('KafkaTopic', name, spec)
      await expect.poll(retention, LONG_POLL).toBe('7200000')
    })
    const partitions = async (): Promise<unknown> => (await admin.describeTopic(name)).partitions
    await expect.poll(partitions, LONG_POLL).toHaveLength(PARTITIONS + 2)

    const set = { [key]: '86400000' }
    valueOf((await admin.alterConfigs([{ type: 'topic', name, set }]))[0]!)
    await expect.poll(retention, LONG_POLL).toBe(set[key])
    await timed('reverting a direct topic change (with a full reconciliation every 10 s)', () =>
      waitUntil('the topic change is reverted', async () => (await retention()) === '7200000'),
    )
  })
  expect(restarts).toEqual({})
})

test('under load, a dynamic config reaches every broker without a restart', async () => {
  expect(await underLoad(() => runScenario(dynamicConfig))).toEqual({})
})

test('under load, a static config restarts each node once', async () => {
  const restarts = await underLoad(() => runScenario(staticConfig, ' (target: 30 s)'))
  expect(restarts).toEqual(expectedRestarts(staticConfig))
})

test('under load, the cluster scales from three brokers to five, and back to three after draining the new ones', async () => {
  const restarts = await underLoad(async (topic) => {
    await runScenario(scaleUp)
    await spreadOnto(topic, [3, 4])
    await runScenario(scaleDown)
    await awaitFirstThree(topic)
  })
  expect(restarts).toEqual({})
})

test('under load, the quorum scales from three controllers to five and back without a restart', async () => {
  const voters = async (): Promise<number> => (await admin.describeQuorum()).voters.length
  const restarts = await underLoad(async (topic) => {
    await runScenario(moreControllers)
    await expect.poll(voters, LONG_POLL).toBe(5)
    await spreadOnto(topic, [3, 4])
    await stage.api.patch(nodePoolKind, named(stage, FIRST_POOL), { spec: { replicas: 3 } })
    await timed('scaling from five controllers to three', () => awaitFirstThree(topic))
    await expect.poll(voters, LONG_POLL).toBe(3)
  })
  expect(restarts).toEqual({})
})

test('under load, a volume is drained and removed, and then its pool', async () => {
  const counts = async (): Promise<number[]> => {
    const outcome = (await admin.describeLogDirs({ brokerIds: [DISK_BROKER] })).get(DISK_BROKER)!
    return outcome.ok ? outcome.value.map(({ replicas }) => replicas.length) : []
  }
  const restarts = await underLoad(async (topic) => {
    await runScenario(diskPool)
    await spreadOnto(topic, [DISK_BROKER])
    await expect.poll(async () => (await counts())[1], LONG_POLL).toBeGreaterThan(0)
    await runScenario(volumeRemoval)
    await expect.poll(counts, LONG_POLL).toEqual([PARTITIONS])
    await runScenario(poolRemoval)
    await awaitFirstThree(topic)
  })
  expect(restarts).toEqual(expectedRestarts(volumeRemoval))
})

test('under load, the cluster CA key is replaced in three rolling restarts', async () => {
  await securedExample()
  const trusted = (): unknown => outside!.options.security!.tls!().trusted
  const before = trusted()
  expect(await underLoad(() => runScenario(keyReplacement))).toEqual(
    expectedRestarts(keyReplacement),
  )
  expect(trusted()).toHaveLength(1)
  expect(trusted()).not.toEqual(before)
})
