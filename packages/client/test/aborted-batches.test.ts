import {
  BatchView,
  buildBatch,
  buildEndMarker,
  createChecksum,
  createCompression,
} from '@samsa/protocol'
import { expect, test } from 'vitest'
import { AbortedBatches } from '../src/consumer/aborted-batches.ts'

const tools = { checksum: createChecksum(), compression: createCompression() }
const record = { key: null, value: null, timestamp: 0 }

/**
 * Builds a one-record batch from a shorthand: `+7` is a transactional record of producer 7, `7` a non-transactional
 * one, `c7` a commit marker and `a7` an abort marker.
 */
function batchAt(baseOffset: number, what: string): BatchView {
  const producerId = Number(what.slice(-1))
  const fields = { baseOffset, producerId, producerEpoch: 0 }
  if (/^[ac]/.test(what)) {
    const outcome = what.startsWith('a') ? 'abort' : 'commit'
    return new BatchView(buildEndMarker(tools, outcome, 0, 0, fields))
  }
  return new BatchView(buildBatch(tools, { ...fields, isTransactional: what[0] === '+' }, [record]))
}

test("a producer's transactional batches are skipped from the aborted transaction's start to its marker", () => {
  const log = ['+7', 'c7', '+7', '+8', '7', '+7', 'a7', '+7', 'c8', 'c7', '+8', 'a8']
  const transactions = [
    { producerId: 8, firstOffset: 10, unknownTaggedFields: null },
    { producerId: 7, firstOffset: 2, unknownTaggedFields: null },
  ]
  const aborted = new AbortedBatches(transactions)
  const leftOut = log.flatMap((what, offset) => (aborted.has(batchAt(offset, what)) ? offset : []))
  expect(leftOut.filter((offset) => log[offset]!.startsWith('+'))).toEqual([2, 5, 10])
})

test('a response without aborted transactions skips nothing', () => {
  expect(new AbortedBatches(null).has(batchAt(0, '+7'))).toBe(false)
})
