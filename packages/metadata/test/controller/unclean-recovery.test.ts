import { leaderEpoch, nodeId, offset } from '@samsa/base'
import {
  alterPartitionReassignmentsRequest,
  brokerHeartbeatRequest,
  electLeadersRequest,
  type LeaderlessLog,
  leaderlessLogsTag,
  type PartitionRecord,
} from '@samsa/protocol'
import { testUuid } from '@samsa/testkit/by-hand'
import { describe, expect, test } from 'vitest'
import { alterPartitionReassignments } from '../../src/controller/operations/alter-partition-reassignments.ts'
import { brokerHeartbeat } from '../../src/controller/operations/broker-heartbeat.ts'
import { fenceBroker } from '../../src/controller/operations/broker-state.ts'
import { electLeaders } from '../../src/controller/operations/elect-leaders.ts'
import { recoverPartitions } from '../../src/controller/operations/recover-partitions.ts'
import { registerBroker } from '../../src/controller/operations/register-broker.ts'
import { registerController } from '../../src/controller/operations/register-controller.ts'
import { planRecovery, type RecoveryReplica } from '../../src/controller/unclean-recovery.ts'
import {
  ELIGIBLE_LEADER_REPLICAS_VERSION as ELR,
  registeredFeatures,
  supportedFeatures,
} from '../../src/image/features.ts'
import type { PartitionImage } from '../../src/image/image.ts'
import { RECOVERING } from '../../src/image/unclean-elections.ts'
import { ControllerBench, registrationOf } from '../support/controller-bench.ts'
import { change, config, level, partition, topic } from '../support/records.ts'

/**
 * Parses a test's description of replicas, one word each. `EPOCH@OFFSET` is a log end, with `!` if records were
 * lost. `new` is a new disk, `down` is offline, and `silent` is online but has not reported its log.
 */
function replicasOf(text: string): RecoveryReplica[] {
  return text.split(' ').map((word, index) => {
    const id = nodeId(index + 1)
    if (word === 'down' || word === 'silent')
      return { id, log: undefined, canLead: word !== 'down' }
    const [epoch = -1, end = 0] = word === 'new' ? [] : word.replace('!', '').split('@').map(Number)
    const isIntact = word !== 'new' && !word.endsWith('!')
    const log = { lastEpoch: leaderEpoch(epoch), logEndOffset: offset(end), isIntact }
    return { id, log, canLead: word !== 'new' }
  })
}

// Each test case has: a name, the replicas' logs, the minimum ISR, and the expected leader before and after the
// recovery timeout (0 for none).
test.for([
  ['the longest log wins', '3@100 3@200 3@150', 2, 2, 2],
  ['a later epoch beats a longer log', '3@200 4@150 3@100', 2, 2, 2],
  ['ties go to the first replica', '3@100 3@200 3@200', 2, 2, 2],
  ['ties go to an intact replica', '3@200! 3@200 3@100', 2, 2, 2],
  ['a replica that lost records leads if it still has the most', '3@90 3@100! 3@80', 2, 2, 2],
  ['a log that retention emptied is compared by its end', '3@500 -1@1000 3@400', 2, 2, 2],
  ['a new disk counts as having reported', 'new 3@200 3@100', 2, 2, 2],
  ['two intact replicas of three suffice for min ISR 2', '3@100 3@200 down', 2, 0, 2],
  ['one does not', '3@200 down down', 2, 0, 0],
  ['a new disk is not intact', '3@200 new down', 2, 0, 0],
  ['nor is a replica that lost records', '3@200 3@200! down', 2, 0, 0],
  ['with min ISR 1 any replica may have the only copy', '3@200 3@200 down', 1, 0, 0],
  ['with min ISR 3 any replica has all acknowledged records', 'down 3@200 down', 3, 0, 2],
  ['five replicas with min ISR 3 need three', '3@1 3@2 down down 3@3', 3, 0, 5],
  ['five replicas with min ISR 2 need four', '3@1 3@2 down down 3@3', 2, 0, 0],
  ['new disks alone elect no leader', 'new new new', 2, 0, 0],
] as const)('%s', ([, replicas, minInsyncReplicas, early, late]) => {
  const input = { replicas: replicasOf(replicas), minInsyncReplicas, allowsUncleanElection: false }
  const leaders = [false, true].map(
    (isOverdue) => planRecovery({ ...input, isOverdue }).leader ?? 0,
  )
  expect(leaders).toEqual([early, late])
})

