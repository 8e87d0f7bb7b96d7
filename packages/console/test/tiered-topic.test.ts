import { NodeClock } from '@samsa/base/node'
import { expect, test } from 'vitest'
import type { OperationContext } from '../src/api/frame/operation.ts'
import { getTopic } from '../src/api/topics/read-topic.ts'

const ok = <Value>(value: Value) => ({ ok: true, value })

function describe(name: string, leaders = [1, 1]) {
  const partitions = [0, 1].map((partition) => ({
    partition,
    leaderId: leaders[partition],
    offlineReplicas: [],
    replicas: [1, 2],
    inSyncReplicas: [1, 2],
  }))
  const directoriesWith = (remoteBytes: number) => {
    const tier = {
      localLogStartOffset: 5,
      remoteBytes,
      backlogBytes: Math.min(remoteBytes, 3),
      problems: [],
    }
    return ok([
      { replicas: [0, 1].map((partition) => ({ topic: name, partition, sizeBytes: 10, tier })) },
    ])
  }
  const admin = {
    describeTopics: async () => new Map([[name, ok({ name, isInternal: false, partitions })]]),
    describeLogDirs: async () =>
      new Map([
        [1, directoriesWith(100)],
        [2, directoriesWith(-1)],
      ]),
    describeConfigs: async () => [],
    listOffsets: async () => [],
  }
  const context = { kafka: { admin }, service: { doors: { clock: new NodeClock() } } }
  return getTopic.run({ topic: name }, context as unknown as OperationContext)
}

test("a tiered topic has its leaders' remote sizes beside the size on disk", async () => {
  expect(await describe('t')).toMatchObject({
    sizeBytes: 40,
    tier: { remoteBytes: 200, backlogBytes: 6 },
  })
})

test('the metadata of tiered storage is a system topic', async () => {
  expect(await describe('__remote_log_metadata')).toMatchObject({ isSystem: true })
})

test('a topic with an offline partition has no sizes, because they would be partial', async () => {
  expect(await describe('t', [1, -1])).toMatchObject({
    sizeBytes: null,
    tier: { remoteBytes: null, backlogBytes: null },
  })
})
