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

/**
 * Returns the end of the whole magic 2 batches with valid CRCs that begin at `start`. This finds only accidental
 * corruption, so do not use it for a client's batches: wrong CRCs can be chosen to cancel each other.
 */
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
    const crc = checksum.crc32c(bytes, at + ATTRIBUTES_OFFSET, at + sizeBytes)
    if ((crc | 0) !== readInt32(bytes, at + CRC_OFFSET)) return at
    at += sizeBytes
  }
}

/**
 * Verifies the next batches with one CRC, and returns their size, or 0 if one is corrupt. In a copy, each header up to
 * the attributes is replaced with the state that the previous batch should have left, which resets the CRC to zero. If
 * that batch is corrupt, the difference remains to the end. Several differences cancel with a chance of 2^−32, which is
 * also the chance that a corrupt batch has a valid CRC of its own.
 */
function verifyGroup(wasm: WasmCrc32c, bytes: Uint8Array, start: number): number {
  const { input, inputView } = wasm
  const loadedBytes = Math.min(bytes.length - start, GROUP_BYTES_MAX)
  wasm.load(bytes, start, start + loadedBytes)
  // A CRC is the inverse of its state, and a batch's CRC begins with the state −1.
  let crc = ~0
  let at = 0
  for (let size; (size = sizeOfWholeBatch(input, at, loadedBytes)) > 0; at += size) {
    inputView.setInt32(at, ~crc, true)
    crc = inputView.getInt32(at + CRC_OFFSET)
    for (let word = 4; word < CRC_OFFSET; word += 4) inputView.setInt32(at + word, 0)
    inputView.setInt32(at + CRC_OFFSET, 0)
    inputView.setInt32(at + ATTRIBUTES_OFFSET, ~inputView.getInt32(at + ATTRIBUTES_OFFSET))
  }
  return wasm.sum(0, at, ~0) === crc ? at : 0
}

/** Returns 0 unless a whole magic 2 batch is at `position`. */
function sizeOfWholeBatch(bytes: Uint8Array, position: number, end: number): number {
  const sizeBytes = batchSizeAt(bytes, position, end)
  const isWhole = sizeBytes >= RECORD_BATCH_OVERHEAD && bytes[position + MAGIC_OFFSET] === MAGIC_V2
  return isWhole ? sizeBytes : 0
}
