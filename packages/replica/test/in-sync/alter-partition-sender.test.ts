import { Completion, nodeId, silentLogger, Wheel } from '@samsa/base'
import type { ControllerChannel } from '@samsa/metadata'
import {
  type AlterPartitionRequest,
  type AlterPartitionResponse,
  alterPartitionResponse,
  alterPartitionResponseTopicPartition,
} from '@samsa/protocol'
import { ManualClock, testUuid, until } from '@samsa/testkit/by-hand'
import { expect, test } from 'vitest'
import { AlterPartitionSender } from '../../src/in-sync/alter-partition-sender.ts'
import { leadingOf } from '../support.ts'

test('thousands of ISR proposals reach the controller in requests of a thousand, each exactly once', async () => {
  const asked: number[][] = []
  const ask = (
    _api: unknown,
    request: AlterPartitionRequest,
  ): Completion<AlterPartitionResponse> => {
    const topic = request.topics[0]!
    const indexes = topic.partitions.map(({ partitionIndex }) => partitionIndex)
    asked.push(indexes)
    const partitions = indexes.map((partitionIndex) =>
      alterPartitionResponseTopicPartition({ partitionIndex }),
    )
    return Completion.of(alterPartitionResponse({ topics: [{ ...topic, partitions }] }))
  }
  const clock = new ManualClock()
  const changes = new AlterPartitionSender({
    nodeId: nodeId(1),
    controller: { send: ask } as unknown as ControllerChannel,
    brokerEpoch: () => 1,
    clock,
    wheel: new Wheel(clock),
    logger: silentLogger,
  })
  const role = leadingOf([1, 2], [1])
  const leading = { ...role, proposal: { inSync: [1, 2].map(nodeId), followers: role.followers } }
  const all = Array.from({ length: 2500 }, (_, partition) => partition)
  for (const partition of all) {
    changes.propose({ topicId: testUuid(1), partition, leading, onProposalResult: () => false })
  }
  await until(() => asked.flat().length >= all.length, 'all are asked for')
  expect(asked.map(({ length }) => length)).toEqual([1000, 1000, 500])
  expect(asked.flat()).toEqual(all)
})
