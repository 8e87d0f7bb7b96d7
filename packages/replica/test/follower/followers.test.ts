import { expect, test } from 'vitest'
import { type Cluster, inCluster } from './support/cluster.ts'
import type { TestPartition } from './support/test-broker.ts'

test("a follower has its leader's log byte for byte, and learns the high watermark", async () => {
  await inCluster(2, async ({ brokers: [leader, follower], until }) => {
    leader!.lead(1)
    await leader!.write(100)
    follower!.follow(leader!, 1)
    await until(() => follower!.log.logEndOffset === 100)
    expect(await follower!.content()).toEqual(await leader!.content())
    await until(() => follower!.partition.highWatermark === 100)
    await leader!.write()
    await until(() => follower!.partition.highWatermark === 101)
    expect(follower!.followers.lag(follower!.partition)).toBe(0)
  })
})

test('replication releases a log before it becomes leader, and other replicas follow the new leader', async () => {
  await inCluster(3, async ({ brokers: [one, two, three], until }) => {
    one!.lead(1)
    await one!.write(50)
    two!.follow(one!, 1)
    three!.follow(one!, 1)
    await until(() => two!.log.logEndOffset > 0)
    two!.lead(2)
    one!.follow(two!, 2)
    three!.follow(two!, 2)
    await two!.write(10)
    const end = two!.log.logEndOffset
    await until(() => [one, three].every((it) => it!.log.logEndOffset === end))
    expect(await one!.content()).toEqual(await two!.content())
    expect(await three!.content()).toEqual(await two!.content())
  })
})

test('partitions are redistributed when num.replica.fetchers changes', async () => {
  const scenario = async ({ brokers: [leader, follower], until }: Cluster): Promise<void> => {
    const sessionsBegun = (): number =>
      leader!.service.fetches.filter(({ sessionEpoch }) => sessionEpoch === 0).length
    const catchUp = async (): Promise<void> => {
      for (const partition of leader!.partitions) await leader!.write(1, partition)
      const [{ log }] = leader!.partitions as [TestPartition]
      const isLevel = ({ log: own }: TestPartition): boolean =>
        own.logEndOffset === log.logEndOffset
      await until(() => follower!.partitions.every(isLevel))
    }
    leader!.lead(1)
    follower!.follow(leader!, 1)
    await catchUp()
    expect(sessionsBegun()).toBe(1)
    follower!.config.set('num.replica.fetchers', 3)
    await catchUp()
    expect(sessionsBegun()).toBe(3)
  }
  await inCluster(2, scenario, { partitions: 6 })
})
