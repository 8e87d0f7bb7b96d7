import { ErrorCode, patchOffsets } from '@samsa/protocol'
import { expect, test } from 'vitest'
import { batchOf, sequenced } from './support/batches.ts'
import { learn, planOf, planState } from './support/plan-state.ts'

const SEQUENCE_MAX = 0x7fffffff

test('entries get consecutive offsets from the log end offset', () => {
  const plan = planOf(planState({ logEndOffset: 40 }), [batchOf({ count: 3 }), batchOf()])
  expect(plan.outcomes.map((outcome) => [outcome.baseOffset, outcome.lastOffset])).toEqual([
    [40, 42],
    [43, 43],
  ])
  expect(plan.takenCount).toBe(2)
})

test('planning does not change the producer state', () => {
  const state = planState({ logEndOffset: 40 })
  expect(planOf(state, [sequenced(0, 3), sequenced(3)]).takenCount).toBe(2)
  expect(state.producers.size).toBe(0)
})

test('replicated batches keep their offsets, including gaps, and must not go backwards', () => {
  const state = planState({ logEndOffset: 40 })
  const plan = planOf(
    state,
    [batchOf({ baseOffset: 44, count: 2 }), batchOf({ baseOffset: 44 })],
    'replication',
  )
  expect(plan.outcomes.map((outcome) => [outcome.errorCode, outcome.baseOffset])).toEqual([
    [ErrorCode.NONE, 44],
    [ErrorCode.OFFSET_OUT_OF_RANGE, -1],
  ])
})

test('Raft batches are accepted only at their preassigned offset', () => {
  const batches = [40, 43, 42].map((baseOffset) => batchOf({ baseOffset, count: 2 }))
  const plan = planOf(planState({ logEndOffset: 40 }), batches, 'raft')
  expect(plan.outcomes.map((outcome) => [outcome.errorCode, outcome.baseOffset])).toEqual([
    [ErrorCode.NONE, 40],
    [ErrorCode.OFFSET_OUT_OF_RANGE, -1],
    [ErrorCode.NONE, 42],
  ])
})

test('a group stays within its byte and piece limits, but holds at least one entry', () => {
  const batch = batchOf({ valueBytes: 500 })
  const bytes = { groupBytesMax: batch.length * 2 + 1 }
  expect(planOf(planState(bytes), [batch, batch, batch]).takenCount).toBe(2)
  expect(planOf(planState({ groupPiecesMax: 2 }), [batch, batch, batch]).takenCount).toBe(2)
  expect(planOf(planState({ groupBytesMax: 10 }), [batch, batch]).takenCount).toBe(1)
})

test('a producer without state may start with any sequence number', () => {
  const plan = planOf(planState(), [sequenced(4711)])
  expect(plan.outcomes[0]!.errorCode).toBe(ErrorCode.NONE)
})

test('a producer must continue with the next sequence number', () => {
  const state = planState()
  learn(state, sequenced(7, 8))
  const codes = (sequence: number): number =>
    planOf(state, [sequenced(sequence)]).outcomes[0]!.errorCode
  expect(codes(15)).toBe(ErrorCode.NONE)
  expect(codes(16)).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)
  expect(codes(14)).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)
})

test("duplicates of a producer's last five batches are detected", () => {
  const state = planState()
  for (let index = 0; index < 6; index += 1) {
    const batch = sequenced(index * 2, 2, { timestamp: 5000 + index })
    patchOffsets(batch, 0, index * 10, 0)
    learn(state, batch)
  }
  for (let index = 1; index < 6; index += 1) {
    const outcome = planOf(state, [sequenced(index * 2, 2)]).outcomes[0]!
    expect(outcome).toMatchObject({
      errorCode: ErrorCode.NONE,
      baseOffset: index * 10,
      lastOffset: index * 10 + 1,
      logAppendTimeMs: 5001 + index,
      isDuplicate: true,
    })
  }
  const forgotten = planOf(state, [sequenced(0, 2)]).outcomes[0]!
  expect(forgotten.errorCode).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)
})

test.each([
  ['a duplicate', sequenced(0, 2)],
  ['a gap in the sequence', sequenced(3)],
  ['another epoch', sequenced(2, 1, { producerEpoch: 1 })],
  ['the start of a transaction', sequenced(2, 1, { isTransactional: true })],
])("%s waits until the producer's earlier batch is written", (_what, batch) => {
  expect(planOf(planState(), [sequenced(0, 2), batchOf(), batch, batchOf()]).takenCount).toBe(2)
})

