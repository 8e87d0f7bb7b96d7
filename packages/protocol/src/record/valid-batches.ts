import { type Checksum, wasmOf } from '../checksum/checksum.ts'
import type { WasmCrc32c } from '../checksum/wasm-crc32c.ts'
import { readInt32 } from './bytes.ts'
import {
  ATTRIBUTES_OFFSET,
  CRC_OFFSET,
  MAGIC_OFFSET,
  MAGIC_V2,
  RECORD_BATCH_OVERHEAD,
} from './layout.ts'
import { batchSizeAt } from './walk.ts'

/** Ending a CRC costs as much as summing a kilobyte, so batches up to this size are verified together. */
const SMALL_BATCH_BYTES_MAX = 4096
/** This much stays in the CPU's first cache between its copy and its sum. */
const GROUP_BYTES_MAX = 16_384

/** The CRC whose state is zero. */
const FIRST_CRC = ~0
/** A Produce request has a few bytes between its batches, and a topic's name between topics. */
const GAP_BYTES_MAX = 64

/** The positions of the records fields in a Produce request. */
export interface BatchRanges {
  readonly starts: readonly number[]
  readonly ends: readonly number[]
}

/** Returns the end of the whole magic 2 batches with valid CRCs that begin at `start`. */
export function skipValidBatches(checksum: Checksum, bytes: Uint8Array, start: number): number {
  let wasm = wasmOf(checksum)
  for (let at = start; ;) {
    const sizeBytes = sizeOfWholeBatch(bytes, at, bytes.length)
    if (sizeBytes === 0) return at
    if (wasm !== undefined && sizeBytes <= SMALL_BATCH_BYTES_MAX) {
      const validBytes = verifyGroup(wasm, bytes, at)
      // One of the group's batches is corrupt, and only their own CRCs show which.
      if (validBytes === 0) wasm = undefined
      at += validBytes
      continue
    }
    if (!hasValidCrc(checksum, bytes, at, at + sizeBytes)) return at
    at += sizeBytes
  }
}

/** Returns for each range whether it has the size of a batch header or more, and a valid CRC over all its bytes. */
export function verifyRanges(
  checksum: Checksum,
  bytes: Uint8Array,
  ranges: BatchRanges,
): boolean[] {
  const { starts, ends } = ranges
  const areValid = new Array<boolean>(starts.length)
  let wasm = wasmOf(checksum)
  for (let index = 0; index < starts.length;) {
    const next = wasm === undefined ? index : findGroupEnd(ranges, index)
    if (next === index) {
      const isWhole = ends[index]! - starts[index]! >= RECORD_BATCH_OVERHEAD
      areValid[index] = isWhole && hasValidCrc(checksum, bytes, starts[index]!, ends[index]!)
      index++
    } else if (verifyRangeGroup(wasm!, bytes, ranges, index, next))
      while (index < next) areValid[index++] = true
    else wasm = undefined
  }
  return areValid
}

/** Returns the index after the small ranges, from `first` on, that closely follow each other. */
function findGroupEnd({ starts, ends }: BatchRanges, first: number): number {
  let index = first
  for (let end = starts[first]!; index < starts.length; end = ends[index++]!) {
    const gapBytes = starts[index]! - end
    const sizeBytes = ends[index]! - starts[index]!
    if (gapBytes < 0 || gapBytes > GAP_BYTES_MAX) break
    if (sizeBytes < RECORD_BATCH_OVERHEAD || sizeBytes > SMALL_BATCH_BYTES_MAX) break
    if (ends[index]! - starts[first]! > GROUP_BYTES_MAX) break
  }
  return index
}

function verifyRangeGroup(
  wasm: WasmCrc32c,
  bytes: Uint8Array,
  { starts, ends }: BatchRanges,
  first: number,
  next: number,
): boolean {
  const start = starts[first]!
  wasm.load(bytes, start, ends[next - 1]!)
  let crc = FIRST_CRC
  let end = 0
  for (let index = first; index < next; end = ends[index++]! - start)
    crc = chainBatch(wasm.inputView, end, crc, starts[index]! - start)
  return wasm.sum(0, end, FIRST_CRC) === crc
}

/** Verifies the next batches with one CRC, and returns their size, or 0 if one is corrupt. */
function verifyGroup(wasm: WasmCrc32c, bytes: Uint8Array, start: number): number {
  const loadedBytes = Math.min(bytes.length - start, GROUP_BYTES_MAX)
  wasm.load(bytes, start, start + loadedBytes)
  let crc = FIRST_CRC
  let at = 0
  for (let size; (size = sizeOfWholeBatch(wasm.input, at, loadedBytes)) > 0; at += size)
    crc = chainBatch(wasm.inputView, at, crc, at)
  return wasm.sum(0, at, FIRST_CRC) === crc ? at : 0
}

/**
 * Changes a copy of a batch so that one CRC covers it and the batches before it, and returns its stored CRC. The bytes
 * between the previous batch and this one's attributes are replaced with the state that the previous batch should have
 * left, which resets the CRC to zero. If that batch is corrupt, the difference remains to the end. Several differences
 * cancel with a chance of 2^−32, which is also the chance that a corrupt batch has a valid CRC of its own.
 */
function chainBatch(copy: DataView, previousEnd: number, previousCrc: number, at: number): number {
  const crc = copy.getInt32(at + CRC_OFFSET)
  // A CRC is the inverse of its state, and a batch's CRC begins with the state −1.
  copy.setInt32(previousEnd, ~previousCrc, true)
  for (let word = previousEnd + 4; word < at + CRC_OFFSET; word += 4) copy.setInt32(word, 0)
  copy.setInt32(at + CRC_OFFSET, 0)
  copy.setInt32(at + ATTRIBUTES_OFFSET, ~copy.getInt32(at + ATTRIBUTES_OFFSET))
  return crc
}

function hasValidCrc(checksum: Checksum, bytes: Uint8Array, start: number, end: number): boolean {
  const crc = checksum.crc32c(bytes, start + ATTRIBUTES_OFFSET, end)
  return (crc | 0) === readInt32(bytes, start + CRC_OFFSET)
}

/** Returns 0 unless a whole magic 2 batch is at `position`. */
function sizeOfWholeBatch(bytes: Uint8Array, position: number, end: number): number {
  const sizeBytes = batchSizeAt(bytes, position, end)
  const isWhole = sizeBytes >= RECORD_BATCH_OVERHEAD && bytes[position + MAGIC_OFFSET] === MAGIC_V2
  return isWhole ? sizeBytes : 0
}
