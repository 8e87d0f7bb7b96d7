import type { ShareConsumer, ShareRecord } from '@samsa/client/share'
import { describe, expect, test } from 'vitest'
import { type ConsumerCluster, inConsumerCluster, WORKER_OPTIONS } from './consumer-cluster.ts'
import { inShareWorld, pollRecords } from './share-world.ts'

const ONE_LEADER = { assignment: [[1]] }
const THREE_LEADERS = {
  assignment: [
    [1, 2, 3],
    [2, 3, 1],
    [3, 1, 2],
  ],
}

/** Polls as a worker does, until it has records or the time is over. */
async function pollFor(
  cluster: ConsumerCluster,
  consumer: ShareConsumer,
  forMs: number,
  recordsMax: number = 1,
): Promise<readonly ShareRecord[]> {
  for (const endMs = cluster.nowMs + forMs; cluster.nowMs < endMs;) {
    const records = await consumer.poll(1000, recordsMax)
    if (records.length > 0) return records
  }
  return []
}

/** Returns the requests per second of a consumer that gets no records, without its heartbeats. */
async function measureIdleRate(cluster: ConsumerCluster, consumer: ShareConsumer): Promise<number> {
  await pollFor(cluster, consumer, 3000)
  cluster.requests.length = 0
  expect(await pollFor(cluster, consumer, 20_000)).toEqual([])
  return cluster.requests.filter(({ api }) => api.name !== 'ShareGroupHeartbeat').length / 20
}

describe('an idle consumer', () => {
  test.for([
    ['one leader', ONE_LEADER, 1.1, 1.3],
    ['three leaders', THREE_LEADERS, 3.6, 4.6],
  ] as const)('sends about one request a second to each of %s', ([, setUp, idleMax, holdingMax]) =>
    inConsumerCluster(setUp, async (cluster) => {
      await using consumer = cluster.consumer()
      expect(await measureIdleRate(cluster, consumer)).toBeLessThanOrEqual(idleMax)
      await cluster.produce(1)
      const records = await pollRecords(consumer, 1)
      expect(await measureIdleRate(cluster, consumer)).toBeLessThanOrEqual(holdingMax)
      const startMs = cluster.nowMs
      expect((await consumer.acknowledge(records, 'accept'))[0]!.error).toBeUndefined()
      await consumer.pollPending()
      await consumer.close()
      expect(cluster.nowMs - startMs).toBeLessThan(300)
    }),
  )

  test.for([
    ['one leader', ONE_LEADER],
    ['three leaders', THREE_LEADERS],
  ] as const)('gets a new record from %s within 250 ms, while it holds others', ([, setUp]) =>
    inConsumerCluster(setUp, async (cluster) => {
      await using consumer = cluster.consumer()
      await pollFor(cluster, consumer, 2000)
      for (let round = 0; round < 12; round++) {
        const polled = pollFor(cluster, consumer, 10_000).then(() => cluster.nowMs)
        await cluster.sleep(400 + round * 170)
        await cluster.produce(1, round % setUp.assignment.length)
        const producedMs = cluster.nowMs
        expect((await polled) - producedMs).toBeLessThan(250)
      }
    }),
  )

  test('acquires no more than it asks for if all leaders get records, and gets released ones', () =>
    inConsumerCluster(THREE_LEADERS, async (cluster) => {
      await using consumer = cluster.consumer()
      const polled = pollFor(cluster, consumer, 10_000)
      await cluster.sleep(3000)
      await Promise.all([0, 1, 2].map((partition) => cluster.produce(1, partition)))
      expect(await polled).toHaveLength(1)
      await using other = cluster.consumer()
      expect((await pollRecords(other, 2)).map((it) => it.deliveryCount)).toEqual([1, 1])

      const released = pollFor(cluster, consumer, 10_000)
      await cluster.sleep(3000)
      const startMs = cluster.nowMs
      await other.close()
      expect(await released).toMatchObject([{ deliveryCount: 2 }])
      expect(cluster.nowMs - startMs).toBeLessThan(1300)
    }))

  test('gets the records of a new leader while the old one is frozen', () =>
    inConsumerCluster(THREE_LEADERS, async (cluster) => {
      await using consumer = cluster.consumer()
      const polled = pollFor(cluster, consumer, 30_000)
      await cluster.sleep(3000)
      cluster.world.nodeOf(1)!.host.freeze(25_000)
      const startMs = cluster.nowMs
      await cluster.awaitNewLeader(1)
      await cluster.produce(1, 0)
      expect(await polled).toHaveLength(1)
      expect(cluster.nowMs - startMs).toBeLessThan(15_000)
    }))
})

test('renewals without a pause and fetches take turns', () =>
  inShareWorld({}, async (world) => {
    await world.produce(22)
    await using consumer = world.consumer(WORKER_OPTIONS)
    let [renewals, isOver] = [0, false]
    const renew = async (record: ShareRecord, delayMs: number): Promise<void> => {
      await world.sleep(delayMs)
      for (; !isOver; renewals++)
        expect((await consumer.acknowledge([record], 'renew'))[0]!.error).toBeUndefined()
    }
    const renewing = (await pollRecords(consumer, 2)).map(renew)
    await world.sleep(10)
    renewals = 0
    for (let count = 0; count < 20; count++) expect(await consumer.poll(100, 1)).toHaveLength(1)
    expect(renewals).toBeGreaterThanOrEqual(19)
    isOver = true
    await Promise.all(renewing)
  }))
