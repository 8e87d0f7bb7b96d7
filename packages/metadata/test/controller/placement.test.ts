import { type NodeId, nodeId } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { validateManualAssignment } from '../../src/controller/placement/manual-assignment.ts'
import { StripedPlacer } from '../../src/controller/placement/striped-placer.ts'
import type { BrokerRegistrationImage, ClusterImage } from '../../src/image/image.ts'
import { testUuid } from '@samsa/testkit/by-hand'

interface Broker {
  readonly rack: string | null
  readonly isFenced: boolean
  readonly inControlledShutdown?: boolean
}

function clusterOf(brokers: readonly Broker[]): ClusterImage {
  const images = brokers.map(
    ({ rack, isFenced, inControlledShutdown = false }, index): BrokerRegistrationImage => ({
      id: nodeId(index),
      epoch: 0,
      incarnationId: testUuid(index + 1),
      endpoints: [],
      features: [],
      rack,
      isFenced,
      inControlledShutdown,
      directories: [testUuid(100 + index)],
      cordonedDirectories: [],
    }),
  )
  return { brokers: new Map(images.map((broker) => [broker.id, broker])), controllers: new Map() }
}

const broker = fc.record({
  rack: fc.constantFrom(null, 'r1', 'r2', 'r3'),
  isFenced: fc.nat(3).map((number) => number === 0),
})

/** Cycles through a list of numbers in place of random ones. */
function drawFrom(numbers: readonly number[]): (below: number) => number {
  let next = 0
  return (below) => numbers[next++ % numbers.length]! % below
}

const draws = fc.array(fc.nat(1000), { minLength: 1, maxLength: 20 })

describe('for any feasible placement', () => {
  const placements = fc
    .tuple(fc.array(broker, { minLength: 1, maxLength: 9 }), draws, fc.integer({ min: 1, max: 40 }))
    .filter(([brokers]) => brokers.some(({ isFenced }) => !isFenced))
    .chain(([brokers, numbers, partitions]) =>
      fc.integer({ min: 1, max: brokers.length }).map((factor) => ({
        brokers,
        factor,
        replicas: placed(brokers, numbers, partitions, factor),
      })),
    )

  function placed(
    brokers: readonly Broker[],
    numbers: readonly number[],
    partitions: number,
    factor: number,
  ): NodeId[][] {
    const placer = new StripedPlacer(clusterOf(brokers), drawFrom(numbers))
    expect(placer.validate(factor)).toBeUndefined()
    return Array.from({ length: partitions }, () => placer.place(factor))
  }

  test('a partition has the requested number of distinct replicas, with an unfenced one first', () => {
    fc.assert(
      fc.property(placements, ({ brokers, factor, replicas }) => {
        for (const ids of replicas) {
          expect(ids).toHaveLength(factor)
          expect(new Set(ids).size).toBe(factor)
          expect(brokers[ids[0]!]!.isFenced).toBe(false)
        }
      }),
    )
  })

  test('a partition spans as many racks as possible', () => {
    fc.assert(
      fc.property(placements, ({ brokers, factor, replicas }) => {
        const rackCount = new Set(brokers.map(({ rack }) => rack)).size
        for (const ids of replicas) {
          const racks = new Set(ids.map((id) => brokers[id]!.rack))
          expect(racks.size).toBe(Math.min(rackCount, factor))
        }
      }),
    )
  })

  test('without racks, leaders are spread evenly over the unfenced brokers', () => {
    const even = fc.tuple(fc.integer({ min: 1, max: 8 }), draws)
    fc.assert(
      fc.property(even, ([count, numbers]) => {
        const brokers = Array.from({ length: count }, () => ({ rack: null, isFenced: false }))
        const leaders = placed(brokers, numbers, count * 5, 1).map(([leader]) => leader!)
        const counts = Map.groupBy(leaders, (leader) => leader)
        expect([...counts.values()].map((list) => list.length)).toEqual(
          Array.from({ length: count }, () => 5),
        )
      }),
    )
  })
})

test('a single broker gets every partition', () => {
  const placer = new StripedPlacer(clusterOf([{ rack: 'r', isFenced: false }]), () => 0)
  expect([placer.place(1), placer.place(1), placer.place(1)]).toEqual([[0], [0], [0]])
})

test('an impossible placement is rejected with Apache Kafka’s message', () => {
  const one = new StripedPlacer(clusterOf([{ rack: null, isFenced: false }]), () => 0)
  expect(one.validate(2)).toEqual({
    errorCode: 38,
    message:
      'The target replication factor of 2 cannot be reached because only 1 broker(s) are registered ' +
      'or some brokers have all their log directories cordoned.',
  })
  expect(one.validate(0)?.message).toBe(
    'Invalid replication factor 0: the replication factor must be positive.',
  )
  const fenced = new StripedPlacer(clusterOf([{ rack: null, isFenced: true }]), () => 0)
  expect(fenced.validate(1)?.message).toBe(
    'All brokers are currently fenced, or have all their log directories cordoned.',
  )
  expect(new StripedPlacer(clusterOf([]), () => 0).validate(1)?.errorCode).toBe(38)
})

test('brokers in controlled shutdown or with all directories cordoned get no replicas', () => {
  const { brokers } = clusterOf([
    { rack: null, isFenced: false },
    { rack: null, isFenced: false },
    { rack: null, isFenced: false },
  ])
  const [a, b, c] = [...brokers.values()]
  const changed = [
    { ...a!, inControlledShutdown: true },
    { ...b!, cordonedDirectories: b!.directories },
    c!,
  ]
  const cluster = { brokers: new Map(changed.map((it) => [it.id, it])), controllers: new Map() }
  const placer = new StripedPlacer(cluster, () => 0)
  expect(placer.place(1)).toEqual([2])
  expect(placer.validate(2)?.errorCode).toBe(38)
})

test('a client may choose a broker whose directories are all cordoned', () => {
  const cluster = clusterOf([{ rack: null, isFenced: false }])
  const [broker] = cluster.brokers.values()
  const cordoned = { ...broker!, cordonedDirectories: broker!.directories }
  const brokers = new Map([[cordoned.id, cordoned]])
  expect(validateManualAssignment({ ...cluster, brokers }, [0], undefined)).toBeUndefined()
  expect(validateManualAssignment({ ...cluster, brokers }, [1], undefined)).toMatchObject({
    message: expect.stringContaining('no such broker') as string,
  })
})

test('a cleanly stopped broker gets replicas, but one in controlled shutdown does not', () => {
  const [serving, stopped] = [
    { rack: null, isFenced: false },
    { rack: null, isFenced: true, inControlledShutdown: true },
  ]
  const leaving = { rack: null, isFenced: false, inControlledShutdown: true }
  const refusalOf = (...brokers: Broker[]): unknown =>
    new StripedPlacer(clusterOf(brokers), () => 0).validate(3)?.errorCode
  expect(refusalOf(serving, serving, stopped)).toBeUndefined()
  expect(refusalOf(serving, serving, leaving)).toBe(ErrorCode.INVALID_REPLICATION_FACTOR)
})
