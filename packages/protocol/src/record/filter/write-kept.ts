import { varlongBytes, writeVarint, writeVarlong } from '../varint.ts'
import type { ByteSink } from './byte-sink.ts'
import type { RecordScan } from './record-scan.ts'

/** Maximum growth of a record when its timestamp is rebased: 10 bytes for the delta, plus a longer length prefix. */
const GROWTH_BYTES_MAX = 14

/** Appends the records that compaction retains, unchanged. Adjacent records are copied in one operation. */
export function copyKept(bytes: Uint8Array, scan: RecordScan, into: ByteSink): void {
  const { positions, count } = scan
  let index = 0
  while (index < count) {
    const start = positions[3 * index]!
    let end = positions[3 * index + 2]!
    index++
    for (; index < count && positions[3 * index] === end; index++) end = positions[3 * index + 2]!
    into.append(bytes, start, end)
  }
}

/** Appends the records that compaction retains, with their timestamp deltas adjusted to the new base timestamp. */
export function rewriteKept(bytes: Uint8Array, scan: RecordScan, into: ByteSink): void {
  const { positions, timestampDeltas, count } = scan
  for (let index = 0; index < count; index++) {
    const restAt = positions[3 * index + 1]!
    const recordEnd = positions[3 * index + 2]!
    const delta = timestampDeltas[index]!
    const restBytes = recordEnd - restAt
    into.reserve(restBytes + GROWTH_BYTES_MAX + 1)
    const bodyBytes = 1 + varlongBytes(delta) + restBytes
    let at = into.sizeBytes
    at = writeVarint(into.bytes, at, bodyBytes)
    into.bytes[at++] = 0
    into.sizeBytes = writeVarlong(into.bytes, at, delta)
    into.append(bytes, restAt, recordEnd)
  }
}
