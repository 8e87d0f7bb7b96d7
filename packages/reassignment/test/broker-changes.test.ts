/** Adding and removing brokers as `samsa broker fill` and `samsa broker empty` request it: without refusing a cluster. */
import { describe, expect, test } from 'vitest'
import {
  applyMoves,
  type ClusterModel,
  type ModelPartition,
  type Proposal,
  proposeNow,
} from '../src/index.ts'

interface Placement {
  readonly assignments: readonly ModelPartition[]
  readonly brokers: readonly { id: number; rack?: string; isOnline?: boolean }[]
  readonly leaving?: readonly number[]
  readonly joining?: readonly number[]
}

function partitionOn(
  topic: string,
  partition: number,
  replicas: readonly number[],
): ModelPartition {
  const load = {
    sizeBytes: 0,
    recordsInPerSecond: 0,
    bytesInPerSecond: 0,
    bytesOutPerSecond: 0,
    leaderCpu: 0,
    followerCpu: 0,
  }
  const directories = replicas.map(() => undefined)
  return {
    topic,
    partition,
    replicas,
    directories,
    leader: replicas[0]!,
    isr: replicas,
    offlineReplicas: [],
    minIsr: 1,
    ...load,
  }
}

/** Assigns replicas as a controller does: round robin, starting at a different broker for each topic. */
function striped(ids: readonly number[], topics: number, partitions: number, factor: number) {
  return Array.from({ length: topics * partitions }, (_, at) =>
    partitionOn(
      `topic-${Math.floor(at / partitions)}`,
      at % partitions,
      Array.from({ length: factor }, (__, nth) => ids[(at + nth) % ids.length]!),
    ),
  )
}

const plain = (...ids: number[]) => ids.map((id) => ({ id }))
const inThreeRacks = (...ids: number[]) => ids.map((id) => ({ id, rack: `r${id % 3}` }))

function modelOf({ assignments, brokers }: Placement): ClusterModel {
  const limits = {
    cpuCores: Infinity,
    bytesInPerSecondMax: Infinity,
    bytesOutPerSecondMax: Infinity,
  }
  return {
    brokers: brokers.map(({ id, rack, isOnline = true }) => ({
      id,
      rack,
      isOnline,
      host: '',
      directories: [],
      ...limits,
    })),
    partitions: assignments,
  }
}

function plan(placement: Placement): Proposal {
  const { leaving, joining = [] } = placement
  return proposeNow(modelOf(placement), {
    operation: { kind: leaving ? 'remove-brokers' : 'add-brokers', brokerIds: leaving ?? joining },
    isBestEffort: true,
    movesOnlyRequired: leaving !== undefined,
  })
}

const after = (placement: Placement) =>
  applyMoves(modelOf(placement), plan(placement).moves).partitions
const held = (all: readonly ModelPartition[], ids: readonly number[]) =>
  ids.map((id) => all.filter(({ replicas }) => replicas.includes(id)).length)
const led = (all: readonly ModelPartition[], ids: readonly number[]) =>
  ids.map((id) => all.filter(({ replicas }) => replicas[0] === id).length)
const spread = (counts: readonly number[]) => Math.max(...counts) - Math.min(...counts)

describe('a plan for leaving brokers', () => {
  const ids = [0, 1, 2, 3, 4, 5]
  const assignments = striped(ids, 5, 12, 3)

  test('empties them, keeps the replication factor, and balances replicas and leaders', () => {
    const end = after({ assignments, brokers: plain(...ids), leaving: [4, 5] })
    expect(held(end, [4, 5])).toEqual([0, 0])
    expect(end.every(({ replicas }) => new Set(replicas).size === 3)).toBe(true)
    expect(spread(held(end, [0, 1, 2, 3]))).toBeLessThanOrEqual(2)
    expect(spread(led(end, [0, 1, 2, 3]))).toBeLessThanOrEqual(2)
  })

  test('copies only their replicas', () => {
    const { moves } = plan({ assignments, brokers: plain(...ids), leaving: [5] })
    expect(moves).toHaveLength(30)
    for (const { from, replicas } of moves) {
      expect(from.filter((id) => !replicas.includes(id))).toEqual([5])
    }
  })

  test('keeps every partition in three racks, even though one broker then holds more', () => {
    const end = after({ assignments, brokers: inThreeRacks(...ids), leaving: [5] })
    expect(held(end, ids)).toEqual([30, 30, 60, 30, 30, 0])
  })

  test('uses fewer racks if a whole rack leaves', () => {
    const end = after({ assignments, brokers: inThreeRacks(...ids), leaving: [2, 5] })
    expect(held(end, [2, 5])).toEqual([0, 0])
    expect(end.every(({ replicas }) => new Set(replicas.map((id) => id % 3)).size === 2)).toBe(true)
  })

  test('reports partitions for which too few brokers would remain, and reassigns the others', () => {
    const partitions = [partitionOn('narrow', 0, [2, 0]), partitionOn('wide', 0, [0, 1, 2])]
    const { moves, stranded } = plan({
      assignments: partitions,
      brokers: plain(0, 1, 2),
      leaving: [2],
    })
    expect(moves.map(({ topic, replicas }) => [topic, new Set(replicas)])).toEqual([
      ['narrow', new Set([0, 1])],
    ])
    expect(stranded).toMatchObject([{ topic: 'wide', partition: 0 }])
  })

  test('leaves the replicas of another, offline broker in place', () => {
    const end = after({
      assignments,
      brokers: [{ id: 0, isOnline: false }, ...plain(1, 2, 3, 4, 5)],
      leaving: [5],
    })
    expect(held(end, [0, 5])).toEqual([30, 0])
  })

  test('leaves a rack violation of other partitions in place', () => {
    const partitions = [partitionOn('moves', 0, [5, 1]), partitionOn('same-rack', 0, [0, 3])]
    const { moves } = plan({ assignments: partitions, brokers: inThreeRacks(...ids), leaving: [5] })
    expect(moves.map(({ topic }) => topic)).toEqual(['moves'])
  })
})

describe('a plan for joining brokers', () => {
  const assignments = striped([0, 1, 2], 5, 12, 3)

  test('gives them a fair share of every topic and of the leaders, after which a new plan is empty', () => {
    const placement = { assignments, brokers: plain(0, 1, 2, 3), joining: [3] }
    const end = after(placement)
    for (const count of held(end, [0, 1, 2, 3])) expect(Math.abs(count - 45)).toBeLessThanOrEqual(5)
    for (const ofTopic of Map.groupBy(end, ({ topic }) => topic).values()) {
      expect(spread(held(ofTopic, [0, 1, 2, 3]))).toBeLessThanOrEqual(2)
    }
    expect(spread(led(end, [0, 1, 2, 3]))).toBeLessThanOrEqual(2)
    expect(plan({ ...placement, assignments: end }).moves).toEqual([])
  })

  test("takes replicas from their own rack if any other move would reduce a partition's racks", () => {
    const end = after({ assignments, brokers: inThreeRacks(0, 1, 2, 3), joining: [3] })
    expect(held(end, [1, 2])).toEqual([60, 60])
    expect(spread(held(end, [0, 3]))).toBeLessThanOrEqual(2)
  })
})
