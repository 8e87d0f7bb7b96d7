/** Tests `samsa operator install` on a real API server. The operator itself does not run. */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { manifestsText, render } from '@samsa/operator/install'
import { beforeEach, expect, test } from 'vitest'
import { image } from './support/kube-cluster.ts'
import { runSamsa } from './support/run-program.ts'
import { useCluster } from './support/use-cluster.ts'

const cluster = useCluster({ nodes: 'simulated' })
const reference = process.env['SAMSA_REFERENCE']
const NAMESPACE = 'install-test'
const DEFINITIONS = 'strimzi.io/crd-install=true'
const OPERATOR = `system:serviceaccount:${NAMESPACE}:samsa-cluster-operator`

const listeners = [{ name: 'plain', port: 9092, type: 'internal', tls: false }]
const storage = { type: 'ephemeral' }
const oauth = { type: 'oauth', validIssuerUri: 'https://issuer.example' }

/** Resource specs with fields and values that exist only in Strimzi's v1beta2 API. */
const oldSpecs = {
  Kafka: {
    kafka: {
      replicas: 3,
      storage,
      listeners: [{ ...listeners[0], authentication: oauth }],
      authorization: { type: 'opa', url: 'https://opa.example' },
    },
    zookeeper: { replicas: 3, storage },
  },
  KafkaUser: {
    authorization: { type: 'simple', acls: [{ resource: { type: 'cluster' }, operation: 'All' }] },
  },
}

function kubectl(line: string, input?: string): Promise<string> {
  return cluster().kubectl(['--namespace', 'default', ...line.split(' ')], input)
}

function manifestOf(version: string, kind: string, spec: object): string {
  const apiVersion = `kafka.strimzi.io/${version}`
  return JSON.stringify({ apiVersion, kind, metadata: { name: 'one' }, spec })
}

function create(version: string, kind: string, spec: object): Promise<string> {
  return kubectl('create -f -', manifestOf(version, kind, spec))
}

async function specOf(version: string, kind: string): Promise<unknown> {
  const path = `/apis/kafka.strimzi.io/${version}/namespaces/default/${kind.toLowerCase()}s/one`
  return (JSON.parse(await kubectl(`get --raw ${path}`)) as { spec: unknown }).spec
}

async function installStrimzi(release: string): Promise<void> {
  const directory = join(reference!, 'strimzi', release, 'install/cluster-operator')
  const files = readdirSync(directory)
    .filter((name) => name.includes('-Crd-') && !name.endsWith('-kafkamirrormaker.yaml'))
    .flatMap((name) => ['-f', join(directory, name)])
  await cluster().kubectl(['create', ...files])
  await expect.poll(establishedCount).toBe(10)
}

/** `kubectl wait` fails on a CRD that has no conditions yet. */
async function establishedCount(): Promise<number> {
  const path = '{.items[*].status.conditions[?(@.type=="Established")].status}'
  const statuses = await kubectl(`get crd --selector ${DEFINITIONS} --output jsonpath=${path}`)
  return statuses.split(' ').filter((status) => status === 'True').length
}

function isAllowed(request: string): Promise<boolean> {
  return kubectl(`auth can-i --as ${OPERATOR} ${request}`).then(
    () => true,
    () => false,
  )
}

beforeEach(async () => {
  await kubectl(`delete crd --selector ${DEFINITIONS}`)
})

test('a fresh install serves the CRDs, and the operator pod passes the restricted Pod Security level', async () => {
  const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' }
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: NAMESPACE, labels } }
  await kubectl('apply -f -', JSON.stringify(namespace))
  await cluster().install('--namespace', NAMESPACE)
  await create('v1', 'Kafka', { kafka: { listeners } })
  await create('v1', 'KafkaNodePool', { replicas: 1, roles: ['broker'], storage })
  await create('v1alpha1', 'KafkaTopic', { partitions: 3 })
  await kubectl('scale knp one --replicas 2')
  expect(await kubectl('get knp')).toMatch(/^NAME +DESIRED REPLICAS +ROLES +NODEIDS\none +2/)
  await expect(create('v1', 'KafkaUser', { quota: {} })).rejects.toThrow('spec.quota')
  await kubectl(`-n ${NAMESPACE} rollout status deployment/samsa-cluster-operator --timeout 2m`)
})

test('the operator has RBAC permissions only in the namespaces it watches', async () => {
  await cluster().install('--namespace', NAMESPACE, '--watch', 'default')
  expect(await isAllowed('patch kafkas --subresource status')).toBe(true)
  expect(await isAllowed('create secrets')).toBe(true)
  expect(await isAllowed(`-n ${NAMESPACE} patch leases/samsa-cluster-operator`)).toBe(true)
  expect(await isAllowed(`-n ${NAMESPACE} patch leases/strimzi-cluster-operator`)).toBe(false)
  expect(await isAllowed('-n kube-system get secrets')).toBe(false)
  expect(await isAllowed('delete kafkas')).toBe(false)
})

test('the operator’s RBAC permissions allow it to create every rendered object', async () => {
  await cluster().install('--namespace', NAMESPACE, '--watch', 'default')
  const kafka = { replicas: 3, storage: { type: 'persistent-claim', size: '1Gi' }, listeners }
  const spec = { kafka, entityOperator: { topicOperator: {}, userOperator: {} } }
  const text = manifestOf('v1beta2', 'Kafka', spec)
  const { objects } = render([{ name: 'one', text }], { namespace: 'default', image })
  // Remove the owner references, because the `Kafka` resource that would own these objects does not exist.
  const unowned = objects.map((one) => ({
    ...one,
    metadata: { ...one.metadata, ownerReferences: undefined },
  }))
  const created = await kubectl(`apply --server-side --as ${OPERATOR} -f -`, manifestsText(unowned))
  expect(created).toContain('role.rbac.authorization.k8s.io/one-entity-operator')
  await kubectl(`delete --wait=false --as ${OPERATOR} -f -`, manifestsText(unowned))
})

test('the printed manifests work with client-side kubectl apply', async () => {
  const printed = await runSamsa(['operator', 'install', '--namespace', NAMESPACE])
  await cluster().kubectl(['apply', '-f', '-'], printed)
  await expect.poll(establishedCount).toBe(printed.match(/CustomResourceDefinition/g)!.length)
})

test.for([
  ['0.45.2', 'v1beta2'],
  ['0.51.0', 'v1beta2'],
  ['1.2.0', 'v1'],
] as const)(
  'installing over the CRDs of Strimzi %s keeps resources unchanged and stored as %s',
  async ([release, version], { skip }) => {
    skip(reference === undefined, 'SAMSA_REFERENCE is not set')
    await installStrimzi(release)
    const spec = version === 'v1' ? { kafka: { listeners } } : oldSpecs.Kafka
    await create(version, 'Kafka', spec)
    await cluster().install('--namespace', NAMESPACE)
    for (const served of ['v1', 'v1beta2']) {
      await expect.poll(() => specOf(served, 'Kafka')).toEqual(spec)
    }
    expect(await cluster().get('crd/kafkas.kafka.strimzi.io')).toMatchObject({
      status: { storedVersions: [version] },
    })
  },
)

test('labeling a resource through v1 keeps its v1beta2-only fields', async () => {
  await cluster().install('--namespace', NAMESPACE)
  for (const [kind, spec] of Object.entries(oldSpecs)) {
    await create('v1beta2', kind, spec)
    await kubectl(`label ${kind.toLowerCase()}s.v1.kafka.strimzi.io one team=blue`)
    expect(await specOf('v1beta2', kind)).toEqual(spec)
  }
})
