import { Producer } from '@samsa/client'
import { ShareConsumer } from '@samsa/client/share'
import { expect, test } from 'vitest'
import { createShareCluster, runSeed, startShareCluster } from './campaign.ts'
import { ShareHistory } from './share-history.ts'
import { GROUP, pollRecords, TOPIC } from './share-world.ts'

for (const seed of [1, 2, 3, 4, 5, 6, 7, 714]) {
  test(
    `seed ${seed}: a share group keeps its guarantees while workers, leaders and coordinators fail`,
    { tags: seed === 1 ? [] : ['slow'] },
    async () => {
      const { events, failure } = await runSeed(seed)
      expect(failure).toBeUndefined()
      for (const event of [
        'a worker is killed',
        'an offset is delivered again',
        'a dead letter is written',
        'a partition gets a new leader',
      ]) {
        expect(events.get(event), event).toBeGreaterThan(0)
      }
    },
  )
}

test(
  'with record_limit, three leaders acquire no more than a poll asks for, and idle ones do not slow it',
  { tags: 'slow' },
  () => {
    const world = createShareCluster(3)
    return world.simulation.complete(async () => {
      const { options, nowMs } = world.operator
      const { partitions } = await startShareCluster(world)
      expect(new Set(partitions.map(({ leaderId }) => leaderId)).size).toBe(3)
      await using producer = new Producer(options)
      await producer.sendAll(
        [200, 10, 10].flatMap((length, partition) =>
          Array.from({ length }, () => ({ topic: TOPIC, partition, value: '' })),
        ),
      )
      const history = new ShareHistory(nowMs)
      const net = history.observe('worker', options)
      await using consumer = new ShareConsumer({
        ...options,
        net,
        groupId: GROUP,
        acquireMode: 'record_limit',
      })
      consumer.subscribe([TOPIC])
      for (let returned = 4; returned <= 120; returned += 4) {
        void consumer.acknowledge(await pollRecords(consumer, 4), 'accept')
        await world.operator.sleep(200)
        expect(history.deliveries.size).toBe(returned)
      }
      const startMs = nowMs()
      for (let count = 0; count < 100; count++)
        void consumer.acknowledge(await pollRecords(consumer, 1), 'accept')
      expect(nowMs() - startMs).toBeLessThan(3000)
      world.close()
    })
  },
)
