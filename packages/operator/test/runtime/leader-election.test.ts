import { ManualClock, turn } from '@samsa/testkit/by-hand'
import { expect, test } from 'vitest'
import type { KubeApi } from '../../src/kube/api.ts'
import { leaseKind } from '../../src/kube/kinds.ts'
import { LeaderElection } from '../../src/runtime/leader-election.ts'
import { memoryContext } from '../support/index.ts'

const lease = { name: 'l', namespace: 'n', durationMs: 15_000, renewMsMax: 10_000, retryMs: 2000 }

function setUp() {
  const clock = new ManualClock()
  const context = memoryContext(clock)
  const events: string[] = []
  const cutOff = new Set<string>()
  const candidate = (identity: string, passes: Promise<void> = Promise.resolve()) => {
    const api = new Proxy<KubeApi>(context.api, {
      get: (all, method: Exclude<keyof KubeApi, 'dryRun'>) =>
        cutOff.has(identity) ? () => new Promise(() => {}) : all[method].bind(all),
    })
    const election = new LeaderElection({ ...context, api }, { ...lease, identity }, () => {
      events.push(`${identity} leads`)
      return { synced: Promise.resolve(), stop: () => passes }
    })
    void election.lost.then(() => events.push(`${identity} lost`))
    return election
  }
  return { clock, api: context.api, events, cutOff, candidate }
}

test('of two candidates that start together, one leads for as long as it renews', async () => {
  const { clock, api, events, candidate } = setUp()
  const both = [candidate('a'), candidate('b')]
  await turn()
  await clock.advance(60_000)
  expect(events).toEqual(['a leads'])
  expect(both.map((one) => one.isStandingBy)).toEqual([false, true])
  expect(api.all(leaseKind)[0]!.spec.renewTime).toMatch(/\.\d{6}Z$/)
})

test('a leader that gets no responses steps down before another takes over', async () => {
  const { clock, api, events, cutOff, candidate } = setUp()
  candidate('a')
  candidate('b')
  await turn()
  cutOff.add('a')
  await clock.advance(10_000)
  expect(events).toEqual(['a leads', 'a lost'])
  await clock.advance(10_000)
  expect(events).toEqual(['a leads', 'a lost', 'b leads'])
  expect(api.all(leaseKind)[0]!.spec).toMatchObject({ holderIdentity: 'b', leaseTransitions: 1 })
})

test("the timestamps in another candidate's Lease do not make it expire", async () => {
  const { clock, api, events, candidate } = setUp()
  const spec = { holderIdentity: 'a', leaseDurationSeconds: 15, renewTime: '2001-01-01T00:00:00Z' }
  await api.create(leaseKind, { apiVersion: 'v1', kind: 'Lease', metadata: lease, spec })
  candidate('b')
  await turn()
  await clock.advance(14_000)
  expect(events).toEqual([])
  await clock.advance(2000)
  expect(events).toEqual(['b leads'])
})

test('deleting the Lease does not produce two leaders', async () => {
  const { clock, api, events, candidate } = setUp()
  candidate('a')
  await turn()
  await clock.advance(1000)
  candidate('b')
  await turn()
  await clock.advance(1500)
  await api.delete(leaseKind, lease)
  await clock.advance(30_000)
  expect(events).toEqual(['a leads'])
})

test('a leader that stops keeps the lease until its passes have ended, and then hands over at once', async () => {
  const { clock, events, candidate } = setUp()
  const { promise: passes, resolve } = Promise.withResolvers<void>()
  const [leader, next] = [candidate('a', passes), candidate('b')]
  await turn()
  const stopped = leader.stop()
  await clock.advance(20_000)
  expect(events).toEqual(['a leads'])
  resolve()
  await stopped
  await clock.advance(2000)
  expect(events).toEqual(['a leads', 'b leads'])
  await next.stop()
  expect(clock.timerCount).toBe(0)
})

test('a leader keeps the lease although one of its requests hangs', async () => {
  const { clock, events, cutOff, candidate } = setUp()
  candidate('a')
  candidate('b')
  await turn()
  cutOff.add('a')
  await clock.advance(lease.retryMs)
  cutOff.clear()
  await clock.advance(60_000)
  expect(events).toEqual(['a leads'])
})
