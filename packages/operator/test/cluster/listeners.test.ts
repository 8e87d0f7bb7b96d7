import { X509Certificate } from 'node:crypto'
import { expect, test } from 'vitest'
import { clusterRoleBindingKind, secretKind, serviceKind, typeOf } from '../../src/kube/kinds.ts'
import { httpStatus } from '../../src/kube/kube-error.ts'
import { secretText } from '../../src/kube/secret-data.ts'
import type { KafkaListener } from '../../src/resources/kafka.ts'
import { kafkaKind } from '../../src/resources/kinds.ts'
import { cluster, kafka, named, pool, Story } from './fixture.ts'

const BINDING = 'strimzi-kafka-my-kafka-init'

const withListener = (
  type: KafkaListener['type'],
  configuration: KafkaListener['configuration'] = {},
) => kafka({ kafka: { listeners: [{ name: 'out', port: 9094, tls: true, type, configuration }] } })

async function storyWith(...listener: Parameters<typeof withListener>): Promise<Story> {
  const story = new Story()
  await story.apply(pool('dual'), withListener(...listener))
  return story
}

const bootstrapOf = (story: Story) => story.status()?.listeners?.[0]?.bootstrapServers

async function hostsOf({ api }: Story): Promise<string | undefined> {
  const secret = await api.get(secretKind, named('my-dual-0'))
  return new X509Certificate(secretText(secret, 'my-dual-0.crt')!).subjectAltName
}

test("a nodeport listener lists the brokers' Kubernetes nodes, and its objects are removed with it", async () => {
  const story = await storyWith('nodeport', { bootstrap: { nodePort: 30_000 } })
  await story.kubelet.network.schedule(named('my-dual-0'), 'one', 'fd00::1')
  await story.settle()
  expect([bootstrapOf(story), story.condition()?.type]).toEqual(['[fd00::1]:30000', 'Ready'])
  expect(story.names(clusterRoleBindingKind)).toEqual([BINDING])
  expect(await story.writesOf(() => story.pass(120_000))).toEqual([])
  await story.apply(kafka())
  expect(story.names(clusterRoleBindingKind)).toEqual([])
  expect(story.names(serviceKind)).toEqual(['my-kafka-bootstrap', 'my-kafka-brokers'])
})

test('the status names a load balancer without an address, and the address is later added to the certificate', async () => {
  const story = new Story()
  story.kubelet.network.withheld.add('my-dual-out-0')
  await story.apply(pool('dual'), withListener('loadbalancer'))
  expect(story.condition()?.message).toContain(
    'allocate the address of the load balancer my-dual-out-0.',
  )
  story.kubelet.network.withheld.clear()
  await story.settle()
  expect([bootstrapOf(story), story.condition()?.type]).toEqual(['192.0.2.1:9094', 'Ready'])
  expect(await hostsOf(story)).toContain('IP Address:192.0.2.1, IP Address:192.0.2.2')
})

test("without a bootstrap service the status lists the brokers' load balancers", async () => {
  const story = await storyWith('loadbalancer', { createBootstrapService: false })
  expect(bootstrapOf(story)).toBe('192.0.2.1:9094')
})

test('a bootstrap service with a cluster IP is in the certificate under its short name too', async () => {
  const story = await storyWith('cluster-ip')
  expect(bootstrapOf(story)).toBe('my-kafka-out-bootstrap.kafka.svc:9094')
  expect(await hostsOf(story)).toContain('DNS:my-kafka-out-bootstrap,')
})

test('the ClusterRoleBinding is deleted with its Kafka, even if no operator was running then', async () => {
  const story = await storyWith('nodeport')
  await story.stopOperator()
  await story.remove(kafkaKind, cluster.name)
  expect(story.names(clusterRoleBindingKind)).toEqual([BINDING])
  story.startOperator()
  await story.settle()
  expect(story.names(clusterRoleBindingKind)).toEqual([])
})

test('a foreign ClusterRoleBinding is kept, and a cluster without one needs no permission for bindings', async () => {
  const story = new Story()
  const binding = { ...typeOf(clusterRoleBindingKind), metadata: { name: BINDING } }
  await story.api.create(clusterRoleBindingKind, binding)
  await story.apply(pool('dual'), kafka())
  story.failing.set('get ClusterRoleBinding', httpStatus.forbidden)
  await story.pass(120_000)
  expect(story.names(clusterRoleBindingKind)).toEqual([BINDING])
  expect(story.condition()?.type).toBe('Ready')
})
