import { leaderEpoch } from '@samsa/base'
import { expect, test } from 'vitest'
import { type Cluster, type ClusterOptions, inCluster } from './support/cluster.ts'

/** Simulation options that slow down writes and truncations, so that tests can observe them in flight. */
const slowly: ClusterOptions = {
  settings: { diskWriteUs: { low: 3000, high: 9000 }, diskSyncUs: { low: 3000, high: 9000 } },
  logLimits: { writeNowBytesMax: 0 },
}

/** Runs the callback at many different moments while a follower is writing or truncating its log. */
async function atAnyMoment(meanwhile: (cluster: Cluster) => Promise<void>): Promise<void> {
  for (let delayMs = 0; delayMs < 60; delayMs += 2) {
    const scenario = async (cluster: Cluster): Promise<void> => {
      const [leader, follower] = [cluster.brokers[0]!, cluster.brokers[1]!]
      await leader.fill(1, 3)
      await follower.fill(1, 2)
      await follower.fill(2, 5)
      follower.partition.highWatermark = follower.log.logEndOffset
      leader.lead(3)
      await leader.write(3)
      leader.partition.highWatermark = leader.log.logEndOffset
      follower.follow(leader, 3)
      await cluster.pass(delayMs)
      await meanwhile(cluster)
    }
    await inCluster(2, scenario, { ...slowly, seed: delayMs })
  }
}

test('once a log is released, replication neither appends to it nor truncates it', async () => {
  const waits: number[] = []
  await atAnyMoment(async ({ brokers: [, follower], clock, pass }) => {
    const { followers, partition } = follower!
    const sinceMs = clock.monotonicMs()
    const { highWatermark: before } = partition
    await new Promise<void>((resolve) => followers.unfollow(partition, resolve))
    waits.push(Math.round(clock.monotonicMs() - sinceMs))
    const { highWatermark } = partition
    const content = await follower!.content()
    expect(highWatermark).toBeLessThanOrEqual(Math.min(before, follower!.log.logEndOffset))
    await pass(300)
    expect(await follower!.content()).toEqual(content)
    expect(partition.highWatermark).toBe(highWatermark)
  })
  // Check that the test covered both cases: runs in which the follower fetcher was still using the log when it was
  // stopped, and runs in which it was not.
  expect(waits).toContain(0)
  expect(Math.max(...waits)).toBeGreaterThan(3)
})

test('a newer epoch of the same leader, or of another one, takes over at any moment', async () => {
  await atAnyMoment(async ({ brokers, until }) => {
    const [leader, follower] = [brokers[0]!, brokers[1]!]
    follower.follow(leader, 4)
    follower.follow(leader, 5)
    leader.lead(5)
    await leader.write(2)
    await until(() => follower.partition.highWatermark === leader.log.logEndOffset)
    expect(await follower.content()).toEqual(await leader.content())
  })
})

test('a log that is followed again before its release is released first', async () => {
  await atAnyMoment(async ({ brokers, until }) => {
    const [leader, follower] = [brokers[0]!, brokers[1]!]
    const { followers, partition } = follower
    const released: string[] = []
    followers.unfollow(partition, () => released.push('one'))
    followers.follow(partition, leader.id)
    followers.unfollow(partition, () => released.push('two'))
    followers.follow(partition, leader.id)
    await until(() => partition.highWatermark === leader.log.logEndOffset)
    expect(released).toEqual(['one', 'two'])
    expect(await follower.content()).toEqual(await leader.content())
  })
})

test("a former leader's in-flight appends are not mistaken for the new leader's records", async () => {
  await inCluster(
    2,
    async ({ brokers, until }) => {
      const [leader, follower] = [brokers[0]!, brokers[1]!]
      await leader.fill(1, 5)
      await follower.fill(1, 5)
      // Simulate a gap left by compaction in the new leader's log, at the offset of the former leader's last
      // record.
      leader.log.assignEpochStartOffset(leaderEpoch(2), leader.log.logEndOffset)
      await leader.replicate(2, 8)
      void follower.fill(1, 1)
      leader.lead(3)
      follower.follow(leader, 3)
      await until(() => follower.partition.highWatermark === 9)
      expect(await follower.content()).toEqual(await leader.content())
    },
    slowly,
  )
})

test('replication of a log whose directory fails ends quietly, and the log is released', async () => {
  await atAnyMoment(async ({ brokers: [leader, follower], logger, pass }) => {
    const { followers, partition } = follower!
    follower!.host.volume.inject({ operation: 'write', code: 'DISK_IO' })
    await leader!.write(1)
    await pass(3000)
    await new Promise<void>((resolve) => followers.unfollow(partition, resolve))
    expect(logger.lines.filter((line) => !line.includes('truncated log'))).toEqual([])
  })
})

test('after close, followers start no new work but still release logs', async () => {
  await atAnyMoment(async ({ brokers: [leader, follower], pass }) => {
    const { followers, partition, wheel } = follower!
    followers.close()
    wheel.close()
    followers.follow(partition, leader!.id)
    await new Promise<void>((resolve) => followers.unfollow(partition, resolve))
    // Wait for Fetch requests that were already sent to reach the leader.
    await pass(20)
    const { length } = leader!.service.fetches
    const content = await follower!.content()
    await pass(1000)
    expect(leader!.service.fetches).toHaveLength(length)
    expect(await follower!.content()).toEqual(content)
  })
})

test('a partition that is not followed is released immediately, and has no lag', async () => {
  await inCluster(1, async ({ brokers: [broker] }) => {
    const { followers, partition } = broker!
    let isDone = false
    followers.unfollow(partition, () => (isDone = true))
    expect(isDone).toBe(true)
    expect(followers.lag(partition)).toBe(-1)
  })
})
