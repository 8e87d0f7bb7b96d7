import { BatchView, createChecksum, createCompression, ErrorCode } from '@samsa/protocol'
import { describe, expect, test } from 'vitest'
import { classifyProduceError } from '../src/producer/produce-outcome.ts'
import { producerSettings } from '../src/producer/options.ts'
import { PartitionQueue, upperBoundOf } from '../src/producer/partition-queue.ts'
import type { ProducerBatch, ProducerIdentity } from '../src/producer/producer-batch.ts'

const tools = {
  checksum: createChecksum({ native: undefined }),
  compression: createCompression({ lz4WasmBytes: undefined }),
}
const identity = { producerId: 7, producerEpoch: 0 }

function newQueue(batchBytesMax: number = 65_536): PartitionQueue {
  const doors = {} as Parameters<typeof producerSettings>[0]
  return new PartitionQueue('t', 0, producerSettings({ ...doors, tools, batchBytesMax }))
}

function append(queue: PartitionQueue, count: number): void {
  for (let index = 0; index < count; index++) {
    const record = { key: null, value: Buffer.alloc(100) }
    queue.append(record, upperBoundOf(record), 0)
  }
  queue.isDue = true
}

const sequencesOf = (batch: ProducerBatch): [number, number, number] => {
  const view = new BatchView(batch.bytes)
  expect(view.computeCrc(tools.checksum)).toBe(view.crc)
  return [view.producerId, view.baseSequence, view.recordsCount]
}

const LEADER = 1

function take(
  queue: PartitionQueue,
  current: ProducerIdentity = identity,
  leaderId: number = LEADER,
  nowMs: number = 0,
): ProducerBatch | undefined {
  const batch = queue.peek(current, leaderId, nowMs)
  if (batch !== undefined) queue.take(batch, current, leaderId)
  return batch
}

function takeAll(queue: PartitionQueue, current: ProducerIdentity = identity): ProducerBatch[] {
  const batch = take(queue, current)
  return batch === undefined ? [] : [batch, ...takeAll(queue, current)]
}

/** Returns a producer's queue of ten batches with two records each. The first batch has been acknowledged. */
function acknowledgedQueue(): PartitionQueue {
  const queue = newQueue(350)
  append(queue, 20)
  take(queue)
  queue.onDelivered(LEADER, 0)
  return queue
}

const baseSequenceOf = (batch: ProducerBatch): number => sequencesOf(batch)[1]

