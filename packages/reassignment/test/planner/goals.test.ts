import { expect, test } from 'vitest'
import {
  applyMoves,
  balancedness,
  checkGoals,
  type ClusterModel,
  defaultGoals,
  type GoalName,
  parseGoalName,
  type Proposal,
  proposeNow,
} from '../../src/index.ts'
import { broker, brokers, brokersIn, disks, roundRobin, topic } from './clusters.ts'

function rebalance(model: ClusterModel, goals?: readonly GoalName[]): Proposal {
  return proposeNow(model, { operation: { kind: 'rebalance' }, goals })
}

/** One replica of each size, in GB, on the broker at its index. */
function sized(...sizesByBroker: number[][]): ClusterModel['partitions'] {
  const sizes = sizesByBroker.flat()
  const assignment = sizesByBroker.flatMap((some, index) => some.map(() => [index + 1]))
  return topic('t', assignment, (index) => ({ sizeBytes: sizes[index]! * 1e9 }))
}

test('a cluster without partitions, and an even one, need no moves', () => {
  for (const partitions of [[], topic('t', roundRobin(6, 3, 3))]) {
    const { moves, goals } = rebalance({ brokers: brokers(3), partitions })
    expect(moves).toEqual([])
    expect(balancedness(goals)).toBe(100)
  }
})

test('a balance threshold of 1.1 allows 9 % around the mean, as in Cruise Control', () => {
  const check = (...sizes: number[][]): string | undefined =>
    checkGoals({ brokers: brokers(2), partitions: sized(...sizes) }, [
      'DiskUsageDistributionGoal',
    ])[0]!.violation
  expect(check([108.9], [91.1])).toBeUndefined()
  expect(check([109.5], [90.5])).toBe(
    'Broker 1 has 109.5 GB of data and should have at most 109 GB (the worst of 2 violations).',
  )
})

test("a leader's outbound traffic includes what its followers fetch", () => {
  const partitions = topic('t', [[1, 2, 3]], () => ({
    bytesInPerSecond: 30e3,
    bytesOutPerSecond: 25e3,
  }))
  const limited = [1, 2, 3].map((id) =>
    broker(id, { bytesOutPerSecondMax: id === 3 ? 200e3 : 100e3 }),
  )
  const { moves, after } = rebalance({ brokers: limited, partitions }, [
    'NetworkOutboundCapacityGoal',
  ])
  expect(moves).toMatchObject([{ replicas: [3, 1, 2], reasons: ['NetworkOutboundCapacityGoal'] }])
  expect(after[2]!.bytesOutPerSecond).toBe(85e3)
})

test('uneven leaders are evened out without copying data', () => {
  const partitions = topic(
    't',
    Array.from({ length: 9 }, () => [1, 2, 3]),
    () => ({ sizeBytes: 1e9 }),
  )
  const { after, cost } = rebalance({ brokers: brokers(3), partitions })
  expect(after.map(({ leaders }) => leaders)).toEqual([3, 3, 3])
  expect(cost).toMatchObject({ bytes: 0, leaderMoves: 6 })
})

test('leadership returns to the preferred replica if that is in sync, and no replicas are reordered', () => {
  const partitions = topic('t', roundRobin(6, 3, 3), (index) =>
    index % 3 === 0 ? { leader: 2, isr: index === 0 ? [1, 2, 3] : [2, 3] } : {},
  )
  const { moves } = rebalance({ brokers: brokers(3), partitions }, ['PreferredLeaderElectionGoal'])
  expect(moves).toMatchObject([
    { partition: 0, fromLeader: 2, replicas: [1, 2, 3], reasons: ['PreferredLeaderElectionGoal'] },
  ])
})

test('the smallest replicas move if only their number matters', () => {
  const model = { brokers: brokers(2), partitions: sized([9, 1, 8, 2, 7, 3], []) }
  expect(rebalance(model, ['ReplicaDistributionGoal']).cost.bytes).toBe(6e9)
})

test('replicas are swapped if no single one fits', () => {
  const model = {
    brokers: [broker(1, disks(12.5e9)), broker(2, disks(12.5e9))],
    partitions: sized([6, 5], [5, 4]),
  }
  const { after } = rebalance(model, ['DiskCapacityGoal'])
  expect(after.map(({ diskBytes }) => diskBytes)).toEqual([10e9, 10e9])
})

test('a hard goal that cannot be met is named with the numbers and a remedy', () => {
  const model = {
    brokers: [broker(1, disks(10e9)), broker(2, disks(10e9))],
    partitions: sized([9], [1]),
  }
  expect(() => rebalance(model)).toThrow(
    expect.objectContaining({
      goal: 'DiskCapacityGoal',
      message:
        'DiskCapacityGoal cannot be met. Broker 1 has 9 GB of data and should have at most 8 GB. ' +
        'Add a broker or disk space, delete data, or raise disk.capacity.threshold.',
    }),
  )
})

test('with fewer racks than replicas RackAwareGoal is refused, and the default spreads over the racks', () => {
  const model = { brokers: brokersIn('aaab'), partitions: topic('t', [[1, 2, 3]]) }
  expect(() => rebalance(model, defaultGoals)).toThrow(
    'Topic t needs 3 racks for its replicas, but the brokers are in 2 racks.',
  )
  const { moves, goals } = rebalance(model)
  expect(goals[0]).toEqual({
    goal: 'RackAwareDistributionGoal',
    isHard: true,
    wasViolated: true,
    violation: undefined,
  })
  expect(applyMoves(model, moves).partitions[0]!.replicas).toContain(4)
})

test('no soft goal takes a replica from the rack of an excluded broker to a shared rack', () => {
  const partitions = topic(
    't',
    Array.from({ length: 12 }, () => [1, 2]),
  )
  const { moves } = proposeNow(
    { brokers: brokersIn('aba'), partitions },
    {
      operation: { kind: 'rebalance' },
      goals: ['RackAwareDistributionGoal', 'ReplicaDistributionGoal'],
      excludedForReplicas: [2],
    },
  )
  expect(moves.length).toBeGreaterThan(0)
  expect(moves.filter(({ replicas }) => !replicas.includes(2))).toEqual([])
})

test('quiet partitions are not moved out of the way of one that no broker can carry evenly', () => {
  const partitions = topic('t', roundRobin(96, 3, 6), (index) => ({
    sizeBytes: 1e9,
    bytesInPerSecond: index === 0 ? 10e6 : 2000,
  }))
  const { moves, goals } = rebalance({ brokers: brokers(6), partitions })
  expect(moves).toEqual([])
  const inbound = goals.find(({ goal }) => goal === 'NetworkInboundUsageDistributionGoal')
  expect(inbound!.violation).toContain('of inbound traffic')
})

test('goal names are parsed with or without their package, and earlier goals weigh more', () => {
  expect(parseGoalName('com.linkedin.kafka.cruisecontrol.analyzer.goals.RackAwareGoal')).toBe(
    'RackAwareGoal',
  )
  expect(parseGoalName('toString')).toBeUndefined()
  const score = balancedness([
    { goal: 'RackAwareGoal', isHard: true, wasViolated: false, violation: undefined },
    { goal: 'ReplicaDistributionGoal', isHard: false, wasViolated: true, violation: 'Uneven.' },
  ])
  expect(score).toBeCloseTo((100 * 1.65) / 2.65)
})
