import { expect, test } from 'vitest'
import { secretKind, serviceKind, typeOf } from '../../src/kube/kinds.ts'
import { kafkaKind, nodePoolKind, podSetKind } from '../../src/resources/kinds.ts'
import { annotation, label } from '../../src/resources/labels.ts'
import { cluster, kafka, named, pool, readyStory, Story } from './fixture.ts'

const pause = (value: string | null) => ({
  metadata: { annotations: { [annotation.pauseReconciliation]: value } },
})

test('a paused cluster reports the pause and is not changed until the annotation is removed', async () => {
  const story = await readyStory()
  const before = story.status()
  await story.change(kafkaKind, cluster.name, { ...pause('true'), spec: { jmxTrans: {} } })
  const writes = await story.writesOf(() => story.remove(serviceKind, 'my-kafka-bootstrap'))
  expect(writes).toEqual(['delete Service kafka/my-kafka-bootstrap'])
  expect(story.status()).toMatchObject({
    ...before,
    conditions: [{ type: 'ReconciliationPaused' }],
  })
  await story.change(kafkaKind, cluster.name, pause(null))
  expect(story.names(serviceKind)).toContain('my-kafka-bootstrap')
  expect(story.condition()?.type).toBe('Ready')
})

test('foreign objects with conflicting names block all writes, and the status lists them', async () => {
  const story = new Story()
  const labels = { [label.cluster]: cluster.name, [label.kind]: 'Kafka' }
  const spec = { selector: { matchLabels: labels }, pods: [] }
  const metadata = { ...named('my-dual'), labels }
  await story.api.create(podSetKind, { ...typeOf(podSetKind), metadata, spec })
  await story.api.create(secretKind, { ...typeOf(secretKind), metadata: named('my-cluster-ca') })
  const writes = await story.writesOf(() => story.apply(kafka(), pool('dual')))
  expect(writes.filter((write) => !/^\w+ Kafka(NodePool)? /.test(write))).toEqual([])
  expect(story.condition()?.reason).toBe('ForeignObjects')
  expect(story.condition()?.message).toContain('StrimziPodSet my-dual, Secret my-cluster-ca.')
  expect(story.status()?.clusterId).toBeUndefined()

  await story.api.delete(podSetKind, metadata)
  await story.api.delete(secretKind, named('my-cluster-ca'))
  await story.pass(15_000)
  expect(story.condition()?.type).toBe('Ready')
})

test('a Kafka that is being deleted is not reconciled', async () => {
  const story = await readyStory()
  await story.change(kafkaKind, cluster.name, { metadata: { finalizers: ['slow'] } })
  await story.remove(kafkaKind, cluster.name)
  const writes = await story.writesOf(() => story.remove(serviceKind, 'my-kafka-bootstrap'))
  expect(writes).toEqual(['delete Service kafka/my-kafka-bootstrap'])
})

test("a Kafka is ignored until it matches the operator's selector", async () => {
  const story = new Story({ resourceSelector: 'team=a' })
  await story.apply(kafka(), pool('dual'))
  expect(story.api.writes).toEqual(['apply Kafka kafka/my', 'apply KafkaNodePool kafka/dual'])
  await story.change(kafkaKind, cluster.name, { metadata: { labels: { team: 'a' } } })
  expect(story.condition()?.type).toBe('Ready')
})

test('a Kafka in an unwatched namespace is ignored', async () => {
  const story = new Story({ namespaces: ['one', 'other'] })
  await story.apply(kafka(), pool('dual'))
  expect(story.status()).toBeUndefined()
})

test('a pool reports a missing Kafka or cluster label until that is fixed', async () => {
  const story = new Story()
  const conditions = () => story.api.all(nodePoolKind)[0]?.status?.conditions
  await story.apply({ ...pool('dual'), metadata: named('dual') })
  expect(conditions()?.[0]?.message).toMatch(/^The pool has no label strimzi.io\/cluster/)
  await story.apply(pool('dual'))
  expect(conditions()?.[0]?.reason).toBe('KafkaNotFound')
  expect(conditions()?.[0]?.message).toMatch(/^Kafka my does not exist in namespace kafka/)
  await story.apply(kafka())
  expect(conditions()).toEqual([])
})
