import { ErrorCode, errorName } from '@samsa/protocol'
import { describe, expect, test } from 'vitest'
import {
  assignmentBytes,
  beat,
  join,
  JOINING,
  memberIds,
  readAssignment,
  sendHeartbeat,
  startBench,
  subscriptionBytes,
} from './support/consumer-requests.ts'
import type { BenchConfigs, GroupBench, JoinOptions } from './support/group-bench.ts'

const BOTH = ['t-0', 't-1']
const { NONE, REBALANCE_IN_PROGRESS } = ErrorCode
const POLICY = 'group.consumer.migration.policy'

/** Sets up a stable classic group in generation 1, with one member that has received its assignment. */
async function classicGroup(
  configs?: BenchConfigs,
  assignment = assignmentBytes(BOTH),
  options?: JoinOptions,
) {
  const bench = await startBench(configs)
  const joined = bench.join('g', options)
  await bench.clock.advance(3000)
  const id = joined.now.memberId
  bench.sync('g', id, 1, { [id]: assignment })
  return { bench, id }
}

/** Joins a consumer group with the classic protocol, and returns the generation and the assignment. */
function rejoin(bench: GroupBench, id: string, owned: string[] = []): string {
  const { generationId } = bench.join('g', { id, metadata: subscriptionBytes(['t'], owned) }).now
  const { assignment } = bench.sync('g', id, generationId).now
  return `${generationId} [${readAssignment(assignment).join(' ')}]`
}

/**
 * Sets up a stable consumer group at epoch 2. A classic-protocol member owns partition t-0, and member "c" owns t-1.
 */
async function mixedGroup(configs?: BenchConfigs, fields = {}) {
  const { bench, id } = await classicGroup(configs)
  expect(join(bench, 'c', fields)).toBe('2 []')
  expect(bench.heartbeat('g', id, 1)).toBe(REBALANCE_IN_PROGRESS)
  expect(rejoin(bench, id)).toBe('2 [t-0]')
  expect(beat(bench, 'c', 2)).toBe('2 [t-1]')
  return { bench, id }
}

/** Delays a coordinator's log append until the request has timed out, and then makes the append fail. */
async function rejectLate(bench: GroupBench, write: () => unknown): Promise<void> {
  const { partition } = bench
  partition.isHolding = true
  write()
  await bench.clock.advance(6000)
  partition.appendError = ErrorCode.NOT_ENOUGH_REPLICAS
  partition.isHolding = false
  partition.release()
  partition.appendError = 0
}

