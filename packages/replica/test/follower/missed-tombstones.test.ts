import { offset } from '@samsa/base'
import { expect, test } from 'vitest'
import { type Cluster, inCluster } from './support/cluster.ts'
import type { TestBroker } from './support/test-broker.ts'

const RETENTION_MS = 10_000
const OLD_MS = 1000

/** Runs a scenario on three brokers with compacted logs, where each fetch returns only one batch. */
function withCompactedLogs(
  run: (cluster: Cluster) => Promise<void>,
  retentionMs = RETENTION_MS,
): Promise<void> {
  const logConfig = { isCompacted: true, deleteRetentionMs: retentionMs }
  return inCluster(3, run, { logConfig, config: { 'replica.fetch.max.bytes': 1 } })
}

async function fill(
  broker: TestBroker,
  offsets: readonly number[],
  timestamp = OLD_MS,
): Promise<void> {
  for (const at of offsets) await broker.replicate(1, at, timestamp)
}

/** Makes a test broker the leader, treating all its records as committed without waiting for a follower. */
function lead(leader: TestBroker, epoch: number): void {
  leader.partition.highWatermark = leader.log.logEndOffset
  leader.lead(epoch)
}

test('a follower with an old log copies it again if the leader has compacted past its end', () =>
  withCompactedLogs(async ({ brokers, until }) => {
    const [leader, follower] = [brokers[0]!, brokers[1]!]
    await fill(leader, [1, 2, 4, 6])
    await fill(follower, [0, 1])
    lead(leader, 2)
    follower.follow(leader, 2)
    await until(() => follower.log.logEndOffset === 7)
    expect(await follower.content()).toEqual(await leader.content())
    expect(follower.markedAt).toEqual([3])
  }))

test.for([
  ['its last batch is recent', [1, 4], true],
  ['the leader has compacted only below its end', [1, 2, 3, 4], false],
] as const)('a follower keeps its log if %s', ([, offsets, isRecent]) =>
  withCompactedLogs(async ({ brokers, clock, until }) => {
    const [leader, follower] = [brokers[0]!, brokers[1]!]
    await fill(leader, offsets)
    await fill(follower, [0, 1], isRecent ? clock.wallMs() : OLD_MS)
    lead(leader, 2)
    follower.follow(leader, 2)
    await until(() => follower.log.logEndOffset === 5)
    expect(follower.markedAt).toEqual([])
  }),
)

test.for([
  [100, []],
  [RETENTION_MS, [2]],
] as const)(
  'a follower that was caught up %i ms before a gap discards its log at %j',
  ([ms, markedAt]) =>
    withCompactedLogs(async ({ brokers, pass, until }) => {
      const [leader, follower] = [brokers[0]!, brokers[1]!]
      await fill(leader, [0, 1])
      lead(leader, 1)
      follower.follow(leader, 1)
      await until(() => follower.partition.highWatermark === 2)
      follower.host.freeze(ms)
      await fill(leader, [4])
      await pass(ms)
      await until(() => follower.log.logEndOffset === 5)
      expect(follower.markedAt).toEqual(markedAt)
    }),
)

test('a follower that truncates already compacted records copies the older values again', () =>
  withCompactedLogs(async ({ brokers, until }) => {
    const [leader, follower] = [brokers[0]!, brokers[1]!]
    await fill(leader, [0, 1])
    await fill(follower, [1, 2, 3])
    Object.defineProperty(follower.log, 'firstDirtyOffset', { value: 3 })
    lead(leader, 2)
    await leader.write()
    follower.follow(leader, 2)
    await until(() => follower.log.latestLeaderEpoch === 2)
    expect(await follower.content()).toEqual(await leader.content())
  }))

test.for([0, 2, 3])(
  "a new leader's outdated high watermark of %i does not make a follower count as caught up",
  (highWatermark) =>
    withCompactedLogs(async ({ brokers, until }) => {
      const [leader, follower] = [brokers[0]!, brokers[1]!]
      await fill(leader, [1, 2, 6])
      await fill(follower, [0, 1])
      leader.partition.highWatermark = offset(highWatermark)
      leader.lead(2, 2)
      follower.follow(leader, 2)
      await until(() => follower.log.logEndOffset === 7)
      expect(await follower.content()).toEqual(await leader.content())
      expect(follower.markedAt).toEqual([3])
    }),
)