test('unclean.leader.election.enable waits only for the reports of replicas that are online', () => {
  const leaderOf = (replicas: string, isOverdue: boolean): number | undefined =>
    planRecovery({
      replicas: replicasOf(replicas),
      minInsyncReplicas: 1,
      allowsUncleanElection: true,
      isOverdue,
    }).leader
  expect(leaderOf('3@100 3@200 down', false)).toBe(2)
  expect(leaderOf('3@100 silent down', false)).toBeUndefined()
  expect(leaderOf('3@100 silent down', true)).toBe(1)
})

const TOPIC_ID = testUuid(1)
const LEADER_EPOCH = 5
const [NOW, LATER] = [0, 60_000]

/**
 * A test cluster after an outage: brokers 1 to 4 are all fenced. The partitions, on brokers 1 to 3, have no leader
 * and were last led by broker 3.
 */
class Outage extends ControllerBench {
  readonly #count: number

  constructor(fields: Partial<PartitionRecord> = {}, count = 1) {
    super(30, { 'min.insync.replicas': '2' })
    this.#count = count
    this.write([level(ELR, 1), topic('t', TOPIC_ID)])
    for (const id of [1, 2, 3, 4]) this.register(id, 1)
    const { replicas = [1, 2, 3] } = fields
    const directories = replicas.map((id) => registrationOf(id).directories[0]!)
    const state = { replicas, directories, isr: [], leader: -1, leaderEpoch: LEADER_EPOCH }
    this.write(
      Array.from({ length: count }, (_, index) =>
        partition(TOPIC_ID, index, { ...state, lastKnownElr: [3], ...fields }),
      ),
    )
  }

  get partitions(): readonly PartitionImage[] {
    return this.image.topics.byId(TOPIC_ID)!.partitions
  }

  get leader(): number {
    return this.partitions[0]!.leader
  }

  register(id: number, incarnation: number, features = registeredFeatures): void {
    this.run(registerBroker({ ...registrationOf(id, null, incarnation), features }))
  }

  /** Sends a heartbeat that unfences the broker and reports its logs, then runs unclean recovery. */
  report(id: number, logEndOffset: number, timeoutMs: number): void {
    const logs: LeaderlessLog[] = Array.from({ length: this.#count }, (_, index) => ({
      topicId: TOPIC_ID,
      partition: index,
      leaderEpoch: this.partitions[index]!.leaderEpoch,
      lastEpoch: leaderEpoch(4),
      logEndOffset: offset(logEndOffset),
      isIntact: true,
    }))
    const { epoch } = this.image.cluster.brokers.get(nodeId(id))!
    const request = { brokerId: id, brokerEpoch: epoch, currentMetadataOffset: epoch }
    const unknownTaggedFields = leaderlessLogsTag.encode(logs)
    this.run(brokerHeartbeat(brokerHeartbeatRequest({ ...request, unknownTaggedFields })))
    this.run(recoverPartitions(logs, timeoutMs))
  }
}

