import { Producer, valueOf } from '@samsa/client'
import { expect, test } from 'vitest'
import { DATA } from '../support/simulated-node.ts'
import { HEALTHY_MS_MAX, T0, WrittenTopic } from '../support/written-topic.ts'

const SEGMENT = `${DATA}/t-0/00000000000000000000.log`

test.for([true, false])(
  'a former leader copies its segment only if a consumer fetched the truncated batch: %s',
  async (isConsumed) => {
    const topic = new WrittenTopic([`log.dirs=${DATA}`, 'samsa.tail.cache.bytes=0'])
    const { admin, nodes, operator, simulation } = topic.world
    await topic.play(async () => {
      const leader = nodes[0]!
      await topic.write(1)
      const before = (await leader.host.doors.disk.status(SEGMENT))!
      await new Producer(operator.options).send({ ...T0, value: 'v'.repeat(100_000) })
      if (isConsumed) await topic.read()

      // Both followers lose the large batch, and one of them becomes the leader.
      simulation.network.isolate(leader.name)
      for (const follower of nodes.slice(1)) {
        follower.kill('process')
        const { disk } = follower.host.restart()
        const file = await disk.open(SEGMENT, 'write')
        await disk.truncate(file, before.sizeBytes)
        await disk.close(file)
        follower.start()
      }
      await operator.sleep(20_000)
      valueOf((await admin.electUncleanLeaders([T0]))[0]!)
      simulation.network.heal()
      await topic.world.awaitHealthy('after the election', HEALTHY_MS_MAX)

      const after = (await leader.host.doors.disk.status(SEGMENT))!
      expect([after.sizeBytes, after.inode !== before.inode]).toEqual([
        before.sizeBytes,
        isConsumed,
      ])
    })
  },
)
