import { SeededRandom } from '@samsa/testkit/seeded-random'
import { describe, expect, test } from 'vitest'
import {
  applyMoves,
  type ClusterModel,
  type Operation,
  propose,
  proposeNow,
} from '../../src/index.ts'
import { broker, brokers, brokersIn, countRacks, disks, roundRobin, topic } from './clusters.ts'

const add = (...brokerIds: number[]): Operation => ({ kind: 'add-brokers', brokerIds })
const remove = (...brokerIds: number[]): Operation => ({ kind: 'remove-brokers', brokerIds })

function loadedCluster(seed: number, old: number, topics: number): ClusterModel {
  const random = new SeededRandom(seed)
  const draw = (mean: number): number => Math.round(-mean * Math.log(1 - random.fraction()))
  const partitions = Array.from({ length: topics }, (_, index) =>
    topic(`t${String(index).padStart(3, '0')}`, roundRobin(2 * old, 3, old), () => ({
      sizeBytes: draw(1e9),
      bytesInPerSecond: draw(1e5),
      bytesOutPerSecond: draw(2e5),
    })),
  )
  // Moves to a new broker cannot help an old one that has too little, so the old ones start even.
  const model = { brokers: brokers(old), partitions: partitions.flat() }
  const { moves } = proposeNow(model, { operation: { kind: 'rebalance' } })
  return { ...applyMoves(model, moves), brokers: brokers(old + 1) }
}

describe('add-brokers', () => {
  test.each([
    [3, 8],
    [5, 10],
    [12, 20],
  ])(
    'brings disk, leaders and traffic within a tenth of the mean, from %i brokers',
    (old, topics) => {
      const { after, cost, moves } = proposeNow(loadedCluster(old, old, topics), {
        operation: add(old + 1),
      })
      const quantities = [
        after.map((load) => load.diskBytes),
        after.map((load) => load.leaders),
        after.map((load) => load.leaderBytesInPerSecond + load.followerBytesInPerSecond),
        after.map((load) => load.bytesOutPerSecond),
      ]
      for (const amounts of quantities) {
        const mean = amounts.reduce((sum, amount) => sum + amount) / amounts.length
        expect(Math.max(...amounts.map((amount) => Math.abs(amount / mean - 1)))).toBeLessThan(0.1)
      }
      expect(cost.bytes).toBe(after.at(-1)!.diskBytes)
      expect(moves.every(({ reasons }) => reasons.length > 0)).toBe(true)
    },
  )

  test('gives the broker its share of the leaders if the busiest ones have used up its traffic', () => {
    const load = (rate: number) => ({ sizeBytes: 17 * rate, bytesInPerSecond: rate })
    const rates = [1500, 2800, 4100]
    const partitions = [
      ...topic('a', [[1, 2, 3]]),
      ...topic('busy', roundRobin(48, 3, 3), (index) => load(rates[Math.floor(index / 3) % 3]!)),
      ...topic('quiet', roundRobin(12, 3, 3), () => load(1500)),
    ]
    const { after, goals } = proposeNow({ brokers: brokers(4), partitions }, { operation: add(4) })
    expect(after.at(-1)!.leaders).toBeGreaterThanOrEqual(14)
    expect(goals.filter(({ violation }) => violation !== undefined)).toEqual([])
  })

  test('gives the broker a fair share of every empty topic and of the leaders', () => {
    const partitions = ['a', 'b', 'c'].flatMap((name) => topic(name, roundRobin(12, 3, 3)))
    const model = { brokers: brokers(4), partitions }
    const { after, moves } = proposeNow(model, { operation: add(4) })
    expect(after.map(({ leaders }) => leaders)).toEqual([9, 9, 9, 9])
    for (const name of ['a', 'b', 'c']) {
      const taken = moves.filter((move) => move.topic === name && move.replicas.includes(4))
      expect(taken.length).toBeGreaterThanOrEqual(8)
    }
  })

  test("gives the broker one of four partitions, although Cruise Control's limits allow it none", () => {
    const model = { brokers: brokers(4), partitions: topic('t', roundRobin(4, 1, 3)) }
    const { after } = proposeNow(model, { operation: add(4) })
    expect(after.map(({ replicas }) => replicas)).toEqual([1, 1, 1, 1])
  })

  test('shares the replicas of its rack if each partition needs all racks', () => {
    const model = { brokers: brokersIn('abca'), partitions: topic('t', roundRobin(12, 3, 3)) }
    const { after } = proposeNow(model, { operation: add(4) })
    expect(after.map(({ replicas }) => replicas)).toEqual([6, 12, 12, 6])
  })

  test('reports a violation that the broker cannot fix, and refuses unless a best effort will do', () => {
    const model = { brokers: brokersIn('aaba'), partitions: topic('t', roundRobin(12, 2, 3)) }
    expect(() => proposeNow(model, { operation: add(4) })).toThrow(
      /^RackAwareGoal cannot be met\. Partition t-0 has its replicas in the racks a, a .* Run a full rebalance\.$/,
    )
    const { after, goals } = proposeNow(model, { operation: add(4), isBestEffort: true })
    expect(after.at(-1)!.replicas).toBeGreaterThanOrEqual(5)
    expect(goals[0]!.violation).toContain('the first of 4 such partitions')
  })
})

