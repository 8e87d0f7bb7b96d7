import { ManualClock, turn } from '@samsa/testkit/by-hand'
import { expect, test, vi } from 'vitest'
import { configMapKind, typeOf } from '../../src/kube/kinds.ts'
import { KubeError } from '../../src/kube/kube-error.ts'
import { Informer } from '../../src/runtime/informer.ts'
import { memoryContext } from '../support/index.ts'

async function setUp() {
  const clock = new ManualClock()
  const context = memoryContext(clock)
  const { api } = context
  const put = (name: string, value = '') => {
    const metadata = { namespace: 'n', name }
    return api.apply(configMapKind, { ...typeOf(configMapKind), metadata, data: { value } })
  }
  for (const name of ['a', 'b', 'c']) await put(name)
  const [list, watch] = [vi.spyOn(api, 'list'), vi.spyOn(api, 'watch')]
  const changes: string[] = []
  const informer = new Informer(context, {
    kind: configMapKind,
    scope: {},
    keep: (object) => object,
    onChange: (now, before) =>
      changes.push(`${before?.metadata.name ?? ''}>${now?.metadata.name ?? ''}`),
  })
  await informer.synced
  await turn()
  expect(changes.splice(0)).toEqual(['>a', '>b', '>c'])
  return { clock, api, put, list, watch, changes, informer }
}

test('an ended watch resumes from its last event without a new list', async () => {
  const { clock, api, put, list, changes } = await setUp()
  await put('a', 'new')
  await clock.advance(5000)
  api.endWatches()
  await put('d')
  await turn()
  await clock.advance(0)
  expect(changes).toEqual(['a>a', '>d'])
  expect(list).toHaveBeenCalledOnce()
})

test('after the resource version expires, only the differences are reported', async () => {
  const { clock, api, put, changes, informer } = await setUp()
  api.endWatches({ forgets: true })
  await put('a', 'new')
  await api.delete(configMapKind, { namespace: 'n', name: 'b' })
  await turn()
  await clock.advance(1000)
  expect(changes).toEqual(['b>', 'a>a'])
  expect(informer.get('n/a')?.data).toEqual({ value: 'new' })
})

test.each([
  [504, 2],
  [0, 1],
])('after a watch fails with status %i there have been %i lists', async (status, lists) => {
  const { clock, api, list, watch } = await setUp()
  watch.mockImplementationOnce(() => ({
    ended: Promise.reject(new KubeError(status, '')),
    close() {},
  }))
  api.endWatches()
  await turn()
  await clock.advance(1000)
  expect(list).toHaveBeenCalledTimes(lists)
})

test('watches that end immediately are retried with backoff, and none starts after stop', async () => {
  const { clock, api, watch, informer } = await setUp()
  watch.mockImplementation(() => ({ ended: Promise.resolve(), close() {} }))
  api.endWatches()
  await turn()
  await clock.advance(60_000)
  expect(watch.mock.calls.length).toBeLessThan(20)
  informer.stop()
  expect(clock.timerCount).toBe(0)
})
