import { nodeId, type Uuid } from '@samsa/base'
import {
  alterPartitionRequest,
  alterPartitionRequestTopic,
  type AlterPartitionRequestTopicPartition,
  alterPartitionRequestTopicPartition,
  alterPartitionRequestTopicPartitionNewIsrReplica,
  type AlterPartitionResponseTopicPartition,
  ErrorCode,
} from '@samsa/protocol'
import { testUuid } from '@samsa/testkit/by-hand'
import { expect, test } from 'vitest'
import { alterPartition } from '../../src/controller/operations/alter-partition.ts'
import {
  beginControlledShutdown,
  fenceBroker,
} from '../../src/controller/operations/broker-state.ts'
import { registerBroker } from '../../src/controller/operations/register-broker.ts'
import { ControllerBench, registrationOf } from '../support/controller-bench.ts'
import { config, partition, topic } from '../support/records.ts'

const TOPIC = testUuid(1)

/** Three brokers. Broker 1 leads a partition in leader epoch 5 and partition epoch 9. */
function scene(fields: Parameters<typeof partition>[2] = {}): ControllerBench {
  const bench = new ControllerBench().addBrokers(3)
  const replicas = [1, 2, 3]
  const epochs = { leaderEpoch: 5, partitionEpoch: 9 }
  const state = { replicas, isr: [1, 2], leader: 1, directories: [], ...epochs }
  bench.write([topic('a', TOPIC), partition(TOPIC, 0, { ...state, ...fields })])
  return bench
}

const epochOf = (bench: ControllerBench, id: number): number =>
  bench.image.cluster.brokers.get(nodeId(id))?.epoch ?? -1

interface Asked extends Partial<AlterPartitionRequestTopicPartition> {
  readonly isr?: readonly number[]
  readonly from?: number
  readonly topicId?: Uuid
}

/** Sends AlterPartition with the current epochs and returns the partition's result. */
function ask(bench: ControllerBench, asked: Asked): AlterPartitionResponseTopicPartition {
  const { isr = [1, 2, 3], from = 1, topicId = TOPIC, ...fields } = asked
  const request = alterPartitionRequest({
    brokerId: from,
    brokerEpoch: epochOf(bench, from),
    topics: [
      alterPartitionRequestTopic({
        topicId,
        partitions: [
          alterPartitionRequestTopicPartition({
            leaderEpoch: 5,
            partitionEpoch: 9,
            newIsrWithEpochs: isr.map((brokerId) =>
              alterPartitionRequestTopicPartitionNewIsrReplica({
                brokerId,
                brokerEpoch: epochOf(bench, brokerId),
              }),
            ),
            ...fields,
          }),
        ],
      }),
    ],
  })
  const { errorCode, topics } = bench.run(alterPartition(request))
  expect(errorCode).toBe(ErrorCode.NONE)
  return topics[0]!.partitions[0]!
}

const refusals: readonly (readonly [string, Asked, keyof typeof ErrorCode])[] = [
  ['a topic that there is not', { topicId: testUuid(2) }, 'UNKNOWN_TOPIC_ID'],
  ['a partition that there is not', { partitionIndex: 1 }, 'UNKNOWN_TOPIC_OR_PARTITION'],
  ['a later leader epoch', { leaderEpoch: 6 }, 'NOT_CONTROLLER'],
  ['a later partition epoch', { partitionEpoch: 10 }, 'NOT_CONTROLLER'],
  ['an earlier leader epoch', { leaderEpoch: 4 }, 'FENCED_LEADER_EPOCH'],
  ['an earlier partition epoch', { partitionEpoch: 8 }, 'INVALID_UPDATE_VERSION'],
  ['an earlier epoch of each', { leaderEpoch: 4, partitionEpoch: 8 }, 'FENCED_LEADER_EPOCH'],
  ['a broker that does not lead', { from: 2 }, 'INVALID_REQUEST'],
  ['a replica twice', { isr: [1, 2, 2] }, 'INVALID_REQUEST'],
  ['a broker without a replica', { isr: [1, 4] }, 'INVALID_REQUEST'],
  ['an ISR without the leader', { isr: [2, 3] }, 'INVALID_REQUEST'],
  ['an ISR of nobody', { isr: [] }, 'INVALID_REQUEST'],
  ['a recovery that no election began', { isr: [1], leaderRecoveryState: 1 }, 'INVALID_REQUEST'],
  ['a recovery state that there is not', { leaderRecoveryState: 2 }, 'INVALID_REQUEST'],
]

