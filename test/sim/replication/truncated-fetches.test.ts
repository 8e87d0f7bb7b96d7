import { ClientConnection, Producer } from '@samsa/client'
import {
  ErrorCode,
  errorName,
  fetchApi,
  fetchRequest,
  fetchRequestTopic,
  fetchRequestTopicPartition,
} from '@samsa/protocol'
import type { SimHost } from '@samsa/testkit'
import { expect, test } from 'vitest'
import { CLIENT_PORT } from '../cluster/cluster-node.ts'
import { DATA } from '../support/simulated-node.ts'
import { HEALTHY_MS_MAX, T0, WrittenTopic } from '../support/written-topic.ts'

const SEGMENT = `${DATA}/t-0/00000000000000000000.log`

async function fetchErrorCode({ doors: { clock, net } }: SimHost, host: string): Promise<number> {
  const connection = await ClientConnection.open(
    { host, port: CLIENT_PORT },
    { net, clock, clientId: 'test', requestMsMax: 60_000, responseBytesMax: 1_000_000 },
  )
  const partitions = [fetchRequestTopicPartition({ fetchOffset: 0, partitionMaxBytes: 9999 })]
  const topics = [fetchRequestTopic({ topic: T0.topic, partitions })]
  const { responses } = await connection.send(fetchApi, 12, fetchRequest({ replicaId: -1, topics }))
  connection.close()
  return responses[0]!.partitions[0]!.errorCode
}

test.for([true, false])(
  'a former leader copies its segment, rejecting fetches meanwhile, only if a consumer fetched the truncated batch: %s',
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
      await topic.world.eventually('a follower is elected', HEALTHY_MS_MAX, async () => {
        const [result] = await admin.electLeaders('unclean', [T0])
        return result!.errorCode === ErrorCode.NONE ? undefined : errorName(result!.errorCode)
      })
      const errorCodes: number[] = []
      const rename = leader.host.doors.disk.rename.bind(leader.host.doors.disk)
      leader.host.doors.disk.rename = async (from, to) => {
        if (to === SEGMENT) errorCodes.push(await fetchErrorCode(leader.host, leader.name))
        return rename(from, to)
      }
      simulation.network.heal()
      await topic.world.awaitHealthy('after the election', HEALTHY_MS_MAX)

      expect(errorCodes).toEqual(isConsumed ? [ErrorCode.NOT_LEADER_OR_FOLLOWER] : [])
      const after = (await leader.host.doors.disk.status(SEGMENT))!
      expect([after.sizeBytes, after.inode !== before.inode]).toEqual([
        before.sizeBytes,
        isConsumed,
      ])
    })
  },
)