describe('partition queue', () => {
  test('the first batch is sent alone, and then five are in flight with consecutive sequence numbers', () => {
    const queue = newQueue(350)
    append(queue, 20)
    expect(takeAll(queue).map(sequencesOf)).toEqual([[7, 0, 2]])
    queue.onDelivered(LEADER, 0)
    expect(takeAll(queue).map(baseSequenceOf)).toEqual([2, 4, 6, 8, 10])
    queue.onDelivered(LEADER, 0)
    expect(takeAll(queue).map(baseSequenceOf)).toEqual([12])
  })

  test.each([
    ['to another leader', identity, 2, 0],
    ['with another producer ID', { producerId: 8, producerEpoch: 0 }, LEADER, 0],
    ['after a long pause', identity, LEADER, 60_000],
  ])('a batch %s is sent alone, because the leader may accept any sequence', (_name, ...to) => {
    const queue = acknowledgedQueue()
    expect(take(queue, ...to)).toBeDefined()
    expect(take(queue, ...to)).toBeUndefined()
  })

  test('a new epoch waits for the batches of the old one, and restarts the sequence numbers', () => {
    const queue = acknowledgedQueue()
    const bumped = { producerId: 7, producerEpoch: 1 }
    take(queue)
    expect(takeAll(queue, bumped)).toEqual([])
    queue.onDelivered(LEADER, 0)
    expect(takeAll(queue, bumped).map(baseSequenceOf)).toEqual([0, 2, 4, 6, 8])
  })

  test('a retry waits for the backoff and for later batches, and is sent alone and unchanged', () => {
    const queue = acknowledgedQueue()
    const [first, second] = [take(queue)!, take(queue)!]
    const bytes = Buffer.from(first.bytes)
    const other = { producerId: 8, producerEpoch: 0 }
    queue.onRetry(10)
    expect(take(queue, other, LEADER, 10)).toBeUndefined()
    queue.onDeferred(second, false)
    expect(take(queue, other, LEADER, 9)).toBeUndefined()
    expect(take(queue, other, LEADER, 10)).toBe(first)
    expect(take(queue, other, LEADER, 10)).toBeUndefined()
    expect(Buffer.from(first.bytes)).toEqual(bytes)
  })

  test('the parts of a split batch keep its sequence numbers', () => {
    const queue = acknowledgedQueue()
    const [, second] = [take(queue), take(queue)!]
    queue.splitOldest()
    queue.onDeferred(second, false)
    expect(takeAll(queue).map(sequencesOf)).toEqual([[7, 2, 1]])
    queue.onDelivered(LEADER, 0)
    expect(takeAll(queue).map(baseSequenceOf)).toEqual([3, 4, 6, 8, 10])
  })

  test.each([
    [true, [8, 2, 2]],
    [false, [7, 6, 2]],
  ])('an unconfirmed batch is renumbered only after a permanent gap (%s)', (leavesGap, header) => {
    const queue = acknowledgedQueue()
    const [, , third] = [take(queue), take(queue), take(queue)!]
    const other = { producerId: 8, producerEpoch: 0 }
    third.isUncertain = true
    queue.onFailed(leavesGap)
    queue.onSequenceRejected(0)
    queue.onDeferred(third, false)
    expect(sequencesOf(take(queue, other)!)).toEqual([8, 0, 2])
    queue.onDelivered(LEADER, 0)
    expect(sequencesOf(take(queue, other)!)).toEqual(header)
  })

  test('without idempotence one batch is in flight, and none exceeds the size limit', () => {
    const queue = newQueue(500)
    append(queue, 20)
    let records = 0
    while (!queue.isEmpty) {
      const batch = queue.peek(undefined, LEADER, 0)!
      queue.take(batch, undefined, LEADER)
      expect(queue.peek(undefined, LEADER, 0)).toBeUndefined()
      expect(batch.bytes.length).toBeLessThanOrEqual(500)
      records += batch.recordsCount
      queue.onDelivered(LEADER, 0)
    }
    expect(records).toBe(20)
  })
})

describe('outcome of a Produce', () => {
  test.each([
    [ErrorCode.NONE, false, 'delivered'],
    [ErrorCode.DUPLICATE_SEQUENCE_NUMBER, true, 'delivered'],
    [ErrorCode.DUPLICATE_SEQUENCE_NUMBER, false, 'newIdentity'],
    [ErrorCode.NOT_LEADER_OR_FOLLOWER, false, 'retryUncertain'],
    [ErrorCode.NOT_ENOUGH_REPLICAS, false, 'retry'],
    [ErrorCode.UNKNOWN_SERVER_ERROR, false, 'failedUncertain'],
    [ErrorCode.NOT_LEADER_OR_FOLLOWER, true, 'retryUncertain'],
    [ErrorCode.REQUEST_TIMED_OUT, false, 'retryUncertain'],
    [ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, false, 'newIdentity'],
    [ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, true, 'failedUncertain'],
    [ErrorCode.MESSAGE_TOO_LARGE, false, 'failed'],
    [ErrorCode.MESSAGE_TOO_LARGE, true, 'failedUncertain'],
  ])('error %i, uncertain %s: %s', (errorCode, isUncertain, outcome) => {
    expect(classifyProduceError(errorCode, { isUncertain, recordsCount: 1 })).toBe(outcome)
  })

  test('a batch that is too large is split, unless it is a single record', () => {
    const errorCode = ErrorCode.MESSAGE_TOO_LARGE
    expect(classifyProduceError(errorCode, { isUncertain: false, recordsCount: 2 })).toBe('split')
  })
})
