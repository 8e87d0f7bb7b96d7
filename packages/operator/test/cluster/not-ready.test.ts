import { ClientError } from '@samsa/client'
import { expect, test } from 'vitest'
import type { ClusterAdmin } from '../../src/cluster/cluster-pass.ts'
import { describePodProblem } from '../../src/component/pod-problem.ts'
import { deploymentKind, podKind, typeOf } from '../../src/kube/kinds.ts'
import { httpStatus } from '../../src/kube/kube-error.ts'
import type { ContainerStatus } from '../../src/kube/objects.ts'
import { kafkaKind, nodePoolKind } from '../../src/resources/kinds.ts'
import type { PodStatus } from '../support/simulated-kubelet.ts'
import { cluster, kafka, named, pool, readyStory, Story } from './fixture.ts'

const unschedulable: PodStatus = {
  conditions: [{ type: 'PodScheduled', status: 'False', message: '0/3 nodes are available' }],
}
const container = (rest: Partial<ContainerStatus>) => [{ name: 'kafka', ready: false, ...rest }]
const crashed = container({
  state: { waiting: { reason: 'CrashLoopBackOff' } },
  lastState: { terminated: { exitCode: 1, message: 'The disk is full.\n' } },
})
const unpulled = container({ state: { waiting: { reason: 'ErrImagePull', message: 'not found' } } })

test.each<[PodStatus, string]>([
  [{ phase: 'Pending' }, 'Pod p is not scheduled yet.'],
  [unschedulable, 'Pod p cannot be scheduled: 0/3 nodes are available.'],
  [{ containerStatuses: crashed }, 'Pod p: container kafka exited with code 1: The disk is full.'],
  [
    { initContainerStatuses: unpulled },
    'Pod p cannot start its container kafka (ErrImagePull): not found.',
  ],
  [
    { containerStatuses: container({ state: { waiting: { reason: 'ContainerCreating' } } }) },
    'Pod p is not ready yet.',
  ],
])("a pod's problem is described in one sentence (%#)", (status, sentence) => {
  const pod = { ...typeOf(podKind), metadata: named('p'), spec: { containers: [] }, status }
  expect(describePodProblem(pod)).toBe(sentence)
})

test('a new cluster names the pod that it waits for, times out, and still gets ready', async () => {
  const story = new Story({ operationMsMax: 30_000 })
  story.kubelet.hold('my-dual-0', unschedulable)
  await story.apply(pool('dual'), kafka({ entityOperator: { topicOperator: {} } }))
  const message = 'Pod my-dual-0 cannot be scheduled: 0/3 nodes are available.'
  expect(story.condition()).toMatchObject({ type: 'NotReady', reason: 'Creating', message })
  expect(story.names(deploymentKind)).toEqual([])
  await story.pass(45_000)
  expect(story.condition()).toMatchObject({ reason: 'TimeoutException', message })
  expect(await story.writesOf(() => story.pass(45_000))).toEqual([])
  story.kubelet.release('my-dual-0')
  await story.settle()
  expect(story.condition()?.type).toBe('Ready')
})

test('a cluster is not ready until it lists all its brokers', async () => {
  const story = new Story()
  story.kafka.fencedOf(cluster).add(1)
  await story.apply(pool('dual', { replicas: 2 }), kafka())
  expect(story.condition()?.message).toBe(
    'Waiting for these brokers to join the cluster: my-dual-1.',
  )
  story.kafka.fencedOf(cluster).clear()
  await story.clock.advance(500)
  expect(story.condition()?.type).toBe('Ready')
})

test('queries to unresponsive brokers time out, and the status reports it', async () => {
  const story = new Story({
    connect: () => {
      const { promise, reject } = Promise.withResolvers<never>()
      const close = (): void => reject(new ClientError('CLIENT_CLOSED', 'closed'))
      return {
        describeCluster: () => promise,
        describeFeatures: () => promise,
        close,
      } as unknown as ClusterAdmin
    },
  })
  await story.apply(pool('dual'), kafka())
  // A reconciliation makes two queries that time out: first for the KRaft voters, then for the brokers.
  await story.clock.advance(10_000)
  expect(story.condition()?.message).toMatch(/cannot reach the brokers on port 9091/)
  await Promise.all([story.stopOperator(), story.clock.advance(10_000)])
})

test('a cluster whose pod is being restarted is not ready, and keeps its addresses', async () => {
  const story = await readyStory()
  const { listeners } = story.status()!
  story.kubelet.hold('my-dual-0')
  await story.change(nodePoolKind, 'dual', { spec: { resources: { limits: { memory: '1Gi' } } } })
  expect(story.condition()).toMatchObject({
    reason: 'Reconciling',
    message: 'Pod my-dual-0 is not ready yet.',
  })
  expect(story.status()?.listeners).toEqual(listeners)
  story.kubelet.release('my-dual-0')
  await story.settle()
  expect(story.condition()?.type).toBe('Ready')
})

test("the Kafka repeats its pod set's error", async () => {
  const story = new Story()
  story.failing.set('create Pod', httpStatus.forbidden)
  await story.apply(pool('dual'), kafka())
  expect(story.condition()?.message).toMatch(/^Cannot create or update pod my-dual-0: no create/)
})

test.each([
  ['list Secret', 'observe'],
  ['apply Service', 'access, claims, services'],
  ['apply ConfigMap', 'config maps'],
])('a failure of "%s" names the step "%s" and is retried', async (request, step) => {
  const story = new Story()
  await story.settle()
  story.failing.set(request, httpStatus.forbidden)
  await story.apply(pool('dual'), kafka())
  const message = `The step "${step}" failed: no ${request}`
  expect(story.condition()).toMatchObject({ reason: 'KubernetesClientException', message })
  story.failing.clear()
  await story.pass(10_000)
  expect(story.condition()?.type).toBe('Ready')
})

test('an invalid spec changes only the status of a running cluster', async () => {
  const story = await readyStory()
  const { clusterId, listeners } = story.status()!
  const twice = [0, 1].map(() => ({ name: 'plain', port: 9092, type: 'internal', tls: false }))
  const writes = await story.writesOf(() =>
    story.change(kafkaKind, cluster.name, { spec: { kafka: { listeners: twice } } }),
  )
  expect(writes).toEqual(['patch Kafka kafka/my', 'status Kafka kafka/my'])
  expect(story.condition()?.reason).toBe('InvalidResourceException')
  expect(story.status()).toMatchObject({ clusterId, listeners, observedGeneration: 2 })
})

test('an ignored field gives a Warning or a Note, and the cluster is still Ready', async () => {
  const story = new Story()
  await story.apply(
    pool('dual'),
    kafka({ kafka: { jmxOptions: {}, jvmOptions: { '-Xms': '1g' } } }),
  )
  expect(story.status()?.conditions).toMatchObject([
    { type: 'Warning', message: expect.stringContaining('jmxOptions') },
    { type: 'Ready' },
    { type: 'Note', message: expect.stringContaining('-Xms') },
  ])
})
