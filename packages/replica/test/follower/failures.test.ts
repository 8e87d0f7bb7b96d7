import { ErrorCode, fetchResponse, recordsOf } from '@samsa/protocol'
import { expect, test } from 'vitest'
import { type Cluster, inCluster } from './support/cluster.ts'
import type { TestBroker } from './support/test-broker.ts'

/** Sets up a leader with ten records and a caught-up follower. */
async function caughtUp({ brokers, until }: Cluster): Promise<[TestBroker, TestBroker]> {
  const [leader, follower] = [brokers[0]!, brokers[1]!]
  leader.lead(1)
  await leader.write(10)
  follower.follow(leader, 1)
  await until(() => follower.partition.highWatermark === 10)
  return [leader, follower]
}

test.each([500, 3000, 9000])(
  'a leader whose process restarts after %i ms is found within 100 ms of its port opening',
  async (awayMs) => {
    await inCluster(2, async (cluster) => {
      const [leader, follower] = await caughtUp(cluster)
      leader.host.kill()
      await cluster.pass(awayMs)
      leader.host.restart()
      await leader.start()
      leader.lead(1)
      await leader.write(1)
      expect(await cluster.until(() => follower.log.logEndOffset === 11)).toBeLessThan(100)
      const lines = ['warn cannot fetch from leader', 'info fetching from leader has recovered']
      const expectedLines = awayMs > 5000 ? lines : []
      await cluster.until(() => cluster.logger.lines.length === expectedLines.length)
      expect(cluster.logger.lines).toEqual(expectedLines)
    })
  },
)

test.each([5, 300])(
  'a leader that returns in a new epoch %i s after a power failure is found within 150 ms',
  async (awaySeconds) => {
    await inCluster(2, async (cluster) => {
      const [leader, follower] = await caughtUp(cluster)
      leader.host.kill('keepAll')
      await cluster.pass(awaySeconds * 1000)
      leader.host.restart()
      await leader.start()
      leader.lead(2)
      await leader.write(1)
      follower.follow(leader, 2)
      expect(await cluster.until(() => follower.log.logEndOffset === 11)).toBeLessThan(150)
    })
  },
)

test('a partition added while the fetch is parked at the leader is fetched within 100 ms', async () => {
  await inCluster(
    2,
    async (cluster) => {
      const [leader, follower] = await caughtUp(cluster)
      const [, other] = follower.partitions
      follower.followers.unfollow(other!, () => {})
      await cluster.pass(1000)
      await leader.write(5, leader.partitions[1])
      follower.followers.follow(other!, leader.id)
      expect(await cluster.until(() => other!.log.logEndOffset === 5)).toBeLessThan(100)
    },
    { partitions: 2 },
  )
})

test('a connection that a middlebox has dropped is abandoned within 2 s', async () => {
  await inCluster(2, async (cluster) => {
    const [leader, follower] = await caughtUp(cluster)
    await cluster.pass(300)
    cluster.simulation.network.silence(leader.host.name, follower.host.name)
    await leader.write(1)
    expect(await cluster.until(() => follower.log.logEndOffset === 11)).toBeLessThan(2000)
    expect(cluster.logger.lines).toEqual([])
  })
})

test('a slow response gets a longer timeout with each retry', async () => {
  await inCluster(2, async (cluster) => {
    const [leader, follower] = await caughtUp(cluster)
    leader.service.delayMs = 10_000
    await leader.write(1)
    expect(await cluster.until(() => follower.log.logEndOffset === 11)).toBeLessThan(60_000)
    await leader.write(1)
    const answeredMs = await cluster.until(() => follower.log.logEndOffset === 12)
    expect(answeredMs).toBeLessThan(21_000)
  })
})

test('transient leader change errors are retried quickly and not logged', async () => {
  const scenario = async (cluster: Cluster): Promise<void> => {
    const { logger, pass, until } = cluster
    const [leader, follower] = await caughtUp(cluster)
    const [, led] = leader.partitions
    led!.isLeading = false
    leader.service.notify()
    // While time passes, the follower keeps fetching partition 0, which has no new records.
    await pass(130)
    led!.isLeading = true
    await leader.write(1, led)
    expect(await until(() => follower.partitions[1]!.log.logEndOffset === 1)).toBeLessThan(150)
    expect(logger.lines).toEqual([])
  }
  await inCluster(2, scenario, { partitions: 2 })
})