describe('an upgrade', () => {
  test.for([
    ['bidirectional', '2 []'],
    ['UPGRADE', '2 []'],
    ['downgrade', 'GROUP_ID_NOT_FOUND'],
    ['disabled', 'GROUP_ID_NOT_FOUND'],
  ] as const)('with policy %s gets %s', async ([policy, result]) => {
    const { bench } = await classicGroup({ [POLICY]: policy })
    expect(join(bench, 'c')).toBe(result)
  })

  test.for<[string, Uint8Array, JoinOptions]>([
    ['consumer embedded protocol', assignmentBytes(BOTH), { type: 'connect' }],
    ['malformed', Uint8Array.of(0, 0, 1), {}],
    ['malformed', assignmentBytes(BOTH), { metadata: Uint8Array.of(255, 255) }],
    ['custom assignor', assignmentBytes(BOTH, Uint8Array.of(1)), {}],
  ])(
    'is rejected with "%s" and leaves the group running',
    async ([reason, assignment, options]) => {
      const { bench, id } = await classicGroup({}, assignment, options)
      expect(sendHeartbeat(bench, 'c', 0, JOINING).now.errorMessage).toContain(reason)
      expect(bench.heartbeat('g', id, 1)).toBe(NONE)
    },
  )

  test("is rejected if a member's record would be too long to decode", async () => {
    const assignment = assignmentBytes(new Array<string>(500_001).fill('t-0'))
    const { bench } = await classicGroup({ 'message.max.bytes': 4_000_000 }, assignment)
    const { errorMessage } = sendHeartbeat(bench, 'c', 0, JOINING).now
    expect(errorMessage).toContain('more than 500000 partitions')
  })

  test('makes a cooperative member rejoin twice to give up a partition', async () => {
    const { bench, id } = await classicGroup()
    join(bench, 'c')
    expect(rejoin(bench, id, BOTH)).toBe('1 [t-0]')
    expect(beat(bench, 'c', 2)).toBe('2')
    expect(bench.commit('g', { id, gen: 1, values: [5, 5] }).now).toEqual([NONE, NONE])
    expect(rejoin(bench, id, ['t-0'])).toBe('2 [t-0]')
    expect(beat(bench, 'c', 2)).toBe('2 [t-1]')
    expect(bench.heartbeat('g', id, 1)).toBe(ErrorCode.ILLEGAL_GENERATION)
  })

  test('waits for partitions that a cooperative member is still revoking', async () => {
    const { bench } = await classicGroup({}, assignmentBytes(['t-0']), {
      metadata: subscriptionBytes(['t'], BOTH),
    })
    expect(join(bench, 'c')).toBe('2 []')
  })

  test('gives a partition that two classic members have to only one of them', async () => {
    const bench = await startBench()
    const joins = [bench.join('g'), bench.join('g')]
    await bench.clock.advance(6000)
    const ids = joins.map(({ now }) => now.memberId)
    bench.sync('g', ids[0]!, 1, Object.fromEntries(ids.map((id) => [id, assignmentBytes(BOTH)])))
    join(bench, 'c')
    const { members } = bench.coordinator.describeConsumerGroup('g')
    expect(members.filter(({ assignment }) => assignment.topicPartitions.length > 0)).toHaveLength(
      1,
    )
  })

  test('makes members with a parked JoinGroup rejoin', async () => {
    const { bench } = await classicGroup()
    const parked = bench.join('g')
    join(bench, 'c')
    expect(parked.now.errorCode).toBe(REBALANCE_IN_PROGRESS)
  })

  test('that is rolled back after its timeout restores the classic members', async () => {
    const { bench, id } = await classicGroup()
    await rejectLate(bench, () => sendHeartbeat(bench, 'c', 0, JOINING))
    expect([bench.state('g'), bench.heartbeat('g', id, 1)]).toEqual(['Stable', NONE])
  })
})

describe('a classic member of a consumer group', () => {
  test.for([
    ['bidirectional', {}, 'NONE'],
    ['upgrade', {}, 'NONE'],
    ['downgrade', {}, 'NONE'],
    ['disabled', {}, 'INCONSISTENT_GROUP_PROTOCOL'],
    ['bidirectional', { v: 9 }, 'MEMBER_ID_REQUIRED'],
    ['bidirectional', { type: 'connect' }, 'INCONSISTENT_GROUP_PROTOCOL'],
    ['bidirectional', { protocols: [] }, 'INCONSISTENT_GROUP_PROTOCOL'],
    ['bidirectional', { metadata: Uint8Array.of(0) }, 'INCONSISTENT_GROUP_PROTOCOL'],
  ] as const)('that joins under policy %s with %j gets %s', async ([policy, options, error]) => {
    const bench = await startBench({ [POLICY]: policy })
    join(bench, 'c')
    expect(errorName(bench.join('g', options).now.errorCode)).toBe(error)
  })

  test('is rejected if a topic name is invalid UTF-8 that no record could hold', async () => {
    const bench = await startBench()
    join(bench, 'c')
    const metadata = subscriptionBytes(['x'.repeat(20_000)]).fill(0xff, 8, 20_008)
    expect(bench.join('g', { metadata }).now.errorCode).toBe(ErrorCode.INCONSISTENT_GROUP_PROTOCOL)
  })

  test.for(['rejoin', 'sync'])('is removed if it heartbeats but does not %s', async (missing) => {
    const { bench, id } = await classicGroup({}, undefined, { rebalance: 4000 })
    join(bench, 'c')
    const generation =
      missing === 'sync' ? bench.join('g', { id, rebalance: 4000 }).now.generationId : 1
    for (let beats = 0; beats < 3; beats++) {
      expect(bench.heartbeat('g', id, generation)).toBe(
        missing === 'sync' ? NONE : REBALANCE_IN_PROGRESS,
      )
      await bench.clock.advance(1500)
    }
    expect(memberIds(bench)).toEqual(['c'])
  })
})

