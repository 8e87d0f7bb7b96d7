import { Completion, nodeId } from '@samsa/base'
import {
  alterPartitionRequest,
  alterPartitionRequestTopic,
  alterPartitionRequestTopicPartition,
  type AlterPartitionResponse,
  brokerHeartbeatRequest,
} from '@samsa/protocol'
import { testUuid } from '@samsa/testkit/by-hand'
import { describe, expect, test } from 'vitest'
import type { ControllerOperation } from '../../src/controller/controller.ts'
import { alterPartition } from '../../src/controller/operations/alter-partition.ts'
import { brokerHeartbeat } from '../../src/controller/operations/broker-heartbeat.ts'
import {
  beginControlledShutdown,
  fenceBroker,
  unfenceBroker,
} from '../../src/controller/operations/broker-state.ts'
import { registerBroker } from '../../src/controller/operations/register-broker.ts'
import { unregisterBroker } from '../../src/controller/operations/unregister-broker.ts'
import { mapOperation } from '../../src/controller/parts.ts'
import type { MetadataImage } from '../../src/image/image.ts'
import { ControllerBench, registrationOf, neverRejected } from '../support/controller-bench.ts'
import { change, level, partition, topic } from '../support/records.ts'

const TOPIC = testUuid(1)
/** A partition count that is too large for the controller to process in one event loop turn. */
const COUNT = 1700

/** Creates a test cluster of three brokers that are in the ISR of all partitions. Broker 2 leads every partition. */
function withPartitions(): ControllerBench {
  const bench = new ControllerBench().addBrokers(3)
  const fields = { replicas: [2, 1, 3], isr: [2, 1, 3], leader: 2, directories: [] }
  const partitions = Array.from({ length: COUNT }, (_, number) => partition(TOPIC, number, fields))
  bench.write([topic('many', TOPIC), ...partitions])
  return bench
}

/**
 * Runs a controller operation one event loop turn at a time, with an optional callback after the first turn.
 * Returns the largest number of records written in any turn.
 */
function recordsPerTurn(
  bench: ControllerBench,
  operation: ControllerOperation<unknown>,
  meanwhile: () => void = () => {},
): number {
  const { batches } = bench.raft
  const sizes: number[] = []
  let from = batches.length
  const { response } = bench.controller.submit(operation, neverRejected)
  while (from < batches.length || bench.clock.waitingCount > 0) {
    sizes.push(batches.slice(from).reduce((sum, { records }) => sum + records.length, 0))
    if (sizes.length === 1) meanwhile()
    from = batches.length
    bench.clock.turn()
  }
  bench.commit()
  bench.expectReplayed()
  expect((response as Completion<unknown>).isSettled).toBe(true)
  return Math.max(...sizes)
}

const partitionsOf = (image: MetadataImage) => image.topics.byId(TOPIC)!.partitions

function expectServedWithout(bench: ControllerBench, brokerId: number): void {
  const id = nodeId(brokerId)
  expect(partitionsOf(bench.image).filter((it) => it.leader === id || it.isr.includes(id))).toEqual(
    [],
  )
}