describe('the controller', () => {
  test('elects the most complete log once all replicas have reported, not the last known leader', () => {
    const outage = new Outage({}, 1200)
    outage.report(3, 100, LATER)
    outage.report(1, 150, LATER)
    expect(outage.leader).toBe(-1)
    outage.report(2, 200, LATER)
    expect(new Set(outage.partitions.map(({ leader }) => leader))).toEqual(new Set([2]))
    expect(outage.partitions[0]).toMatchObject({
      isr: [2],
      lastKnownLeaderReplicas: [],
      leaderRecoveryState: RECOVERING,
    })
  })

  test('elects a member of the ELR without comparing logs', () => {
    const outage = new Outage({ eligibleLeaderReplicas: [1] })
    outage.report(1, 100, LATER)
    expect(outage.partitions[0]).toMatchObject({ leader: 1, leaderRecoveryState: 0 })
  })

  test('elects without an absent ELR member after the timeout, and removes it from the ELR', () => {
    const outage = new Outage({ eligibleLeaderReplicas: [3] })
    outage.report(1, 100, NOW)
    outage.report(2, 200, NOW)
    expect(outage.partitions[0]).toMatchObject({ leader: 2, eligibleLeaderReplicas: [] })
  })

  test.for([
    ['restarted', (outage: Outage) => outage.register(1, 2)],
    ['been fenced', (outage: Outage) => outage.run(fenceBroker(nodeId(1)))],
    [
      'led in between',
      (outage: Outage) =>
        outage.write([change(TOPIC_ID, 0, { leader: 1 }), change(TOPIC_ID, 0, { leader: -1 })]),
    ],
  ] as const)('does not use the report of a broker that has %s since', ([, invalidate]) => {
    const outage = new Outage()
    outage.report(1, 200, LATER)
    invalidate(outage)
    outage.report(2, 100, LATER)
    outage.report(3, 150, LATER)
    expect(outage.leader).toBe(-1)
    outage.report(1, 50, LATER)
    expect(outage.leader).toBe(3)
  })

  test('does not let the empty replicas of a reassignment outvote the only original one', () => {
    const outage = new Outage({ addingReplicas: [1, 2] })
    outage.report(1, 0, NOW)
    outage.report(2, 0, NOW)
    expect(outage.leader).toBe(-1)
  })

  test('does not wait beyond the timeout for the only replica that a reassignment is adding', () => {
    const outage = new Outage({ replicas: [1, 3], addingReplicas: [3] })
    outage.report(1, 100, LATER)
    expect(outage.leader).toBe(-1)
    outage.report(1, 100, NOW)
    expect(outage.leader).toBe(1)
  })

  test('compares the logs after a reassignment was cancelled with an unclean election', () => {
    const outage = new Outage({ replicas: [1, 2, 3, 4], addingReplicas: [3, 4] })
    for (const id of [1, 2]) outage.report(id, 100 * id, LATER)
    outage.write([config(2, 't', 'unclean.leader.election.enable', 'true')])
    const partitions = [{ partitionIndex: 0, replicas: null, unknownTaggedFields: null }]
    const topics = [{ name: 't', partitions, unknownTaggedFields: null }]
    outage.run(alterPartitionReassignments(alterPartitionReassignmentsRequest({ topics })))
    expect(outage.partitions[0]).toMatchObject({ replicas: [1, 2], leader: -1 })
    for (const id of [1, 2]) outage.report(id, 100 * id, LATER)
    expect(outage.leader).toBe(2)
  })

  test('picks the most complete online replica for an unclean ElectLeaders request', () => {
    const outage = new Outage()
    outage.report(1, 100, LATER)
    outage.report(2, 200, LATER)
    outage.run(electLeaders(electLeadersRequest({ electionType: 1, topicPartitions: null })))
    expect(outage.leader).toBe(2)
  })

  test('never elects a replica that has no log, although its directory counts as online', () => {
    const outage = new Outage()
    outage.report(1, -1, LATER)
    outage.run(electLeaders(electLeadersRequest({ electionType: 1, topicPartitions: null })))
    expect(outage.leader).toBe(-1)
  })

  test('ignores a malformed report, and keeps the session', () => {
    const outage = new Outage()
    const { epoch } = outage.image.cluster.brokers.get(nodeId(1))!
    const { tag } = leaderlessLogsTag.encode([])[0]!
    const request = brokerHeartbeatRequest({
      brokerId: 1,
      brokerEpoch: epoch,
      currentMetadataOffset: epoch,
      unknownTaggedFields: [{ tag, bytes: Uint8Array.of(0xff, 0xff, 0xff, 0x7f, 1) }],
    })
    expect(outage.run(brokerHeartbeat(request))).toMatchObject({ errorCode: 0, isFenced: false })
  })
})

describe('with a node that lacks unclean recovery', () => {
  test('as a replica, the last known leader is elected, as in Apache Kafka', () => {
    const outage = new Outage()
    outage.register(2, 2, supportedFeatures)
    outage.report(3, 100, LATER)
    expect(outage.leader).toBe(3)
  })

  test('as a voter, the last known leader is elected too', () => {
    const outage = new Outage()
    const { incarnationId, endpoints } = registrationOf(1)
    const features = supportedFeatures
    outage.run(registerController({ controllerId: nodeId(1), incarnationId, endpoints, features }))
    outage.report(3, 100, LATER)
    expect(outage.leader).toBe(3)
  })

  test('as a broker of other partitions, the logs are still compared', () => {
    const outage = new Outage()
    outage.register(4, 2, supportedFeatures)
    outage.report(3, 100, LATER)
    expect(outage.leader).toBe(-1)
  })
})
