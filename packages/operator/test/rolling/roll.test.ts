import { expect, test } from 'vitest'
import { claimKind, eventKind, podKind } from '../../src/kube/kinds.ts'
import { httpStatus } from '../../src/kube/kube-error.ts'
import { podSetKind } from '../../src/resources/kinds.ts'
import { annotation } from '../../src/resources/labels.ts'
import { cluster, kafka, named, pool, readyStory, Story } from '../cluster/fixture.ts'
import { changeSpec, restartsOf } from './fixture.ts'

const annotated = (name: string) => ({ metadata: { annotations: { [name]: 'true' } } })

test('a rolling restart waits for the ISR, ignores lagging brokers, and ends with preferred leaders', async () => {
  const story = new Story()
  await story.apply(pool('a'), pool('b', { roles: ['broker'], replicas: 2 }), kafka())
  const memory = story.kafka.memoryOf(cluster)
  story.kafka.setTopic(
    cluster,
    'orders',
    [
      [0, 1, 2],
      [2, 1, 0],
    ],
    2,
  )
  memory.outOfSync.add(2)
  memory.lagging.add(0)
  expect(await changeSpec(story, { config: { 'num.partitions': 3 } })).toEqual([])
  expect(story.condition()?.message).toBe(
    'Pod my-a-0 cannot be restarted yet: partition orders-0 would fall below min.insync.replicas=2 (replicas 0, 1, 2; ISR 0, 1).',
  )
  memory.outOfSync.clear()
  memory.lagging.clear()
  expect(await restartsOf(story, () => story.pass(500))).toEqual(['my-a-0', 'my-b-1', 'my-b-2'])
  expect(story.condition()?.type).toBe('Ready')
  expect([0, 2].filter((id) => memory.displaced.has(id))).toEqual([])
  const reasons = story.api.all(eventKind).map((event) => event['reason'])
  expect(reasons).toEqual(Array.from({ length: 3 }, () => 'ConfigChangeRequiresRestart'))
})

test('a bad image breaks only one pod, and the correct image restores it', async () => {
  const story = new Story()
  await story.apply(pool('a'), pool('b', { roles: ['broker'] }), kafka())
  story.kubelet.hold('my-a-0', { phase: 'Pending' })
  expect(await changeSpec(story, { image: 'typo' })).toEqual(['my-a-0'])
  expect(await changeSpec(story, { image: null })).toEqual(['my-a-0'])
  story.kubelet.release('my-a-0')
  expect(await restartsOf(story, () => story.settle())).toEqual([])
  expect(story.condition()?.type).toBe('Ready')
})

test('a node is restarted only when it has recovered its logs', async () => {
  const story = await readyStory()
  story.kubelet.hold('my-dual-0')
  story.kafka.recovering.add('my-dual-0')
  await story.settle()
  expect(await changeSpec(story, { image: 'newer' })).toEqual([])
  story.kafka.recovering.clear()
  expect(await restartsOf(story, () => story.pass(500))).toEqual(['my-dual-0'])
})

test('annotations restart a pod once, even after a partial failure, and can wipe its volumes', async () => {
  const story = await readyStory()
  const manual = annotated(annotation.manualRollingUpdate)
  story.failing.set('patch StrimziPodSet', httpStatus.none)
  expect(await restartsOf(story, () => story.change(podSetKind, 'my-dual', manual))).toEqual([])
  story.failing.clear()
  expect(await restartsOf(story, () => story.pass(10_000))).toEqual(['my-dual-0'])
  expect(story.api.all(podSetKind)[0]?.metadata.annotations).not.toHaveProperty([
    annotation.manualRollingUpdate,
  ])

  const claim = () => story.api.get(claimKind, named('data-my-dual-0'))
  const before = await claim()
  const empty = () => story.change(podKind, 'my-dual-0', annotated(annotation.deletePodAndClaims))
  expect(await restartsOf(story, empty)).toEqual(['my-dual-0'])
  expect((await claim())?.metadata.uid).not.toBe(before?.metadata.uid)
  expect(story.condition()?.type).toBe('Ready')
})
