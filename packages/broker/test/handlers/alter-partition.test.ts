import { leaderEpoch, nodeId } from '@samsa/base'
import {
  alterPartitionApi,
  alterPartitionRequest,
  alterPartitionRequestTopic,
  alterPartitionRequestTopicPartition,
  alterPartitionRequestTopicPartitionNewIsrReplica,
  ErrorCode,
} from '@samsa/protocol'
import { partition, topic } from '@samsa/metadata/test-support'
import { testUuid } from '@samsa/testkit/by-hand'
import { expect, test } from 'vitest'
import { brokerHandlers, controllerHandlers } from '../../src/handlers/table.ts'
import { AdminNode, type AdminNodeOptions, allowing } from './support/admin-node.ts'

const TOPIC = testUuid(300)

function controller(options: AdminNodeOptions = {}): AdminNode {
  const node = new AdminNode({ handlers: controllerHandlers, brokers: 2, ...options })
  const replicas = [1, 2]
  node.bench.write([
    topic('t', TOPIC),
    partition(TOPIC, 0, { replicas, isr: replicas, directories: [] }),
  ])
  return node
}

/** A request from broker 1 to shrink the ISR to itself. */
function shrinking(node: AdminNode, version: number) {
  const brokerEpoch = node.bench.image.cluster.brokers.get(nodeId(1))!.epoch
  const replica = alterPartitionRequestTopicPartitionNewIsrReplica({ brokerId: 1, brokerEpoch })
  const isr = version === 2 ? { newIsr: [1] } : { newIsrWithEpochs: [replica] }
  const partitions = [alterPartitionRequestTopicPartition(isr)]
  const topics = [alterPartitionRequestTopic({ topicId: TOPIC, partitions })]
  return alterPartitionRequest({ brokerId: 1, brokerEpoch, topics })
}

test('a leader changes the ISR, in every version', async () => {
  for (const version of [2, 3]) {
    using node = controller()
    const answer = await node.ask(alterPartitionApi, version, shrinking(node, version))
    expect(answer.topics[0]?.partitions[0]).toMatchObject({
      errorCode: ErrorCode.NONE,
      leaderId: 1,
      isr: [1],
      partitionEpoch: 1,
    })
    expect(node.bench.image.topics.byId(TOPIC)?.partitions[0]?.isr).toEqual([1])
  }
})

test('AlterPartition requires the active controller and ClusterAction', async () => {
  using forbidding = controller({ authorizer: allowing('alter cluster kafka-cluster') })
  const forbidden = await forbidding.ask(alterPartitionApi, 3, shrinking(forbidding, 3))
  expect(forbidden.errorCode).toBe(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
  using node = controller()
  const request = shrinking(node, 3)
  node.bench.loader.handleLeaderChange({ leaderId: nodeId(2), epoch: leaderEpoch(2) })
  const { errorCode } = await node.client.call(alterPartitionApi, 3, request)
  expect(errorCode).toBe(ErrorCode.NOT_CONTROLLER)
  expect(brokerHandlers.some(({ api }) => api === alterPartitionApi)).toBe(false)
})
