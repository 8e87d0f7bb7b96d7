import { expect, test } from 'vitest'
import { claimKind, type Kind, podKind, typeOf } from '../../src/kube/kinds.ts'
import type { Labels, Pod } from '../../src/kube/objects.ts'
import { kafkaKind, nodePoolKind, podSetKind } from '../../src/resources/kinds.ts'
import { label } from '../../src/resources/labels.ts'
import { ready } from '../../src/runtime/conditions.ts'
import { kafka, named, pool, Story } from './fixture.ts'

const RECHECK_MS = 15_000

function operatorPod(variables: Labels, image = 'strimzi/operator:1.2.0'): Pod {
  const env = Object.entries(variables).map(([name, value]) => ({ name, value }))
  const owner = {
    apiVersion: 'apps/v1',
    kind: 'ReplicaSet',
    name: 'strimzi-cluster-operator-5d',
    uid: 'set',
  }
  const labels = { [label.kind]: 'cluster-operator', 'pod-template-hash': '5d' }
  return {
    ...typeOf(podKind),
    metadata: {
      name: 'strimzi-cluster-operator-5d-x',
      namespace: 'strimzi',
      labels,
      ownerReferences: [owner],
    },
    spec: { containers: [{ name: 'operator', image, env }] },
  }
}

async function madeByStrimzi(story: Story, kind: Kind, name: string): Promise<void> {
  const labels = { [label.cluster]: 'my', [label.kind]: 'Kafka', [label.name]: 'my-kafka' }
  const spec = { pods: [], resources: { requests: { storage: '1Gi' } } }
  await story.api.create(kind, { ...typeOf(kind), metadata: { ...named(name), labels }, spec })
}

const writesOf = ({ requests }: Story): string[] =>
  requests.filter((request) => !/^(get|list|watch) /.test(request))

test('while Strimzi watches a cluster, only the status is written, and says what to stop', async () => {
  const story = new Story()
  const { metadata } = await story.api.create(
    podKind,
    operatorPod({ STRIMZI_NAMESPACE: 'other, kafka' }),
  )
  await story.apply(kafka(), pool('dual'))
  expect(story.condition()).toMatchObject({ type: 'NotReady', reason: 'OtherOperator' })
  expect(story.condition()?.message).toContain(
    'kubectl -n strimzi scale deployment strimzi-cluster-operator --replicas 0',
  )
  expect(writesOf(story)).toEqual(['status Kafka'])

  await story.api.delete(podKind, metadata)
  await story.pass(RECHECK_MS)
  expect(story.status()?.conditions?.filter(({ reason }) => reason === 'OtherOperator')).toEqual([])
  expect(story.condition()?.type).toBe('Ready')
})

test.each([
  ['watches its own namespace', operatorPod({})],
  [
    'selects other resources',
    operatorPod({ STRIMZI_NAMESPACE: '*', STRIMZI_CUSTOM_RESOURCE_SELECTOR: 'by=strimzi' }),
  ],
  ['runs our image', operatorPod({ STRIMZI_NAMESPACE: '*' }, 'samsa:test')],
])('an operator that %s does not block reconciliation', async (_, pod) => {
  const story = new Story()
  await story.api.create(podKind, pod)
  await story.apply(pool('dual'), kafka())
  expect(story.condition()?.type).toBe('Ready')
})

test('a cluster run by Strimzi from an unwatched namespace keeps its Ready condition and gets one warning', async () => {
  const story = new Story()
  await story.stopOperator()
  await madeByStrimzi(story, podSetKind, 'my-dual')
  await story.api.apply(nodePoolKind, pool('dual'))
  const theirs = { conditions: [ready], observedGeneration: 1, kafkaVersion: '4.2.0' }
  await story.api.setStatus(kafkaKind, await story.api.apply(kafkaKind, kafka()), theirs)
  const writes = await story.writesOf(async () => {
    story.startOperator()
    await story.pass(3 * RECHECK_MS)
  })
  expect(writes).toEqual(['status Kafka kafka/my'])
  expect(story.status()).toMatchObject({
    ...theirs,
    conditions: [ready, { type: 'Warning', reason: 'OtherOperator' }],
  })
})

test('volumes left by Strimzi are rejected by name, and no pod mounts them', async () => {
  const story = new Story()
  await madeByStrimzi(story, claimKind, 'data-my-dual-0')
  await story.apply(kafka(), pool('dual'))
  expect(story.condition()).toMatchObject({
    reason: 'ApacheKafkaVolumes',
    message: expect.stringContaining('data-my-dual-0'),
  })
  expect(writesOf(story)).toEqual(['status Kafka'])
})
