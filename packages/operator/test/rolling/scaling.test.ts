import { isoTime } from '@samsa/base'
import { expect, test } from 'vitest'
import { claimKind, storageClassKind, typeOf } from '../../src/kube/kinds.ts'
import { httpStatus } from '../../src/kube/kube-error.ts'
import { nodePoolKind } from '../../src/resources/kinds.ts'
import { kafka, pool, Story } from '../cluster/fixture.ts'
import { restartsOf, warningOf } from './fixture.ts'

test('a claim is expanded if its storage class allows it, and keeps a manually raised size', async () => {
  const story = new Story()
  const storage = { type: 'persistent-claim', size: '1Gi', class: 'fast' } as const
  await story.apply(pool('a', { storage }), kafka())
  const claim = () => story.api.all(claimKind)[0]!
  const size = () => claim().spec.resources.requests.storage
  await story.change(nodePoolKind, 'a', { spec: { storage: { size: '2Gi' } } })
  expect(warningOf(story, 'PvcResizingWarning')).toContain('data-my-a-0 at 1Gi (storage class fast')

  const metadata = { name: 'fast' }
  await story.api.create(storageClassKind, {
    ...typeOf(storageClassKind),
    metadata,
    allowVolumeExpansion: true,
  })
  story.failing.set('patch PersistentVolumeClaim', httpStatus.forbidden)
  await story.pass(120_000)
  expect([size(), story.condition()?.type]).toEqual(['1Gi', 'Ready'])
  story.failing.clear()
  expect(await restartsOf(story, () => story.pass(120_000))).toEqual([])
  expect([size(), warningOf(story, 'PvcResizingWarning')]).toEqual(['2Gi', undefined])

  await story.change(claimKind, 'data-my-a-0', {
    spec: { resources: { requests: { storage: '5Gi' } } },
  })
  expect(size()).toBe('5Gi')
  const lastTransitionTime = isoTime(story.clock.wallMs())
  const conditions = [{ type: 'FileSystemResizePending', status: 'True', lastTransitionTime }]
  const restarts = await restartsOf(story, async () => {
    await story.api.setStatus(claimKind, claim(), { phase: 'Bound', conditions })
    await story.clock.advance(5000)
  })
  expect(restarts).toEqual(['my-a-0'])
})

test("the volume of a controller's metadata log stays until the node has moved the log", async () => {
  const story = new Story()
  const [old, next] = [0, 1].map((id) => ({ id, type: 'persistent-claim', size: '1Gi' }) as const)
  const voters = pool('a', {
    roles: ['controller'],
    storage: { type: 'jbod', volumes: [old!, next!] },
  })
  await story.apply(voters, pool('b', { roles: ['broker'] }), kafka())
  const marked = { ...next, kraftMetadata: 'shared' }
  story.kubelet.hold('my-a-0', { phase: 'Pending' })
  await story.change(nodePoolKind, 'a', { spec: { storage: { volumes: [old, marked] } } })
  const remove = () => story.change(nodePoolKind, 'a', { spec: { storage: { volumes: [marked] } } })
  expect(await restartsOf(story, remove)).toEqual([])
  expect(warningOf(story, 'KafkaStorage')).toContain('may hold the metadata log until pod my-a-0')
  story.kubelet.release('my-a-0')
  expect(await restartsOf(story, () => story.settle())).toEqual(['my-a-0'])
})

test('a volume whose claims were never bound can be removed while a pod waits for it', async () => {
  const story = new Story()
  const volumes = [0, 1].map((id) => ({ id, type: 'persistent-claim', size: '1Gi' }) as const)
  await story.apply(pool('a', { storage: { type: 'jbod', volumes } }), kafka())
  story.kubelet.hold('my-a-0', { phase: 'Pending' })
  await story.settle()
  await story.api.setStatus(claimKind, story.api.all(claimKind)[1]!, { phase: 'Pending' })
  const change = () =>
    story.change(nodePoolKind, 'a', { spec: { storage: { volumes: [volumes[0]] } } })
  expect(await restartsOf(story, change)).toEqual(['my-a-0'])
})
