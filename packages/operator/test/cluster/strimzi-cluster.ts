/** The objects that Strimzi leaves behind for a running cluster `my`, written independently of the operator's model. */
import { generateKeyPairSync } from 'node:crypto'
import { createCa, issueCertificate } from '@samsa/security/issuing'
import {
  claimKind,
  configMapKind,
  deploymentKind,
  type Kind,
  podKind,
  roleKind,
  secretKind,
  serviceKind,
  typeOf,
} from '../../src/kube/kinds.ts'
import {
  type Fields,
  type KubeObject,
  type Labels,
  ownerReferenceTo,
} from '../../src/kube/objects.ts'
import { secretData } from '../../src/kube/secret-data.ts'
import type { Kafka } from '../../src/resources/kafka.ts'
import { kafkaKind, nodePoolKind, podSetKind } from '../../src/resources/kinds.ts'
import { ready } from '../../src/runtime/conditions.ts'
import { cluster, named, pool, type Story } from './fixture.ts'

export const CLUSTER_ID = 'c3RyaW16aS1jbHVzdGVyMQ'
/**
 * The node IDs have a gap, as after scaling, so the test fails if the operator renumbers the nodes when it takes
 * over.
 */
export const PODS: readonly string[] = [0, 1, 4].map((id) => `my-dual-${id}`)

/** Strimzi's CAs have RSA keys. */
const caKey = generateKeyPairSync('rsa', { modulusLength: 2048 })
  .privateKey.export({ type: 'pkcs8', format: 'pem' })
  .toString()

type Create = (
  kind: Kind,
  name: string,
  component: string,
  owner?: KubeObject,
  content?: Fields,
  extra?: { readonly labels?: Labels; readonly annotations?: Labels },
) => Promise<KubeObject>

const metadataOf = (name: string, component: string, labels: Labels = {}) => ({
  ...named(name),
  labels: {
    'strimzi.io/cluster': 'my',
    'strimzi.io/kind': 'Kafka',
    'strimzi.io/name': component,
    ...labels,
  },
})

export async function createStrimziCluster(story: Story, resource: Kafka): Promise<void> {
  const { api } = story
  await story.stopOperator()
  const kafka = await api.apply(kafkaKind, resource)
  const status = { conditions: [ready], observedGeneration: 1, clusterId: CLUSTER_ID }
  await api.setStatus(kafkaKind, kafka, { ...status, operatorLastSuccessfulVersion: '1.2.0' })
  const create: Create = (kind, name, component, owner, content = {}, extra = {}) =>
    api.create(kind, {
      ...typeOf(kind),
      metadata: {
        ...metadataOf(name, component, extra.labels),
        annotations: extra.annotations,
        ownerReferences: owner && [ownerReferenceTo(owner)],
        managedFields: [{ manager: 'strimzi-kafka-operator' }, { manager: 'kubelet' }],
      },
      ...content,
    })
  await createSecrets(create, kafka, story.clock.wallMs())
  await createNodes(create, await api.apply(nodePoolKind, pool('dual', { replicas: 3 })))
  const spec = { type: 'ClusterIP', ports: [{ name: 'tcp-replication', port: 9091 }] }
  for (const name of ['my-kafka-bootstrap', 'my-kafka-brokers'])
    await create(serviceKind, name, 'my-kafka', kafka, { spec })
  await create(roleKind, 'my-kafka', 'my-kafka', kafka)
  for (const name of ['my-entity-operator', 'my-kafka-exporter']) {
    const template = { metadata: metadataOf(name, name), spec: { containers: [{ name: 'java' }] } }
    await create(deploymentKind, name, name, kafka, { spec: { template } })
  }
  await create(serviceKind, 'of-the-user', 'my-kafka', undefined, { spec })
  story.kafka.setTopic(cluster, 'orders', [[0, 1, 4]], 2)
  story.kafka.memoryOf(cluster).features.set('group.version', { level: 1, levelMax: 1 })
  story.kafka.memoryOf(cluster).features.set('transaction.version', { level: 2, levelMax: 2 })
  await story.settle()
}

async function createSecrets(create: Create, kafka: Kafka, nowMs: number): Promise<void> {
  const secret = (name: string, files: Labels, owner?: Kafka) =>
    create(secretKind, name, 'strimzi', owner, { data: secretData(files) })
  const optionsOf = (CN: string) => ({ subject: { O: 'io.strimzi', CN }, nowMs, days: 365 })
  for (const role of ['cluster', 'clients']) {
    const ca = createCa(optionsOf(`${role}-ca v0`), caKey)
    // The clients CA's Secrets have no owner, as with Strimzi's `generateSecretOwnerReference: false`.
    const owner = role === 'cluster' ? kafka : undefined
    await secret(`my-${role}-ca`, { 'ca.key': ca.key }, owner)
    await secret(`my-${role}-ca-cert`, { 'ca.crt': ca.chain[0]! }, owner)
    if (role === 'clients') continue
    const { chain, key } = issueCertificate(ca, { ...optionsOf('cluster-operator'), hosts: [] })
    const files = { 'cluster-operator.crt': chain[0]!, 'cluster-operator.key': key }
    await secret('my-cluster-operator-certs', files, kafka)
  }
}

async function createNodes(create: Create, nodePool: KubeObject): Promise<void> {
  const ofPool = { 'strimzi.io/pool-name': 'dual' }
  const labels = {
    ...ofPool,
    'strimzi.io/controller-name': 'my-dual',
    'strimzi.io/broker-role': 'true',
    'strimzi.io/controller-role': 'true',
  }
  const annotations = { 'strimzi.io/revision': 'of-strimzi' }
  const pods = PODS.map((name) => ({
    metadata: { ...metadataOf(name, 'my-kafka', labels), annotations },
    spec: {
      containers: [{ name: 'kafka', image: 'quay.io/strimzi/kafka:1.2.0-kafka-4.3.1' }],
      volumes: [{ name: 'data', persistentVolumeClaim: { claimName: `data-${name}` } }],
    },
  }))
  const storage = { 'strimzi.io/storage': '{"type":"persistent-claim","size":"10Gi"}' }
  const extra = { labels: ofPool, annotations: storage }
  const set = await create(podSetKind, 'my-dual', 'my-kafka', nodePool, { spec: { pods } }, extra)
  for (const { metadata, spec } of pods) {
    const { name } = metadata
    const claim = { spec: { resources: { requests: { storage: '10Gi' } } } }
    const data = { 'cluster.id': CLUSTER_ID, 'metadata.version': '4.3-IV0' }
    await create(claimKind, `data-${name}`, 'my-kafka', nodePool, claim, { labels: ofPool })
    await create(configMapKind, name, 'my-kafka', nodePool, { data })
    await create(secretKind, name, 'my-kafka', nodePool)
    await create(podKind, name, 'my-kafka', set, { spec }, { labels, annotations })
  }
}
