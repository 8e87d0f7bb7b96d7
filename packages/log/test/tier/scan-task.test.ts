import { type BatchTools, createChecksum } from '@samsa/protocol'
import { expect, test } from 'vitest'
import { createScanTask, type ScanState, startScan } from '../../src/tier/scan-task.ts'
import { batchOf } from '../support/batches.ts'

const task = createScanTask({ checksum: createChecksum() } as BatchTools)
const batches = [1, 90, 5].map((valueBytes, index) =>
  Buffer.from(batchOf({ valueBytes })).fill(index, 7, 8),
)
const segment = Buffer.concat(batches)
const PIECE_BYTES = [7, 61, segment.length]

function scan(all: Uint8Array, pieceBytes: number): ScanState {
  let state = startScan(0)
  for (let position = 0; position < all.length && !state.isCorrupt; position += pieceBytes) {
    const bytes = all.subarray(position, position + pieceBytes)
    state = task.run({ bytes, position, segmentBytes: all.length, nextOffset: 3, state })
  }
  return state
}

test('an intact segment passes in pieces of any size', () => {
  const end = { isCorrupt: false, batchPosition: segment.length, offsetMin: 3 }
  for (let size = 1; size <= segment.length; size++) expect(scan(segment, size)).toMatchObject(end)
})

test.for(PIECE_BYTES)('pieces of %i bytes show the batch that is changed or cut short', (size) => {
  const found: ScanState[] = []
  const expected: Partial<ScanState>[] = []
  let batchPosition = 0
  for (const [offsetMin, { length }] of batches.entries()) {
    const fault = { isCorrupt: true, batchPosition, offsetMin }
    for (let at = 0; at < length; at++) {
      const position = batchPosition + at
      const changed = Uint8Array.from(segment).with(position, segment[position]! ^ 0x80)
      // Nothing in Kafka's format protects the leader epoch.
      if (at < 12 || at >= 16) found.push(scan(changed, size))
      if (at > 0) found.push(scan(segment.subarray(0, position), size))
    }
    while (expected.length < found.length) expected.push(fault)
    batchPosition += length
  }
  expect(found).toMatchObject(expected)
})