test.each(refusals)('%s is rejected, and nothing is written', (_what, asked, code) => {
  const bench = scene()
  const { length } = bench.raft.batches
  expect(ask(bench, asked)).toMatchObject({ errorCode: ErrorCode[code], isr: [] })
  expect(bench.raft.batches).toHaveLength(length)
})

test('a replica may join the ISR only if its broker is active and its broker epoch matches', () => {
  const ineligible = { errorCode: ErrorCode.INELIGIBLE_REPLICA }
  const fenced = scene()
  fenced.run(fenceBroker(nodeId(3)))
  expect(ask(fenced, {})).toMatchObject(ineligible)
  const stopping = scene()
  stopping.run(beginControlledShutdown(nodeId(3)))
  expect(ask(stopping, {})).toMatchObject(ineligible)
  const replaced = scene()
  const known = [1, 2, 3].map((brokerId) =>
    alterPartitionRequestTopicPartitionNewIsrReplica({
      brokerId,
      brokerEpoch: epochOf(replaced, brokerId) - (brokerId === 3 ? 1 : 0),
    }),
  )
  expect(ask(replaced, { newIsrWithEpochs: known })).toMatchObject(ineligible)
  // Only the replica's broker ID is checked if the partition leader does not know its broker epoch, or if the
  // AlterPartition version is below 3.
  known[2]!.brokerEpoch = -1
  expect(ask(replaced, { newIsrWithEpochs: known })).toMatchObject({ isr: [1, 2, 3] })
  expect(ask(scene(), { newIsrWithEpochs: [], newIsr: [1, 3] })).toMatchObject({ isr: [1, 3] })
})

test('a stale broker epoch fails the whole request with STALE_BROKER_EPOCH', () => {
  const bench = scene()
  const brokerEpoch = epochOf(bench, 1)
  bench.run(registerBroker(registrationOf(1, null, 2)))
  const topics = [alterPartitionRequestTopic({ topicId: TOPIC })]
  for (const brokerId of [1, 7]) {
    const request = alterPartitionRequest({ brokerId, brokerEpoch, topics })
    const errorCode = ErrorCode.STALE_BROKER_EPOCH
    expect(bench.run(alterPartition(request))).toMatchObject({ errorCode, topics: [] })
  }
})

test('a recovering leader stays alone in the ISR until it reports that it has recovered', () => {
  const bench = scene({ isr: [1], leaderRecoveryState: 1 })
  const recovering = { leaderRecoveryState: 1 }
  expect(ask(bench, recovering)).toMatchObject({ errorCode: ErrorCode.INVALID_REQUEST })
  const unchanged = { errorCode: 0, isr: [1], leaderRecoveryState: 1, partitionEpoch: 9 }
  expect(ask(bench, { ...recovering, isr: [1] })).toMatchObject(unchanged)
  const recovered = { leaderEpoch: 5, isr: [1], leaderRecoveryState: 0, partitionEpoch: 10 }
  expect(ask(bench, { isr: [1] })).toMatchObject(recovered)
  expect(bench.image.topics.byId(TOPIC)!.partitions[0]).toMatchObject(recovered)
})

test('the stored partition matches the response, even with unclean election enabled', () => {
  const bench = scene()
  bench.write([config(2, 'a', 'unclean.leader.election.enable', 'true')])
  const { isr, leaderId, leaderEpoch, partitionEpoch } = ask(bench, {})
  expect(bench.image.topics.byId(TOPIC)!.partitions[0]).toMatchObject({
    isr,
    leader: leaderId,
    leaderEpoch,
    partitionEpoch,
  })
  expect([isr, leaderId, leaderEpoch, partitionEpoch]).toEqual([[1, 2, 3], 1, 5, 10])
})
