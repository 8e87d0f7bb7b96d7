import { offset } from '@samsa/base'
import type { FetchRequestTopicPartition } from '@samsa/protocol'
import { expect, test } from 'vitest'
import { inCluster } from './support/cluster.ts'

test("a follower whose log ends before the leader's log start offset restarts its log there", async () => {
  await inCluster(2, async ({ brokers, logger, until }) => {
    const [leader, follower] = [brokers[0]!, brokers[1]!]
    await leader.fill(1, 30)
    await follower.fill(1, 10)
    leader.lead(2)
    await leader.log.deleteRecordsBefore(offset(20))
    follower.follow(leader, 2)
    await until(() => follower.log.logEndOffset === 30)
    expect(follower.log.logStartOffset).toBe(20)
    expect(logger.lines.join()).not.toContain('truncated log')
    expect(logger.lines.join()).toContain('restarted log at the leader')
    expect(await follower.content()).toEqual(await leader.content())
  })
})

test('an empty follower copies a log that starts in the middle of a batch', async () => {
  await inCluster(2, async ({ brokers, until }) => {
    const [leader, follower] = [brokers[0]!, brokers[1]!]
    leader.lead(1)
    await leader.writeBatch(10)
    await leader.writeBatch(10)
    await leader.log.deleteRecordsBefore(offset(13))
    follower.follow(leader, 1)
    await until(() => follower.partition.highWatermark === 20)
    expect(follower.log.logStartOffset).toBe(13)
  })
})

test("a follower's log start offset advances with the leader's, and is reported to the leader", async () => {
  await inCluster(2, async ({ brokers, until }) => {
    const [leader, follower] = [brokers[0]!, brokers[1]!]
    leader.lead(1)
    await leader.write(10)
    follower.follow(leader, 1)
    await until(() => follower.partition.highWatermark === 10)
    await leader.log.deleteRecordsBefore(offset(7))
    const lines = (): FetchRequestTopicPartition[] =>
      leader.service.fetches.flatMap(({ topics }) => topics.flatMap((topic) => topic.partitions))
    await until(() => lines().at(-1)!.logStartOffset === 7)
    expect(follower.log.logStartOffset).toBe(7)
  })
})

test('a log that lost its epochs is not truncated to the high watermark, and still finds where it diverges', async () => {
  await inCluster(2, async ({ brokers, until }) => {
    const [leader, follower] = [brokers[0]!, brokers[1]!]
    await leader.fill(1, 10)
    await leader.fill(3, 5)
    await follower.fill(1, 10)
    await follower.fill(2, 5)
    await follower.loseEpochs()
    expect(follower.log.latestLeaderEpoch).toBe(-1)
    leader.lead(4)
    follower.follow(leader, 4)
    await until(() => follower.partition.highWatermark === 15)
    expect(await follower.content()).toEqual(await leader.content())
  })
})

test('a diverged follower catches up with a leader whose log starts in the middle of a batch', async () => {
  await inCluster(2, async ({ brokers, pass }) => {
    const [leader, follower] = [brokers[0]!, brokers[1]!]
    await leader.fill(1, 10)
    await follower.fill(1, 15)
    leader.lead(2)
    await leader.writeBatch(10)
    await leader.log.deleteRecordsBefore(offset(13))
    follower.follow(leader, 2)
    await pass(2000)
    expect(await follower.content()).toEqual(await leader.content())
    expect(follower.log.logStartOffset).toBe(13)
  })
})

test('a follower whose disk is full deletes the records that its leader has deleted', async () => {
  await inCluster(2, async ({ brokers, pass, until }) => {
    const [leader, follower] = [brokers[0]!, brokers[1]!]
    leader.lead(1)
    await leader.write(10)
    follower.follow(leader, 1)
    await until(() => follower.partition.highWatermark === 10)
    const full = follower.host.volume.inject({
      operation: 'write',
      code: 'DISK_FULL',
      times: Infinity,
    })
    await leader.write(1)
    await until(() => full.hits > 0)
    await leader.log.deleteRecordsBefore(offset(7))
    await pass(2000)
    expect([follower.log.logStartOffset, follower.log.logEndOffset]).toEqual([7, 10])
    full.remove()
    await until(() => follower.log.logEndOffset === 11)
  })
})
