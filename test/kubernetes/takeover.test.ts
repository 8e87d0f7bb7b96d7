/**
 * Takes over the recorded objects of Strimzi 1.2.0 on a real API server. The operator runs in this process under its
 * own service account and roles, with a simulated Kafka.
 */
import { createMetrics, silentLogger } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { openKubeApi } from '@samsa/operator/node'
import {
  kafkaKind,
  MortalOperator,
  podKind,
  replayStrimzi,
  serviceKind,
  SimulatedKafka,
  strimziKinds,
  supplyVolumes,
} from '@samsa/operator/test-support'
import { beforeAll, expect, onTestFinished, test } from 'vitest'
import { useCluster } from './support/use-cluster.ts'

const cluster = useCluster({ nodes: 'simulated' })
const POLL = { interval: 500, timeout: 120_000 }
const NODE_COUNT = 3

beforeAll(async () => {
  if (cluster.isAvailable()) await cluster().installCrds()
})

async function replay(namespace: string, spec: Readonly<Record<string, unknown>>) {
  await cluster().kubectl(['create', 'namespace', namespace])
  const { api, close } = await openKubeApi({ kubeconfig: cluster().kubeconfig })
  const own = await openKubeApi({ kubeconfig: await cluster().installRoles(namespace) })
  const { clock, random } = createNodeDoors()
  const shop = { name: 'shop', namespace }
  await replayStrimzi(api, { namespace, nowMs: clock.wallMs(), nodeCount: NODE_COUNT, spec })
  const listPods = async () => (await api.list(podKind, { namespace })).items
  const readyPods = async (): Promise<number> => {
    await supplyVolumes(api, namespace)
    const conditions = (await listPods()).flatMap(({ status }) => status?.conditions ?? [])
    return conditions.filter(({ type, status }) => type === 'Ready' && status === 'True').length
  }
  await expect.poll(readyPods, POLL).toBe(NODE_COUNT + 1)
  let operator: MortalOperator | undefined
  onTestFinished(async () => {
    await operator?.stop()
    own.close()
    close()
  })
  return {
    api,
    shop,
    kubectl: (line: string) => cluster().kubectl(['-n', namespace, ...line.split(' ')]),
    requestTakeover: async (): Promise<void> => {
      await operator?.stop()
      await api.patch(kafkaKind, shop, { metadata: { annotations: { 'samsa/take-over': 'true' } } })
      const context = {
        api: own.api,
        clock,
        random,
        logger: silentLogger,
        metrics: createMetrics(),
      }
      operator = new MortalOperator(context, namespace, new SimulatedKafka(api, clock).connect)
    },
    condition: async (): Promise<string> => {
      const { conditions = [], operatorLastSuccessfulVersion } = (await api.get(kafkaKind, shop))!
        .status!
      const { type, reason, message } = conditions.find((it) => it.type !== 'Warning')!
      if (type !== 'Ready') return `${reason}: ${message}`
      return operatorLastSuccessfulVersion === '1.2.0' ? "Strimzi's" : 'Ready'
    },
    images: async () => (await listPods()).map((pod) => pod.spec.containers[0]?.image),
    podUids: async () => (await listPods()).map(({ metadata }) => metadata.uid),
    /** Every object except for its status, which Kubernetes' controllers write. */
    snapshot: async (): Promise<unknown[]> => {
      const lists = await Promise.all(
        strimziKinds.slice(1).map((kind) => api.list(kind, { namespace })),
      )
      return lists
        .flatMap(({ items }) => items)
        .map(({ metadata, ...rest }) => ({
          ...rest,
          ...metadata,
          resourceVersion: undefined,
          status: undefined,
        }))
    },
  }
}

const SAMSAS = Array.from({ length: NODE_COUNT + 1 }, () => 'samsa:test')
const runAs = (runAsUser: number) => ({
  kafka: { template: { pod: { securityContext: { runAsUser } } } },
})