test('having caught up with a deposed leader does not count under the next one', () =>
  withCompactedLogs(async ({ brokers, until }) => {
    const [deposed, follower, leader] = [brokers[0]!, brokers[1]!, brokers[2]!]
    await fill(deposed, [0, 1])
    await fill(leader, [1, 4])
    lead(deposed, 1)
    follower.follow(deposed, 1)
    await until(() => follower.partition.highWatermark === 2)
    lead(leader, 2)
    follower.follow(leader, 2)
    await until(() => follower.log.logEndOffset === 5)
    expect(await follower.content()).toEqual(await leader.content())
  }))

test.for(['the ISR', 'a leader change'])(
  'the copy after a truncation of cleaned records is not forgotten if %s delays it',
  (cause) =>
    withCompactedLogs(async ({ brokers, pass, until }) => {
      const [leader, follower] = [brokers[0]!, brokers[1]!]
      await fill(leader, [0, 1])
      await fill(follower, [1, 2, 3])
      const log = follower.log as unknown as { setFirstDirtyOffset(at: number): Promise<void> }
      await log.setFirstDirtyOffset(3)
      lead(leader, 2)
      await leader.write()
      follower.isElectable = cause === 'the ISR'
      const truncateTo = follower.log.truncateTo.bind(follower.log)
      follower.log.truncateTo = async (at) => {
        follower.log.truncateTo = truncateTo
        await truncateTo(at)
        lead(leader, 3)
        follower.follow(leader, 3)
      }
      follower.follow(leader, 2)
      await pass(1000)
      follower.isElectable = false
      await until(() => follower.log.latestLeaderEpoch === 2)
      expect(await follower.content()).toEqual(await leader.content())
    }),
)

test('a member of the ISR or ELR neither discards its log nor appends past the gap', () =>
  withCompactedLogs(async ({ brokers, logger, until }) => {
    const [leader, follower] = [brokers[0]!, brokers[1]!]
    await fill(leader, [1, 4])
    await fill(follower, [0, 1])
    follower.isElectable = true
    lead(leader, 2)
    follower.follow(leader, 2)
    await until(() => logger.lines.includes('warn cannot replicate partition'))
    expect([follower.log.logEndOffset, follower.markedAt]).toEqual([2, []])
    follower.isElectable = false
    await until(() => follower.log.logEndOffset === 5)
    expect(await follower.content()).toEqual(await leader.content())
  }))

test('a copy that is slower than delete.retention.ms starts again once, then ends with a warning', () =>
  withCompactedLogs(async ({ brokers, logger, until }) => {
    const [leader, follower] = [brokers[0]!, brokers[1]!]
    await fill(leader, [1, 3, 5, 7])
    lead(leader, 2)
    follower.follow(leader, 2)
    await until(() => follower.log.logEndOffset === 8)
    expect(follower.markedAt).toEqual([2])
    expect(logger.lines.filter((line) => line.includes('may keep deleted keys'))).toHaveLength(1)
  }, 0))

test('a copy starts again under another leader, which may have compacted earlier', () =>
  withCompactedLogs(async ({ brokers, until }) => {
    const [first, follower, second] = [brokers[0]!, brokers[1]!, brokers[2]!]
    await fill(
      first,
      Array.from({ length: 40 }, (_, index) => index),
    )
    await fill(second, [39])
    lead(first, 2)
    follower.follow(first, 2)
    await until(() => follower.log.logEndOffset > 0)
    lead(second, 3)
    follower.follow(second, 3)
    await until(() => follower.log.logEndOffset === 40)
    expect(await follower.content()).toEqual(await second.content())
  }))

test('a log that has to be copied again is kept while its leader does not respond', async () => {
  await inCluster(2, async ({ brokers, pass, until }) => {
    const [leader, follower] = [brokers[0]!, brokers[1]!]
    await leader.fill(1, 5)
    await follower.fill(1, 10)
    follower.needsRecopy = true
    follower.follow(leader, 2)
    await pass(3000)
    expect(follower.log.logEndOffset).toBe(10)
    leader.lead(2)
    await until(() => !follower.needsRecopy && follower.log.logEndOffset === 5)
    expect(await follower.content()).toEqual(await leader.content())
  })
})
