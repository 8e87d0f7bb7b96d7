import { sleep } from '@samsa/base'
import { SimulatedBucket } from '@samsa/object-store/simulated'
import { ManualClock } from '@samsa/testkit/by-hand'
import { SeededRandom } from '@samsa/testkit/seeded-random'
import { expect, test } from 'vitest'
import { LOCK_EXPIRY_MS, type LockOptions, type StoreLock, withLock } from '../src/lock.ts'

const LOCKED = { code: 'BACKUP_LOCKED' }

function setUp(seed = 1) {
  const clock = new ManualClock()
  const random = new SeededRandom(seed)
  const bucket = new SimulatedBucket(random)
  const store = { objects: bucket.connect(clock), prefix: 'a/' }
  /** Resolves with the task's result or error. */
  const run = (
    name: string,
    task: (lock: StoreLock) => Promise<unknown>,
    options: Partial<LockOptions> = {},
  ) =>
    withLock(store, { clock, random, holder: { name }, ...options }, task).catch(
      (error: unknown) => error,
    )
  /** Takes the lock with a clock of its own, whose timers never run. */
  const startPaused = async () => {
    const own = new ManualClock()
    const lock = await new Promise<StoreLock>((resolve) => {
      void run('paused', (held) => new Promise(() => resolve(held)), { clock: own })
    })
    return { lock, own }
  }
  return { clock, bucket, run, startPaused, now: () => Promise.resolve(clock.monotonicMs()) }
}

test('of runs that start together, one works and the others name it', async () => {
  for (let seed = 0; seed < 5; seed++) {
    const { clock, bucket, run } = setUp(seed)
    bucket.delayMs = [0, 100]
    const runs = ['x', 'y', 'z'].map((name) =>
      run(name, () => sleep(clock, 60_000).then(() => name)),
    )
    await clock.advance(200_000)
    const results = await Promise.all(runs)
    const winners = results.filter((it) => typeof it === 'string')
    expect(winners).toHaveLength(1)
    for (const error of results.filter((it) => it instanceof Error))
      expect(error.message).toContain(`is locked by ${winners[0]}`)
    expect([bucket.objects.size, clock.timerCount]).toEqual([0, 0])
  }
})

test('a lock expires, and its holder notices even after the next run has ended', async () => {
  const { clock, run, startPaused, now } = setUp()
  const { lock } = await startPaused()
  const waits: unknown[] = []
  await clock.advance(10_000)
  const next = run('next', now, { onWait: (...wait) => waits.push(wait) })
  await clock.advance(0)
  await clock.advance(22_000)
  expect(await next).toBeGreaterThan(LOCK_EXPIRY_MS)
  expect(waits).toEqual([['paused', 20_000]])
  await expect(lock.confirm()).rejects.toMatchObject(LOCKED)
})

test('a lock from the future expires too', async () => {
  const { clock, run, startPaused, now } = setUp()
  clock.advanceWithoutTimers(1e9)
  await startPaused()
  clock.advanceWithoutTimers(-1e9)
  const next = run('next', now)
  await clock.advance(0)
  await clock.advance(LOCK_EXPIRY_MS + 2000)
  expect(await next).toBeGreaterThan(LOCK_EXPIRY_MS)
})

test('the lock of a process that has ended is taken at once', async () => {
  const { run, startPaused, now } = setUp()
  await startPaused()
  expect(await run('next', now, { hasEnded: ({ name }) => name === 'paused' })).toBe(await now())
})

test('a holder that confirms during a takeover keeps the other run waiting', async () => {
  const { clock, bucket, run, startPaused, now } = setUp()
  const { lock, own } = await startPaused()
  for (const each of [clock, own]) each.advanceWithoutTimers(LOCK_EXPIRY_MS)
  const listed = Promise.withResolvers<void>()
  bucket.onRequest = ({ operation }) => {
    if (operation !== 'list') return undefined
    bucket.onRequest = () => undefined
    listed.resolve()
    return 'slow'
  }
  const next = run('next', now)
  await listed.promise
  await lock.confirm()
  const confirmedMs = clock.monotonicMs()
  await clock.advance(2 * LOCK_EXPIRY_MS)
  expect(await next).toBeGreaterThanOrEqual(confirmedMs + LOCK_EXPIRY_MS)
})

test.each([
  [120_000, 'confirmed'],
  [400_000, { code: 'STORE_UNAVAILABLE' }],
])('an outage of the store for %i ms ends as %j', async (outageMs, expected) => {
  const { clock, bucket, run } = setUp()
  const result = run('x', (lock) => {
    bucket.faults = { drop: 1 }
    clock.setTimer(outageMs, () => (bucket.faults = {}))
    return lock.confirm().then(() => 'confirmed')
  })
  await clock.advance(0)
  await clock.advance(outageMs + 5000)
  expect([await result]).toMatchObject([expected])
})
