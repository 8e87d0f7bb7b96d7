import { expect, test } from 'vitest'
import { configMapKind } from '../../src/kube/kinds.ts'
import { kafkaKind } from '../../src/resources/kinds.ts'
import { cluster, kafka, pool, readyStory, Story } from './fixture.ts'

const RESYNC_MS = 120_000
const NAME = 'transaction.version'

const featureOf = (story: Story) => story.kafka.memoryOf(cluster).features.get(NAME)!
const warningsOf = (story: Story) =>
  story.status()?.conditions?.filter(({ reason }) => reason === 'FeatureUpdateFailed')

test('transaction.version is raised only after all nodes run a release that supports it', async () => {
  const story = new Story()
  featureOf(story).levelMax = 0
  await story.apply(pool('dual'), kafka())
  expect([featureOf(story).level, warningsOf(story)]).toEqual([0, []])

  story.kubelet.hold('my-dual-0')
  await story.change(kafkaKind, 'my', { spec: { kafka: { image: 'samsa:newer' } } })
  featureOf(story).levelMax = 2
  await story.pass(RESYNC_MS)
  expect(featureOf(story).level).toBe(0)
  story.kubelet.release('my-dual-0')
  await story.settle()
  expect(featureOf(story).level).toBe(2)
})

test('a pinned metadataVersion keeps the levels at the defaults of that version', async () => {
  const story = new Story()
  await story.apply(pool('dual'), kafka({ kafka: { metadataVersion: '4.0-IV1' } }))
  const { features } = story.kafka.memoryOf(cluster)
  expect([features.get('group.version')?.level, featureOf(story).level]).toEqual([1, 0])
  await story.change(kafkaKind, 'my', { spec: { kafka: { metadataVersion: '4.0-IV2' } } })
  expect(featureOf(story).level).toBe(2)
})

test('a level that an administrator lowered stays low, also after an operator restart', async () => {
  const story = await readyStory()
  expect(featureOf(story).level).toBe(2)
  featureOf(story).level = 0
  await story.stopOperator()
  story.startOperator()
  await story.change(kafkaKind, 'my', { spec: { kafka: { image: 'samsa:newer' } } })
  expect([featureOf(story).level, story.condition()?.type]).toEqual([0, 'Ready'])
})

test('a rejected level gives a warning and is retried', async () => {
  const story = new Story()
  const { refusedKeys } = story.kafka.memoryOf(cluster)
  refusedKeys.add(NAME)
  await story.apply(pool('dual'), kafka())
  expect(warningsOf(story)?.[0]?.message).toContain(`Cannot raise ${NAME} to 2: Not so`)
  expect(story.condition()?.type).toBe('Ready')
  refusedKeys.clear()
  await story.pass(RESYNC_MS)
  expect([featureOf(story).level, warningsOf(story)]).toEqual([2, []])
})

test('version 4.3.1 keeps metadata.version at 4.3 through an image upgrade, until version is raised', async () => {
  const story = new Story()
  await story.apply(pool('dual'), kafka({ kafka: { version: '4.3.1' } }))
  await story.change(kafkaKind, 'my', { spec: { kafka: { image: 'samsa:newer' } } })
  expect(story.kafka.memoryOf(cluster).featureLevel).toBe(30)
  await story.change(kafkaKind, 'my', { spec: { kafka: { version: '4.4.0' } } })
  expect(story.kafka.memoryOf(cluster).featureLevel).toBe(33)
})

test('a new cluster is ready at the newest level, with a ConfigMap that older images can read', async () => {
  const story = await readyStory()
  expect(story.status()?.kafkaMetadataVersion).toBe('4.4-IV2')
  const versions = story.api
    .all(configMapKind)
    .flatMap(({ data }) => data?.['metadata.version'] ?? [])
  expect(new Set(versions)).toEqual(new Set(['4.3-IV0']))
})