describe('a broker with many partitions', () => {
  const leaving: readonly (readonly [string, (id: number) => ControllerOperation<unknown>])[] = [
    ['is fenced', (id) => fenceBroker(nodeId(id))],
    ['begins to shut down', (id) => beginControlledShutdown(nodeId(id))],
    ['registers again', (id) => registerBroker(registrationOf(id, null, 2))],
    ['is unregistered', (id) => unregisterBroker(nodeId(id))],
  ]
  test.each(leaving)(
    '%s over several event loop turns, so that other requests can run',
    (_what, operation) => {
      const bench = withPartitions()
      expect(recordsPerTurn(bench, operation(2))).toBeLessThan(COUNT / 2)
      expectServedWithout(bench, 2)
    },
  )

  test('leads nothing once it is fenced, even if it gained a partition in between', () => {
    const bench = withPartitions()
    const giveBack = (): void => {
      const records = [change(TOPIC, 0, { isr: [1, 2], leader: 2 })]
      const operation = { name: 'give', decide: () => ({ records, response: undefined }) }
      bench.controller.submit(operation, neverRejected)
    }
    recordsPerTurn(bench, fenceBroker(nodeId(2)), giveBack)
    expectServedWithout(bench, 2)
    expect(bench.image.cluster.brokers.get(nodeId(2))?.isFenced).toBe(true)
  })

  test('that registers again in between is not confused with its earlier incarnation', () => {
    const bench = withPartitions()
    const again = (): void => {
      bench.controller.submit(registerBroker(registrationOf(2, null, 2)), neverRejected)
      bench.commit()
      bench.run(unfenceBroker(nodeId(2)))
    }
    recordsPerTurn(bench, fenceBroker(nodeId(2)), again)
    expect(bench.image.cluster.brokers.get(nodeId(2))?.isFenced).toBe(false)
  })

  test('that was the last ISR member is re-elected over several turns when it returns', () => {
    const bench = withPartitions()
    for (const id of [1, 3, 2]) bench.run(fenceBroker(nodeId(id)))
    expect(new Set(partitionsOf(bench.image).map(({ leader }) => leader))).toEqual(new Set([-1]))
    expect(recordsPerTurn(bench, unfenceBroker(nodeId(2)))).toBeLessThan(COUNT / 2)
    expect(new Set(partitionsOf(bench.image).map(({ leader }) => leader))).toEqual(new Set([2]))
  })

  test('may stop only after the other brokers have seen the last leader change', () => {
    const bench = withPartitions()
    const beat = (id: number, offset: number, wantShutDown: boolean = false) =>
      bench.run(
        brokerHeartbeat(
          brokerHeartbeatRequest({
            brokerId: id,
            brokerEpoch: bench.image.cluster.brokers.get(nodeId(id))!.epoch,
            currentMetadataOffset: offset,
            wantShutDown,
          }),
        ),
      )
    expect(beat(2, bench.image.offset, true)).toMatchObject({ shouldShutDown: false })
    const lastOffset = bench.image.offset
    for (const [offset, shouldShutDown] of [
      [lastOffset - 1, false],
      [lastOffset, true],
    ] as const) {
      for (const id of [1, 3]) beat(id, offset)
      expect(beat(2, lastOffset, true)).toMatchObject({ shouldShutDown })
    }
  })
})

test('ELR members that shut down uncleanly are also removed over several turns', () => {
  const bench = withPartitions()
  bench.write([level('eligible.leader.replicas.version', 1)])
  expect(recordsPerTurn(bench, registerBroker(registrationOf(2, null, 2)))).toBeLessThan(COUNT / 2)
  expectServedWithout(bench, 2)
})

test('a large AlterPartition request is handled over several turns, with a result per partition', () => {
  const bench = withPartitions()
  const partitions = Array.from({ length: COUNT }, (_, partitionIndex) =>
    alterPartitionRequestTopicPartition({ partitionIndex, newIsr: [2, 3] }),
  )
  const halves = [partitions.slice(0, COUNT / 2), partitions.slice(COUNT / 2)]
  const request = alterPartitionRequest({
    brokerId: 2,
    brokerEpoch: bench.image.cluster.brokers.get(nodeId(2))!.epoch,
    topics: halves.map((half) => alterPartitionRequestTopic({ topicId: TOPIC, partitions: half })),
  })
  let response: AlterPartitionResponse | undefined
  const operation = mapOperation(alterPartition(request), (answer) => (response = answer))
  expect(recordsPerTurn(bench, operation)).toBeLessThan(COUNT / 2)
  expect(response!.topics.map((it) => it.partitions.length)).toEqual([COUNT / 2, COUNT / 2])
  const answers = response!.topics.flatMap((it) => it.partitions)
  expect(answers.map(({ partitionIndex }) => partitionIndex)).toEqual([...answers.keys()])
  expect(new Set(answers.map(({ errorCode, isr }) => `${errorCode} ${isr.join()}`))).toEqual(
    new Set(['0 2,3']),
  )
  expect(partitionsOf(bench.image).every(({ isr }) => isr.length === 2)).toBe(true)
})