test('a broker that persistently is not the leader is logged once, and so is the recovery', async () => {
  await inCluster(2, async (cluster) => {
    const { logger, pass, until } = cluster
    const [leader, follower] = await caughtUp(cluster)
    leader.partition.isLeading = false
    leader.service.notify()
    await pass(30_000)
    expect(logger.lines).toEqual(['warn cannot replicate partition'])
    expect(logger.fields[0]).toMatchObject({ reason: 'NOT_LEADER_OR_FOLLOWER' })
    leader.partition.isLeading = true
    await leader.write(1)
    await until(() => follower.log.logEndOffset === 11)
    expect(logger.lines.slice(1)).toEqual(['info partition replication resumed'])
  })
})

test('a corrupt batch is refetched until it is valid and is logged once, while other partitions continue', async () => {
  await inCluster(
    2,
    async (cluster) => {
      const { logger, pass, until } = cluster
      const [leader, follower] = await caughtUp(cluster)
      leader.service.onResponse = (response) => {
        for (const partition of response.responses.flatMap(({ partitions }) => partitions)) {
          const { records, partitionIndex } = partition
          if (partitionIndex !== 0 || records === null || records.sizeBytes === 0) continue
          const bytes = Buffer.concat(records.pieces)
          bytes[bytes.length - 1]! ^= 1
          partition.records = recordsOf(bytes)
        }
      }
      await leader.write(1)
      await leader.write(5, leader.partitions[1])
      await until(() => follower.partitions[1]!.log.logEndOffset === 5)
      await pass(10_000)
      expect(follower.log.logEndOffset).toBe(10)
      expect(logger.lines).toEqual(['warn cannot replicate partition'])
      leader.service.onResponse = () => {}
      await until(() => follower.log.logEndOffset === 11)
      expect(await follower.content()).toEqual(await leader.content())
    },
    { partitions: 2 },
  )
})

test('a leader that has lost the session gets a new one immediately, and nothing is logged', async () => {
  await inCluster(2, async (cluster) => {
    const { logger, until } = cluster
    const [leader, follower] = await caughtUp(cluster)
    leader.service.forgetSessions()
    await leader.write(1)
    expect(await until(() => follower.log.logEndOffset === 11)).toBeLessThan(600)
    expect(logger.lines).toEqual([])
  })
})

test('a leader that rejects every request is retried less and less often, and is logged once', async () => {
  await inCluster(2, async (cluster) => {
    const { logger, pass } = cluster
    const [leader] = await caughtUp(cluster)
    leader.service.onResponse = (response) => {
      const { CLUSTER_AUTHORIZATION_FAILED: errorCode } = ErrorCode
      Object.assign(response, fetchResponse({ errorCode }))
    }
    await pass(300_000)
    const { length } = leader.service.fetches
    expect(logger.lines).toEqual(['warn cannot fetch from leader'])
    await pass(60_000)
    expect(leader.service.fetches.length - length).toBeLessThan(62)
  })
})

test('an idle session lists no partitions', async () => {
  await inCluster(
    2,
    async (cluster) => {
      const [leader] = await caughtUp(cluster)
      await cluster.pass(1000)
      const { length } = leader.service.fetches
      await cluster.pass(10_000)
      const polls = leader.service.fetches.slice(length)
      expect(polls.length).toBeGreaterThan(15)
      expect(polls.flatMap(({ topics }) => topics)).toEqual([])
    },
    { partitions: 50 },
  )
})

test('at most one response is held: the next request waits until the last response is written', async () => {
  const scenario = async (cluster: Cluster): Promise<void> => {
    const [leader, follower] = [cluster.brokers[0]!, cluster.brokers[1]!]
    leader.lead(1)
    for (const partition of leader.partitions) await leader.write(50, partition)
    follower.follow(leader, 1)
    await cluster.until(() =>
      follower.partitions.every(({ highWatermark }) => highWatermark === 50),
    )
    // Check that no partition was removed from the fetch session. That would happen if a request were sent while
    // the partition's records were still being written.
    const { fetches } = leader.service
    expect(fetches.length).toBeGreaterThan(10)
    expect(fetches.flatMap(({ forgottenTopicsData }) => forgottenTopicsData)).toEqual([])
  }
  await inCluster(2, scenario, {
    partitions: 3,
    config: { 'replica.fetch.response.max.bytes': 1000 },
    logLimits: { writeNowBytesMax: 0 },
    settings: { diskWriteUs: { low: 3000, high: 9000 } },
  })
})
