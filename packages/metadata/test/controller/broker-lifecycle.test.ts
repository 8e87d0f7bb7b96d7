import { NO_NODE_ID, nodeId } from '@samsa/base'
import {
  brokerHeartbeatRequest,
  brokerRegistrationRequest,
  brokerRegistrationRequestFeature,
  brokerRegistrationRequestListener,
  createTopicsRequestTopic,
  createTopicsRequestTopicAssignment,
  ErrorCode,
} from '@samsa/protocol'
import { testUuid } from '@samsa/testkit/by-hand'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { assignDirectories } from '../../src/controller/operations/assign-directories.ts'
import { brokerHeartbeat } from '../../src/controller/operations/broker-heartbeat.ts'
import { brokerRegistration } from '../../src/controller/operations/broker-registration.ts'
import { createTopics } from '../../src/controller/operations/create-topics.ts'
import { unregisterBroker } from '../../src/controller/operations/unregister-broker.ts'
import { isActive } from '../../src/controller/placement/new-partition.ts'
import { isReplicaOnDisk, LOST_DIRECTORY } from '../../src/image/directory-ids.ts'
import type { MetadataImage } from '../../src/image/image.ts'
import { ControllerBench, plainRules } from '../support/controller-bench.ts'

const CLUSTER_ID = 'cluster'
const brokers = [1, 2, 3]
const directoriesOf = (brokerId: number) => [testUuid(10 * brokerId), testUuid(10 * brokerId + 1)]

const command = fc.record({
  kind: fc.constantFrom(
    ...['beat', 'beat', 'beat', 'beat', 'beat', 'place', 'place'],
    ...['register', 'unregister', 'elect'],
  ),
  brokerId: fc.constantFrom(...brokers),
  incarnation: fc.integer({ min: 1, max: 2 }),
  wantFence: fc.nat(4).map((number) => number === 0),
  wantShutDown: fc.nat(4).map((number) => number === 0),
  /** How many metadata records the simulated broker lags behind the controller in its heartbeat. */
  behind: fc.constantFrom(0, 0, 0, 1, 5),
  lost: fc.constantFrom(0, 0, 0, 1, 2),
})

type Command = typeof command extends fc.Arbitrary<infer It> ? It : never

function register(bench: ControllerBench, brokerId: number, incarnation: number): number {
  const range = { name: 'metadata.version', minSupportedVersion: 7, maxSupportedVersion: 30 }
  const listener = { name: 'PLAINTEXT', host: `host-${brokerId}`, port: 9092 }
  const request = brokerRegistrationRequest({
    brokerId,
    clusterId: CLUSTER_ID,
    incarnationId: testUuid(1000 * incarnation + brokerId),
    listeners: [brokerRegistrationRequestListener(listener)],
    features: [brokerRegistrationRequestFeature(range)],
    logDirs: directoriesOf(brokerId),
  })
  const input = { request, clusterId: CLUSTER_ID, toleratesFeatures: false }
  return bench.run(brokerRegistration(input)).apiError?.errorCode ?? ErrorCode.NONE
}

/**
 * Assigns all of a broker's replicas to its log directory with the given index, or to the reserved "lost" directory
 * ID if it has no such directory.
 */
function place(bench: ControllerBench, brokerId: number, index: number): void {
  const directoryId = directoriesOf(brokerId)[index] ?? LOST_DIRECTORY
  const assignments = [...bench.image.topics.values()].flatMap(({ id: topicId, partitions }) =>
    partitions.map((_, partition) => ({ topicId, partition, directoryId })),
  )
  bench.run(assignDirectories(nodeId(brokerId), assignments))
}

function beat(bench: ControllerBench, given: Command) {
  const { brokerId, wantFence, wantShutDown, behind, lost } = given
  const request = brokerHeartbeatRequest({
    brokerId,
    brokerEpoch: bench.image.cluster.brokers.get(nodeId(brokerId))?.epoch ?? -1,
    currentMetadataOffset: bench.image.offset - behind,
    wantFence,
    wantShutDown,
    offlineLogDirs: directoriesOf(brokerId).slice(0, lost),
  })
  return bench.run(brokerHeartbeat(request))
}

/**
 * Checks that every partition leader is an active broker, and that a replica in a failed log directory stays in the
 * ISR only if it is the sole member.
 */
function expectLeadersAlive({ cluster, topics }: MetadataImage): void {
  for (const { partitions } of topics.values()) {
    for (const partition of partitions) {
      const { leader, isr } = partition
      const isOnDisk = isr.every((id) => isReplicaOnDisk(cluster.brokers.get(id), partition))
      expect(isOnDisk || isr.length === 1).toBe(true)
      if (leader === NO_NODE_ID) continue
      expect([isActive(cluster, leader), isr.includes(leader)]).toEqual([true, true])
      expect(isReplicaOnDisk(cluster.brokers.get(leader), partition)).toBe(true)
    }
  }
}

function expectBeatIsOver(bench: ControllerBench, given: Command): void {
  const answer = beat(bench, given)
  const broker = bench.image.cluster.brokers.get(nodeId(given.brokerId))
  if (broker === undefined) return expect(answer.errorCode).toBe(ErrorCode.STALE_BROKER_EPOCH)
  expect(answer).toMatchObject({ errorCode: ErrorCode.NONE, isFenced: broker.isFenced })
  expect(answer.shouldShutDown && !answer.isFenced).toBe(false)
  // A controlled shutdown takes two heartbeats. Further heartbeats write no records.
  beat(bench, given)
  const { length } = bench.raft.batches
  beat(bench, given)
  expect(bench.raft.batches).toHaveLength(length)
}

/** Creates topics with replicas on one, two and all brokers. */
function withTopics(): ControllerBench {
  const bench = new ControllerBench().addBrokers(brokers.length)
  const topics = brokers.map((count) =>
    createTopicsRequestTopic({
      name: `on-${count}`,
      numPartitions: -1,
      replicationFactor: -1,
      assignments: brokers.map((_, partitionIndex) => {
        const brokerIds = [...brokers, ...brokers].slice(partitionIndex, partitionIndex + count)
        return createTopicsRequestTopicAssignment({ partitionIndex, brokerIds })
      }),
    }),
  )
  const terms = { validateOnly: false, rules: plainRules, mayDescribe: () => true, rejected: [] }
  bench.run(createTopics({ topics, ...terms }))
  expect(bench.image.topics.size).toBe(topics.length)
  return bench
}

test('for any registrations and heartbeats, only active brokers lead and no record is written twice', () => {
  fc.assert(
    fc.property(fc.array(command, { maxLength: 40 }), (commands) => {
      const bench = withTopics()
      for (const given of commands) {
        const { kind, brokerId, incarnation } = given
        if (kind === 'beat') expectBeatIsOver(bench, given)
        else if (kind === 'register') {
          const codes = [ErrorCode.NONE, ErrorCode.DUPLICATE_BROKER_REGISTRATION]
          expect(codes).toContain(register(bench, brokerId, incarnation))
        } else if (kind === 'place') place(bench, brokerId, given.lost)
        else if (kind === 'unregister') bench.run(unregisterBroker(nodeId(brokerId)))
        else bench.loader.handleLeaderChange(bench.raft.leaderAndEpoch())
        expectLeadersAlive(bench.image)
      }
    }),
    { numRuns: 100 },
  )
})