describe('remove-brokers', () => {
  test('copies only their replicas, and leaves the others even', () => {
    const model = { brokers: brokers(5), partitions: topic('t', roundRobin(20, 3, 5)) }
    const { after, cost } = proposeNow(model, { operation: remove(5) })
    expect(after.map(({ replicas }) => replicas)).toEqual([15, 15, 15, 15, 0])
    expect(after.map(({ leaders }) => leaders)).toEqual([5, 5, 5, 5, 0])
    expect(cost.replicaMoves).toBe(12)
  })

  test.each([
    { leaving: [6], racks: 3 },
    { leaving: [3, 6], racks: 2 },
  ])('keeps $racks racks for each partition without $leaving', ({ leaving, racks }) => {
    const model = { brokers: brokersIn('abcabc'), partitions: topic('t', roundRobin(12, 3, 6)) }
    const after = applyMoves(model, proposeNow(model, { operation: remove(...leaving) }).moves)
    expect(new Set(after.partitions.map((one) => countRacks(model, one)))).toEqual(new Set([racks]))
  })

  test('moves another replica for a hard goal, unless only required moves are wanted', () => {
    const model = {
      brokers: brokersIn('aabb'),
      partitions: topic('t', [
        [1, 2],
        [1, 4],
      ]),
    }
    expect(
      proposeNow(model, { operation: remove(4) }).moves.map(({ reasons }) => reasons[0]),
    ).toEqual(['RackAwareGoal', 'remove-brokers'])
    const request = { operation: remove(4), movesOnlyRequired: true, isBestEffort: true }
    expect(proposeNow(model, request).moves).toMatchObject([{ partition: 1, replicas: [3, 1] }])
  })

  test('refuses if too few brokers remain, or lists the partition and moves the others', () => {
    const partitions = [...topic('narrow', [[3]]), ...topic('wide', [[1, 2, 3]])]
    const model = { brokers: brokers(3), partitions }
    expect(() => proposeNow(model, { operation: remove(3) })).toThrow(
      'Partition wide-0 needs 3 replicas, but only 2 brokers can hold one.',
    )
    expect(proposeNow(model, { operation: remove(3), isBestEffort: true })).toMatchObject({
      moves: [{ topic: 'narrow' }],
      stranded: [{ topic: 'wide', partition: 0 }],
    })
  })
})

describe('with an offline broker', () => {
  const model = {
    brokers: [...brokers(3), broker(4, { isOnline: false })],
    partitions: [
      ...topic('lost', [[4]], () => ({ leader: -1, isr: [], offlineReplicas: [4] })),
      ...topic('safe', [[4, 1]], () => ({ leader: 1, isr: [1], offlineReplicas: [4] })),
    ],
  }

  test('a rebalance leaves its partitions alone', () => {
    expect(proposeNow(model, { operation: { kind: 'rebalance' } }).moves).toEqual([])
  })

  test('fix-offline-replicas replaces its replicas, and lists the partitions without a leader', () => {
    expect(proposeNow(model, { operation: { kind: 'fix-offline-replicas' } })).toMatchObject({
      moves: [{ topic: 'safe', replicas: [1, 2], reasons: ['fix-offline-replicas'] }],
      leaderless: [{ topic: 'lost', partition: 0 }],
    })
  })
})

