import { Completion, nodeId } from '@samsa/base'
import {
  alterPartitionRequest,
  alterPartitionRequestTopic,
  alterPartitionRequestTopicPartition,
  alterPartitionResponse,
  ErrorCode,
} from '@samsa/protocol'
import { testUuid } from '@samsa/testkit/by-hand'
import { expect, test } from 'vitest'
import { alterPartition } from '../../src/controller/operations/alter-partition.ts'
import { fenceBroker, unfenceBroker } from '../../src/controller/operations/broker-state.ts'
import { TURN_PARTITIONS_MAX } from '../../src/controller/parts.ts'
import { ControllerBench, neverRejected } from '../support/controller-bench.ts'
import { partition, topic } from '../support/records.ts'

const topicId = testUuid(1)
const indexes = Array.from({ length: TURN_PARTITIONS_MAX + 1 }, (_, index) => index)

/**
 * Creates a topic with one more partition than the controller processes in one event loop turn. Broker 1 leads all
 * of them.
 */
function benchWith(replicas: number[]): ControllerBench {
  const bench = new ControllerBench().addBrokers(2)
  const fields = { replicas, isr: replicas, directories: [] }
  bench.write([topic('a', topicId), ...indexes.map((index) => partition(topicId, index, fields))])
  return bench
}

test('an ISR shrink is not acknowledged before it commits, even if the last part writes nothing', async () => {
  const { clock, controller, image } = benchWith([1, 2])
  const partitions = indexes.map((partitionIndex) => {
    const newIsr = partitionIndex < TURN_PARTITIONS_MAX ? [1] : [1, 2]
    return alterPartitionRequestTopicPartition({ partitionIndex, newIsr })
  })
  const request = alterPartitionRequest({
    brokerId: 1,
    brokerEpoch: image.cluster.brokers.get(nodeId(1))!.epoch,
    topics: [alterPartitionRequestTopic({ topicId, partitions })],
  })
  const { response } = controller.submit(alterPartition(request), (errorCode) =>
    alterPartitionResponse({ errorCode }),
  )
  clock.turn()
  controller.resign()
  const { errorCode } = response instanceof Completion ? await response.toPromise() : response
  expect(errorCode).toBe(ErrorCode.NOT_CONTROLLER)
})

test('a broker that is fenced during its elections is not elected any further', () => {
  const bench = benchWith([1])
  bench.run(fenceBroker(nodeId(1)))
  bench.controller.submit(unfenceBroker(nodeId(1)), neverRejected)
  bench.run(fenceBroker(nodeId(1)))
  expect(bench.image.topics.byId(topicId)!.partitions.filter(({ leader }) => leader === 1)).toEqual(
    [],
  )
})