test('a missing right or a refused pod blocks a takeover with nothing changed, and afterwards it finishes', async () => {
  const { api, shop, kubectl, requestTakeover, condition, images, snapshot } = await replay(
    'blocked',
    runAs(0),
  )
  await kubectl('label namespace blocked pod-security.kubernetes.io/enforce=restricted')
  const before = await snapshot()

  const role = await cluster().get<{ rules: { resources: string[] }[] }>(
    'clusterrole',
    'samsa-cluster-operator-namespaced',
  )
  const setRules = (rules: unknown) =>
    cluster().kubectl([
      'patch',
      'clusterrole',
      'samsa-cluster-operator-namespaced',
      '--type=merge',
      '-p',
      JSON.stringify({ rules }),
    ])
  await setRules(
    role.rules.filter(({ resources }) => !resources.includes('kafkatopics/finalizers')),
  )
  await requestTakeover()
  await expect
    .poll(condition, POLL)
    .toMatch(/^TakeoverBlocked: .*kafkatopics\/finalizers.*Give the operator this right/s)
  await setRules(role.rules)
  expect(await snapshot()).toEqual(before)

  await requestTakeover()
  await expect.poll(condition, POLL).toMatch(/^TakeoverBlocked: .*violates PodSecurity/s)
  expect(await snapshot()).toEqual(before)

  await api.patch(kafkaKind, shop, { spec: runAs(1001) })
  await expect.poll(condition, POLL).toBe('Ready')
  await expect.poll(images, POLL).toEqual(SAMSAS)
  const managers = await kubectl(
    `get ${serviceKind.plural},secrets,strimzipodsets -o jsonpath={..managedFields[*].manager}`,
  )
  expect(new Set(managers.trim().split(' '))).toEqual(new Set(['samsa-operator']))
})

test('a full ResourceQuota blocks only a pod that needs more than the one it replaces', async () => {
  const memory = (amount: string) => ({ kafka: { resources: { requests: { memory: amount } } } })
  const entity = { resources: { requests: { memory: '0' } } }
  const { api, shop, kubectl, requestTakeover, condition, images, podUids } = await replay(
    'quota',
    {
      ...memory('100Mi'),
      entityOperator: { topicOperator: entity, userOperator: entity },
    },
  )
  await kubectl(`create quota full --hard=pods=${NODE_COUNT + 1},requests.memory=330Mi`)
  await expect
    .poll(() => kubectl('get quota full -o jsonpath={.status.used.pods}'), POLL)
    .toMatch(`${NODE_COUNT + 1}`)
  await requestTakeover()
  await expect.poll(condition, POLL).toBe('Ready')
  await expect.poll(images, POLL).toEqual(SAMSAS)

  const uids = await podUids()
  await api.patch(kafkaKind, shop, { spec: memory('200Mi') })
  await expect.poll(condition, POLL).toMatch(/is not restarted.*exceeded quota/s)
  expect(await podUids()).toEqual(uids)
})

test('a full ResourceQuota lets the Entity Operator be replaced if a LimitRange sets its resources', async () => {
  const { api, shop, kubectl, requestTakeover, condition, images } = await replay('defaults', {})
  await requestTakeover()
  await expect.poll(condition, POLL).toBe('Ready')
  await cluster().apply({
    apiVersion: 'v1',
    kind: 'LimitRange',
    metadata: { name: 'defaults', namespace: 'defaults' },
    spec: { limits: [{ type: 'Container', defaultRequest: { memory: '100Mi' } }] },
  })
  await kubectl('delete pod -l strimzi.io/name=shop-entity-operator')
  await expect.poll(images, POLL).toEqual(SAMSAS)
  await kubectl('create quota full --hard=requests.memory=250Mi')
  await expect
    .poll(() => kubectl('get quota full -o jsonpath={.status.used}'), POLL)
    .toMatch('200Mi')

  await api.patch(kafkaKind, shop, {
    spec: { entityOperator: { topicOperator: { image: 'samsa:next' } } },
  })
  await expect.poll(images, { ...POLL, timeout: 45_000 }).toContain('samsa:next')
  await expect.poll(condition, POLL).toBe('Ready')
})
