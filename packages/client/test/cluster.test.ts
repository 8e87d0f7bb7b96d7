import { createNodeDoors } from '@samsa/base/node'
import {
  type MetadataRequest,
  metadataResponse,
  metadataResponseTopic,
  metadataResponseTopicPartition,
} from '@samsa/protocol'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Cluster } from '../src/cluster/cluster.ts'

test('a topic that is forgotten during a refresh is refreshed again once it is used', async () => {
  const bootstrap = [{ host: 'broker', port: 9092 }]
  const cluster = new Cluster({ ...createNodeDoors(), bootstrap, clientId: 'test' })
  onTestFinished(() => cluster.close())
  let leaderEpoch = 0
  let requests = 0
  const send = (_api: unknown, _version: number, request: MetadataRequest): Promise<unknown> => {
    const partitions = [metadataResponseTopicPartition({ leaderEpoch })]
    const topics = request.topics!.map(({ name }) => metadataResponseTopic({ name, partitions }))
    if (++requests === 2) cluster.forget('work')
    return Promise.resolve(metadataResponse({ topics }))
  }
  vi.spyOn(cluster, 'anyBroker').mockResolvedValue({ versionOf: () => 12, send } as never)

  await cluster.loadTopics(['work'])
  await cluster.refresh()
  await cluster.loadTopics(['work'])
  leaderEpoch = 1
  await cluster.refresh()
  expect(cluster.metadata.leaderEpochOf('work', 0)).toBe(1)
})
