import { ManualClock, turn } from '@samsa/testkit/by-hand'
import { expect, onTestFinished, test } from 'vitest'
import { podKind, typeOf } from '../../src/kube/kinds.ts'
import { httpStatus, KubeError } from '../../src/kube/kube-error.ts'
import type { Labels, Pod } from '../../src/kube/objects.ts'
import { startPodSetController } from '../../src/pod-sets/pod-set-controller.ts'
import { podSetKind } from '../../src/resources/kinds.ts'
import { annotation, label } from '../../src/resources/labels.ts'
import type { StrimziPodSet } from '../../src/resources/pod-set.ts'
import { memoryContext } from '../support/context.ts'
import { interceptedApi } from '../support/intercepted-api.ts'

const namespace = 'kafka'
const managed = { [label.managed]: 'true' }
const member = { ...managed, [label.controllerName]: 'set' }

function podOf(name: string, revision = 'a', labels: Labels = member): Pod {
  return {
    ...typeOf(podKind),
    metadata: { name, namespace, labels, annotations: { [annotation.revision]: revision } },
    spec: { containers: [{ name: 'kafka', image: 'samsa' }] },
  }
}

function setOf(pods: readonly Pod[], labels: Labels = managed): StrimziPodSet {
  const spec = { selector: { matchLabels: member }, pods }
  return { ...typeOf(podSetKind), metadata: { name: 'set', namespace, labels }, spec }
}

function start(before: (request: string) => void = () => {}, namespaces = [namespace]) {
  const clock = new ManualClock()
  const context = memoryContext(clock)
  const { api } = context
  const controller = startPodSetController(
    { ...context, api: interceptedApi(api, before) },
    { namespaces },
  )
  onTestFinished(() => controller.stop())
  return {
    api,
    clock,
    apply: async (set: StrimziPodSet) => {
      await api.apply(podSetKind, set)
      await turn()
    },
    pods: () => api.all(podKind),
    names: () => api.all(podKind).map(({ metadata }) => metadata.name),
    set: () => api.all(podSetKind)[0]!,
  }
}

test('listed pods are created with the set as their controller, and counted', async () => {
  const { api, apply, pods, set } = start()
  await apply(setOf([podOf('p-0'), podOf('p-1')]))
  const owner = { kind: 'StrimziPodSet', uid: set().metadata.uid, controller: true }
  expect(pods().map(({ metadata }) => metadata.ownerReferences)).toMatchObject([[owner], [owner]])
  await api.setStatus(podKind, pods()[0]!, { conditions: [{ type: 'Ready', status: 'True' }] })
  await turn()
  const counts = { pods: 2, readyPods: 1, currentPods: 2 }
  expect(set().status).toEqual({ ...counts, conditions: [], observedGeneration: 1 })
})

test('a deleted or terminated pod is recreated immediately', async () => {
  const { api, apply, pods, names } = start()
  await apply(setOf([podOf('p-0'), podOf('p-1'), podOf('p-2')]))
  const before = pods()
  await api.delete(podKind, before[0]!.metadata)
  await api.setStatus(podKind, before[1]!, { phase: 'Failed' })
  await api.setStatus(podKind, before[2]!, { phase: 'Succeeded' })
  await turn()
  expect(names()).toEqual(['p-0', 'p-1', 'p-2'])
  expect(pods().filter((pod, at) => pod.metadata.uid === before[at]!.metadata.uid)).toEqual([])
})

test('a running pod of an older revision stays, and is not counted as current', async () => {
  const { apply, pods, set } = start()
  await apply(setOf([podOf('p-0')]))
  const before = pods()
  await apply(setOf([podOf('p-0', 'b')]))
  expect(pods()).toEqual(before)
  expect(set().status).toMatchObject({ pods: 1, currentPods: 0, observedGeneration: 2 })
})

test('a pod that is no longer listed is deleted once, however long it takes to end', async () => {
  const requests: string[] = []
  const { api, apply, pods, names } = start((request) => requests.push(request))
  await apply(setOf([podOf('p-0'), podOf('p-1')]))
  await api.patch(podKind, pods()[1]!.metadata, { metadata: { finalizers: ['slow'] } })
  await apply(setOf([podOf('p-0')]))
  await api.patch(podKind, pods()[1]!.metadata, { metadata: { finalizers: null } })
  await turn()
  expect(names()).toEqual(['p-0'])
  expect(requests.filter((request) => request === 'delete Pod')).toHaveLength(1)
})

test('an orphan of the set is adopted without a restart', async () => {
  const { api, apply, pods, set } = start()
  const { uid } = (await api.create(podKind, podOf('p-0'))).metadata
  await apply(setOf([podOf('p-0')]))
  const ownerReferences = [{ uid: set().metadata.uid }]
  expect(pods()).toMatchObject([{ metadata: { uid, ownerReferences } }])
})

test('sets without our label, and sets in other namespaces, get no pods', async () => {
  const unlabelled = start()
  await unlabelled.apply(setOf([podOf('p-0')], {}))
  const elsewhere = start(undefined, ['other'])
  await elsewhere.apply(setOf([podOf('p-0')]))
  expect([...unlabelled.names(), ...elsewhere.names()]).toEqual([])
})

test('a foreign pod with a listed name is not changed, and the other pods are created', async () => {
  const { api, apply, pods, set } = start()
  const foreign = await api.create(podKind, podOf('p-0', 'a', {}))
  await apply(setOf([podOf('p-0'), podOf('p-1')]))
  expect(pods()).toMatchObject([foreign, { metadata: { name: 'p-1' } }])
  expect(set().status?.conditions?.[0]?.message).toMatch(
    /^Cannot create or update pod p-0: .* already exists/,
  )
})

test('a pod that the server rejects is an Error in the status until a retry creates it', async () => {
  let isFull = true
  const { clock, apply, names, set } = start((request) => {
    if (isFull && request === 'create Pod') throw new KubeError(httpStatus.forbidden, 'over quota')
  })
  await apply(setOf([podOf('p-0')]))
  expect(set().status?.conditions).toMatchObject([
    { type: 'Error', status: 'True', message: 'Cannot create or update pod p-0: over quota' },
  ])
  isFull = false
  await clock.advance(1000)
  expect([names(), set().status?.conditions]).toEqual([['p-0'], []])
})