test('demote-brokers puts their replicas last, and elects only in-sync replicas', () => {
  const partitions = topic(
    't',
    [
      [1, 2, 3],
      [2, 1, 3],
      [1, 2, 3],
    ],
    (index) => ({
      isr: [[1, 3], [1, 2, 3], [1]][index]!,
    }),
  )
  const operation = { kind: 'demote-brokers', brokerIds: [1] } as const
  const { moves } = proposeNow({ brokers: brokers(3), partitions }, { operation })
  expect(moves.map(({ replicas }) => replicas)).toEqual([
    [3, 2, 1],
    [2, 3, 1],
  ])
})

test('change-replication-factor adds replicas in new racks, and drops out-of-sync replicas first', () => {
  const partitions = [...topic('down', [[1, 3, 4]], () => ({ isr: [1, 4] })), ...topic('up', [[1]])]
  const topics = new Map([
    ['down', 2],
    ['up', 3],
  ])
  const model = { brokers: brokersIn('aabc'), partitions }
  const { moves } = proposeNow(model, { operation: { kind: 'change-replication-factor', topics } })
  expect(moves.map(({ replicas }) => replicas.toSorted((a, b) => a - b))).toEqual([
    [1, 4],
    [1, 3, 4],
  ])
})

describe('log directories', () => {
  const partitions = topic('t', roundRobin(6, 1, 1), () => ({ sizeBytes: 1e9 }))
  const model = { brokers: [broker(1, disks(10e9, 20e9))], partitions }
  const removing = (path: string): Operation => ({
    kind: 'remove-disks',
    directories: [{ brokerId: 1, path }],
  })

  test('rebalance-disks fills them to the same share of their capacity', () => {
    const { after, cost } = proposeNow(model, { operation: { kind: 'rebalance-disks' } })
    expect(after[0]!.directories.map(({ replicas }) => replicas)).toEqual([2, 4])
    expect(cost).toMatchObject({ replicaMoves: 0, directoryMoves: 4, directoryBytes: 4e9 })
  })

  test('remove-disks empties a directory if the others have room', () => {
    const { after } = proposeNow(model, { operation: removing('/d0') })
    expect(after[0]!.directories.map(({ replicas }) => replicas)).toEqual([0, 6])
    const small = { brokers: [broker(1, disks(10e9, 5e9))], partitions }
    expect(() => proposeNow(small, { operation: removing('/d0') })).toThrow(
      'The total is 6 GB of data, but there is room for 4 GB of data.',
    )
  })

  test('an unknown directory is refused with those that exist', () => {
    expect(() => proposeNow(model, { operation: removing('/x') })).toThrow(
      'Broker 1 has no log directory /x. It has /d0, /d1.',
    )
  })
})

test.each<[Operation, string]>([
  [remove(9), 'Broker 9 does not exist. The cluster has the brokers 1, 2.'],
  [add(2), 'Broker 2 is offline'],
  [{ kind: 'change-replication-factor', topics: new Map([['x', 1]]) }, 'Topic x does not exist'],
  [{ kind: 'change-replication-factor', topics: new Map([['t', 0]]) }, 'Use a number from 1 to 2'],
])('an invalid operation is refused: %#', (operation, message) => {
  const model = {
    brokers: [broker(1), broker(2, { isOnline: false })],
    partitions: topic('t', [[1]]),
  }
  expect(() => proposeNow(model, { operation })).toThrow(message)
})

test('planning yields during the search', () => {
  const count = (old: number): number =>
    [...propose(loadedCluster(1, old, 10), { operation: add(old + 1) })].length
  expect(count(12)).toBeGreaterThan(count(3))
})
