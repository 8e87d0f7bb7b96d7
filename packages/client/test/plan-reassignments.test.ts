import { describe, expect, test } from 'vitest'
import { type PartitionAssignment, type Placement, planReassignments } from '../src/index.ts'

/** Assigns replicas as a controller does: round robin, starting at a different broker for each topic. */
function striped(ids: readonly number[], topics: number, partitions: number, factor: number) {
  return Array.from({ length: topics * partitions }, (_, at): PartitionAssignment => ({
    topic: `topic-${Math.floor(at / partitions)}`,
    partition: at % partitions,
    replicas: Array.from({ length: factor }, (__, nth) => ids[(at + nth) % ids.length]!),
  }))
}

const plain = (...ids: number[]) => ids.map((nodeId) => ({ nodeId }))
const inThreeRacks = (...ids: number[]) => ids.map((nodeId) => ({ nodeId, rack: `r${nodeId % 3}` }))

function after(placement: Placement): PartitionAssignment[] {
  const { moves } = planReassignments(placement)
  return placement.assignments.map(
    (it) =>
      moves.find(({ topic, partition }) => topic === it.topic && partition === it.partition) ?? it,
  )
}

const held = (all: readonly PartitionAssignment[], ids: readonly number[]) =>
  ids.map((id) => all.filter(({ replicas }) => replicas.includes(id)).length)
const led = (all: readonly PartitionAssignment[], ids: readonly number[]) =>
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
    const { moves } = planReassignments({ assignments, brokers: plain(...ids), leaving: [5] })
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
    const wide = { topic: 'wide', partition: 0, replicas: [0, 1, 2] }
    const narrow = { topic: 'narrow', partition: 0, replicas: [2, 0] }
    expect(
      planReassignments({ assignments: [wide, narrow], brokers: plain(0, 1, 2), leaving: [2] }),
    ).toEqual({ moves: [{ ...narrow, replicas: [1, 0], from: [2, 0] }], stranded: [wide] })
  })

  test('leaves an unlisted broker unchanged', () => {
    const end = after({ assignments, brokers: plain(1, 2, 3, 4, 5), leaving: [5] })
    expect(held(end, [0, 5])).toEqual([30, 0])
  })
})

describe('a plan for joining brokers', () => {
  const assignments = striped([0, 1, 2], 5, 12, 3)

  test('gives them a fair share of every topic and of the leaders, after which a new plan is empty', () => {
    const placement = { assignments, brokers: plain(0, 1, 2, 3), joining: [3] }
    const end = after(placement)
    expect(held(end, [0, 1, 2, 3])).toEqual([45, 45, 45, 45])
    for (const ofTopic of Map.groupBy(end, ({ topic }) => topic).values()) {
      expect(spread(held(ofTopic, [0, 1, 2, 3]))).toBeLessThanOrEqual(2)
    }
    expect(spread(led(end, [0, 1, 2, 3]))).toBeLessThanOrEqual(2)
    expect(planReassignments({ ...placement, assignments: end }).moves).toEqual([])
  })

  test("takes replicas from their own rack if any other move would reduce a partition's racks", () => {
    const end = after({ assignments, brokers: inThreeRacks(0, 1, 2, 3), joining: [3] })
    expect(held(end, [0, 1, 2, 3])).toEqual([30, 60, 60, 30])
  })

  test('gives them all replicas of a broker that leaves at the same time', () => {
    const end = after({ assignments, brokers: plain(0, 1, 2, 3), leaving: [0], joining: [3] })
    expect(held(end, [0, 1, 2, 3])).toEqual([0, 60, 60, 60])
  })
})