test('sequences wrap from the largest int32 to zero', () => {
  const state = planState()
  learn(state, sequenced(SEQUENCE_MAX - 1, 2))
  expect(planOf(state, [sequenced(0)]).outcomes[0]!.errorCode).toBe(ErrorCode.NONE)
  const across = planState()
  learn(across, sequenced(SEQUENCE_MAX - 1, 4))
  expect(planOf(across, [sequenced(2)]).outcomes[0]!.errorCode).toBe(ErrorCode.NONE)
  expect(planOf(across, [sequenced(SEQUENCE_MAX - 1, 4)]).outcomes[0]!.isDuplicate).toBe(true)
})

test('a newer producer epoch starts at sequence zero and discards the older batches', () => {
  const state = planState()
  learn(state, sequenced(0, 2))
  const bumped = (sequence: number): Uint8Array => sequenced(sequence, 2, { producerEpoch: 1 })
  const late = planOf(state, [bumped(2)]).outcomes[0]!
  expect(late.errorCode).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)
  const plan = planOf(state, [bumped(0), bumped(2)])
  expect(plan.outcomes.map((outcome) => outcome.errorCode)).toEqual([
    ErrorCode.NONE,
    ErrorCode.NONE,
  ])
})

test('an older epoch is fenced', () => {
  const state = planState()
  learn(state, sequenced(0, 1, { producerEpoch: 3 }))
  const outcome = planOf(state, [sequenced(1, 1, { producerEpoch: 2 })]).outcomes[0]!
  expect(outcome.errorCode).toBe(ErrorCode.INVALID_PRODUCER_EPOCH)
})

test('a non-transactional write during an open transaction returns INVALID_TXN_STATE', () => {
  const state = planState()
  learn(state, sequenced(0, 1, { isTransactional: true }))
  const codeOf = (bytes: Uint8Array): number => planOf(state, [bytes]).outcomes[0]!.errorCode
  expect(codeOf(sequenced(1))).toBe(ErrorCode.INVALID_TXN_STATE)
  // The sequence number is checked before the transaction state.
  expect(codeOf(sequenced(5))).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)
  const inside = planOf(state, [sequenced(1, 1, { isTransactional: true })])
  expect(inside.outcomes[0]!.errorCode).toBe(ErrorCode.NONE)
})

test('replicated batches are not checked against the producer state', () => {
  const state = planState()
  learn(state, sequenced(0))
  const plan = planOf(state, [sequenced(90, 1, { baseOffset: 5 })], 'replication')
  expect(plan.outcomes[0]!.errorCode).toBe(ErrorCode.NONE)
})

test('a rejected entry does not affect the entries after it', () => {
  const state = planState({ logEndOffset: 5 })
  learn(state, sequenced(0))
  const plan = planOf(state, [sequenced(3), sequenced(1), batchOf()])
  expect(plan.outcomes.map((outcome) => [outcome.errorCode, outcome.baseOffset])).toEqual([
    [ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, -1],
    [ErrorCode.NONE, 5],
    [ErrorCode.NONE, 6],
  ])
})

test('an entry larger than a segment returns RECORD_LIST_TOO_LARGE', () => {
  const plan = planOf(planState({ segmentBytes: 100 }), [batchOf({ valueBytes: 200 }), batchOf()])
  expect(plan.outcomes[0]!.errorCode).toBe(ErrorCode.RECORD_LIST_TOO_LARGE)
  expect(plan.outcomes[1]!.errorCode).toBe(ErrorCode.NONE)
})

test.each([
  ['the segment would pass its size', { segmentSizeBytes: 950, segmentBytes: 1000 }],
  ['an index is full', { segmentSizeBytes: 100, indexRoom: 0 }],
  ['the first batch is too old', { segmentSizeBytes: 100, firstTimestamp: 10, segmentMs: 900 }],
  [
    'the segment without timestamps is too old',
    { segmentSizeBytes: 100, createdMs: 50, segmentMs: 900 },
  ],
  ['offsets pass the relative range', { logEndOffset: 2 ** 31 }],
])('the log rolls first when %s', (_why, options) => {
  const plan = planOf(planState(options), [batchOf()])
  expect(plan.takenCount).toBe(0)
})

test('a group ends before an entry that needs a roll', () => {
  const batch = batchOf()
  const state = planState({ segmentSizeBytes: 100, segmentBytes: 100 + batch.length * 2 })
  const plan = planOf(state, [batch, batch, batch])
  expect(plan.takenCount).toBe(2)
})