describe('a downgrade', () => {
  test.for([
    ['bidirectional', 'PreparingRebalance'],
    ['downgrade', 'PreparingRebalance'],
    ['upgrade', `error ${ErrorCode.GROUP_ID_NOT_FOUND}`],
  ] as const)('with policy %s leaves the classic group in %s', async ([policy, state]) => {
    const bench = await startBench({ [POLICY]: policy })
    join(bench, 'c')
    bench.commit('g', { id: 'c', gen: 2, v: 9 })
    bench.join('g')
    beat(bench, 'c', -1)
    expect([bench.state('g'), bench.offsets('g').now]).toEqual([state, { 't-0': 1 }])
  })

  test('that is disabled leaves a consumer group whose classic members still rebalance', async () => {
    const { bench, id } = await mixedGroup({ [POLICY]: 'upgrade' })
    beat(bench, 'c', -1)
    expect(bench.heartbeat('g', id, 2)).toBe(REBALANCE_IN_PROGRESS)
    expect(rejoin(bench, id)).toBe('3 [t-0 t-1]')
  })

  test('by a restarted static member keeps a stable assignment', async () => {
    const { bench, id } = await mixedGroup({}, { instanceId: 'i' })
    const joined = bench.join('g', { v: 9, instance: 'i', protocols: ['sticky', 'range'] }).now
    expect(joined.protocolName).toBe('range')
    const { assignment } = bench.sync('g', joined.memberId, joined.generationId).now
    expect(readAssignment(assignment)).toEqual(['t-1'])
    expect([bench.state('g'), bench.heartbeat('g', id, 2)]).toEqual(['Stable', NONE])
  })

  test('during a reconciliation makes every member rejoin, also after a failover', async () => {
    const { bench } = await classicGroup()
    join(bench, 'c', { instanceId: 'i' })
    const { memberId, generationId } = bench.join('g', { v: 9, instance: 'i' }).now
    await bench.restart()
    expect(bench.heartbeat('g', memberId, generationId)).toBe(ErrorCode.ILLEGAL_GENERATION)
  })

  test('whose members have left during failed writes lets them time out', async () => {
    const { bench, id } = await mixedGroup()
    bench.partition.isLagging = true
    sendHeartbeat(bench, 'c', -1)
    bench.partition.appendError = ErrorCode.NOT_ENOUGH_REPLICAS
    bench.leave('g', id)
    bench.join('g')
    bench.partition.appendError = 0
    bench.partition.catchUp()
    const joined = bench.join('g')
    await bench.clock.advance(11_000)
    expect(joined.now.members).toHaveLength(1)
  })

  test('that is rolled back after its timeout leaves no classic group behind', async () => {
    const { bench, id } = await mixedGroup()
    await rejectLate(bench, () => sendHeartbeat(bench, 'c', -1))
    await bench.clock.advance(9000)
    expect([bench.heartbeat('g', id, 2), beat(bench, 'c', 2)]).toEqual([NONE, '2'])
  })
})

test('an empty group changes its type under any policy, and keeps its offsets', async () => {
  const { bench, id } = await classicGroup({ [POLICY]: 'disabled' })
  bench.commit('g', { id, gen: 1 })
  bench.leave('g', id)
  expect(join(bench, 'c')).toBe('2 [t-0 t-1]')
  beat(bench, 'c', -1)
  await bench.stable('g')
  await bench.restart()
  expect([bench.state('g'), bench.offsets('g').now]).toEqual(['Stable', { 't-0': 1 }])
})
