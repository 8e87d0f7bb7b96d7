import { createNodeDoors } from '@samsa/base/node'
import {
  type MetadataRequest,
  metadataResponse,
  metadataResponseBroker,
  metadataResponseTopic,
  metadataResponseTopicPartition,
} from '@samsa/protocol'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Cluster } from '../src/cluster/cluster.ts'
import { ClientError } from '../src/errors.ts'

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
    return Promise.resolve(metadataResponse({ brokers: [metadataResponseBroker()], topics }))
  }
  vi.spyOn(cluster, 'anyBroker').mockResolvedValue({ versionOf: () => 12, send } as never)

  await cluster.loadTopics(['work'])
  await cluster.refresh()
  await cluster.loadTopics(['work'])
  leaderEpoch = 1
  await cluster.refresh()
  expect(cluster.metadata.leaderEpochOf('work', 0)).toBe(1)
})

test.each([
  ['accepted if all brokers have them, as after a restore', [3, 2], 3],
  ['ignored if one broker has the newer ones', [3, 5], 5],
  ['ignored if one broker is unreachable', [3, undefined], 5],
])('older leader epochs are %s', async (_, reported, expected) => {
  const brokers = [0, 1].map((nodeId) => metadataResponseBroker({ nodeId }))
  const options = { bootstrap: brokers, clientId: 'test', followsRestores: true }
  const cluster = new Cluster({ ...createNodeDoors(), ...options })
  onTestFinished(() => cluster.close())
  const respond = (leaderEpoch: number | undefined) => {
    if (leaderEpoch === undefined) throw new ClientError('CLIENT_DISCONNECTED', 'unreachable')
    const partitions = [metadataResponseTopicPartition({ leaderEpoch })]
    return metadataResponse({
      brokers,
      topics: [metadataResponseTopic({ name: 'work', partitions })],
    })
  }
  vi.spyOn(cluster, 'broker').mockImplementation((nodeId) =>
    Promise.resolve({ versionOf: () => 12, send: () => respond(reported[nodeId]) } as never),
  )

  cluster.applyMetadata(respond(5))
  cluster.applyMetadata(respond(3))
  await new Promise<void>((resolve) => cluster.settings.clock.afterIo(resolve))
  expect(cluster.metadata.leaderEpochOf('work', 0)).toBe(expected)
})
