import { nodeId } from '@samsa/base'
import { expect, test } from 'vitest'
import { beginControlledShutdown } from '../../src/controller/operations/broker-state.ts'
import type { PartitionImage } from '../../src/image/image.ts'
import { testUuid } from '@samsa/testkit/by-hand'
import { config, level, partition, topic } from '../support/records.ts'
import { ControllerBench } from '../support/controller-bench.ts'

const TOPIC = 2
const BROKER = 4
const UNCLEAN = 'unclean.leader.election.enable'
const MIN_IN_SYNC = 'min.insync.replicas'

/** Returns a two-replica partition's state after its only ISR member shuts down. */
function afterTheLastInSyncLeft(bench: ControllerBench): PartitionImage {
  const id = testUuid(1)
  bench.write([topic('a', id), partition(id, 0, { replicas: [1, 2], isr: [1], leader: 1 })])
  bench.run(beginControlledShutdown(nodeId(1)))
  return bench.image.topics.byName('a')!.partitions[0]!
}

const withBrokers = (given: Readonly<Record<string, string>> = {}): ControllerBench =>
  new ControllerBench(30, given).addBrokers(2)

test('by default no out-of-sync replica is elected', () => {
  expect(afterTheLastInSyncLeft(withBrokers())).toMatchObject({ leader: -1, isr: [1] })
})

test('an unclean election happens if server.properties enables it', () => {
  const left = afterTheLastInSyncLeft(withBrokers({ [UNCLEAN]: 'true' }))
  expect(left).toMatchObject({ leader: 2, isr: [2] })
})

test('config precedence is topic, this broker, cluster default, server.properties', () => {
  const layers = [
    config(BROKER, '', UNCLEAN, 'true'),
    config(BROKER, '1', UNCLEAN, 'false'),
    config(TOPIC, 'a', UNCLEAN, 'true'),
  ]
  const leaders = layers.map((_, count) => {
    const bench = withBrokers({ [UNCLEAN]: 'false' })
    bench.write(layers.slice(0, count + 1))
    return afterTheLastInSyncLeft(bench).leader
  })
  expect(leaders).toEqual([2, -1, 2])
})

test('a replica stays in the ELR while the ISR is below min.insync.replicas', () => {
  const eligibleOf = (
    given: Readonly<Record<string, string>>,
    ...changes: ReturnType<typeof config>[]
  ): readonly number[] => {
    const bench = withBrokers(given)
    bench.write([level('eligible.leader.replicas.version', 1), ...changes])
    const id = testUuid(1)
    bench.write([topic('a', id), partition(id, 0, { replicas: [1, 2], isr: [1, 2], leader: 1 })])
    bench.run(beginControlledShutdown(nodeId(1)))
    return bench.image.topics.byName('a')!.partitions[0]!.eligibleLeaderReplicas
  }
  expect(eligibleOf({})).toEqual([])
  expect(eligibleOf({ [MIN_IN_SYNC]: '2' })).toEqual([1])
  expect(eligibleOf({}, config(BROKER, '', MIN_IN_SYNC, '2'))).toEqual([1])
  expect(eligibleOf({ [MIN_IN_SYNC]: '2' }, config(TOPIC, 'a', MIN_IN_SYNC, '1'))).toEqual([])
  // min.insync.replicas is capped at the replication factor.
  expect(eligibleOf({ [MIN_IN_SYNC]: '5' })).toEqual([1])
})
