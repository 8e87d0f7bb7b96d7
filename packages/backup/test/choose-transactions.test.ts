import { expect, test } from 'vitest'
import { chooseTransactions } from '../src/cut/choose-transactions.ts'
import { ReplayedOffsets } from '../src/cut/group-offsets.ts'
import type { TransactionPart } from '../src/cut/transaction-parts.ts'

const CUT_MS = 1000

interface Sketch {
  readonly producerId?: number
  readonly topic: string
  /** The marker's time. The part is open without one. */
  readonly ms?: number
  /** Set for a producer with an epoch for each transaction. */
  readonly epoch?: number
  /** When an offset of the topic `a` was committed, and which. */
  readonly commit?: readonly [timeMs: number, offset: number]
}

/** Returns the indexes of the included parts. Each part's first offset is ten times its index. */
function choose(sketches: readonly Sketch[], hasAllMarkers = true) {
  const parts = sketches.map(
    ({ producerId = 1, topic, ms, epoch, commit }, index): TransactionPart => ({
      partitionName: `${topic}-0`,
      producerId,
      firstOffset: 10 * index,
      endOffset: 10 * index + 1,
      epoch: epoch ?? 0,
      isProgress: commit !== undefined,
      offsets: commit && {
        timeMs: commit[0],
        commits: [
          { groupId: 'g', topic: 'a', partition: 0, value: [0, commit[1]], recordOffset: index },
        ],
      },
      marker:
        ms === undefined
          ? undefined
          : { epoch: (epoch ?? -1) + 1, timeMs: ms, isDue: ms <= CUT_MS },
      lacksMarker: false,
      isIncluded: false,
    }),
  )
  const groupOffsets = new ReplayedOffsets()
  for (const { producerId, offsets } of parts)
    groupOffsets.addProducer(producerId, offsets?.commits ?? [])
  const { producerIds, groupIds } = chooseTransactions(parts, {
    groupOffsets,
    searchMsMax: 1000,
    hasAllMarkers,
  })
  const included = [...parts.keys()].filter((index) => parts[index]!.isIncluded)
  return { included, doubts: [...producerIds, ...groupIds] }
}

test('an epoch finds the rest of a transaction, however late its marker is', () => {
  expect(
    choose([
      { topic: 'b', ms: 999, epoch: 4 },
      { topic: 'c', ms: 9000, epoch: 4 },
      { topic: 'b', ms: 9001, epoch: 5 },
    ]),
  ).toEqual({ included: [0, 1], doubts: [] })
})

test('a transaction that an included one has read is included, and so is its own input', () => {
  expect(
    choose([
      { producerId: 1, topic: 'a', ms: 1001, epoch: 0 },
      { producerId: 1, topic: 'b', ms: 1002, epoch: 0 },
      { producerId: 1, topic: 'a', ms: 1100, epoch: 1 },
      { producerId: 2, topic: 'c', ms: 1000, epoch: 0 },
      { producerId: 2, topic: 'offsets', ms: 1005, epoch: 0, commit: [998, 1] },
    ]),
  ).toEqual({ included: [0, 1, 3, 4], doubts: [] })
})

test('a group that has read an open transaction is named', () => {
  expect(
    choose([
      { producerId: 1, topic: 'a' },
      { producerId: 2, topic: 'offsets', ms: 999, epoch: 0, commit: [998, 1] },
    ]),
  ).toEqual({ included: [1], doubts: ['g'] })
})

test('with one epoch for all transactions, the next offset commit shows where one ends', () => {
  expect(
    choose([
      { topic: 'b', ms: 1000 },
      { topic: 'offsets', ms: 1001, commit: [997, 0] },
      { topic: 'c', ms: 1060 },
      { topic: 'offsets', ms: 1102, commit: [1100, 0] },
      { topic: 'b', ms: 1103 },
    ]),
  ).toEqual({ included: [0, 1, 2], doubts: [] })
})

test('a marker from a slow clock does not end its transaction', () => {
  expect(
    choose([
      { topic: 'b', ms: 995 },
      { topic: 'offsets', ms: 1005, commit: [1003, 0] },
      { topic: 'offsets', ms: 1105, commit: [1103, 0] },
    ]),
  ).toEqual({ included: [0, 1], doubts: [] })
})

test('without evidence the longest pause decides, offsets stay behind, and the producer and group are named', () => {
  expect(
    choose([
      { topic: 'b', ms: 1000 },
      { topic: 'offsets', ms: 1001, commit: [999, 0] },
      { topic: 'c', ms: 1002 },
      { topic: 'b', ms: 1012 },
    ]),
  ).toEqual({ included: [0, 2], doubts: [1, 'g'] })
})

test.for([
  [1300, [1]],
  [5000, []],
] as const)("a producer's next transaction at %d ms is left out", ([ms, doubts]) => {
  const transactionAt = (timeMs: number) => ['b', 'c'].map((topic) => ({ topic, ms: timeMs }))
  expect(choose([...transactionAt(700), ...transactionAt(ms)])).toEqual({
    included: [0, 1],
    doubts,
  })
})

test('the last markers of a running cluster may belong to a transaction that has more', () => {
  const parts = [
    { topic: 'b', ms: 1000 },
    { topic: 'c', ms: 1001 },
  ]
  expect(choose(parts, true)).toEqual({ included: [0, 1], doubts: [] })
  expect(choose(parts, false)).toEqual({ included: [0, 1], doubts: [1] })
})
