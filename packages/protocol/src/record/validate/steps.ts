import type { Checksum } from '../../checksum/checksum.ts'
import type { BatchView } from '../batch.ts'
import { ATTRIBUTES_OFFSET, RECORDS_OFFSET } from '../layout.ts'
import { type RecordWalk, walkRecords } from '../walker.ts'
import { checkHeader } from './header.ts'
import type { RejectedBatch } from './outcome.ts'
import type { AppendRules } from './rules.ts'

/**
 * How many bytes to checksum and records to check per step of incremental validation, so that a step takes less
 * than 0.1 ms.
 */
const STEP_BYTES = 262_144
const STEP_RECORDS = 4_096

/**
 * A stand-in for the CRC function, so that a large batch's CRC can be computed separately in small steps. The batch
 * header is validated twice: the first time only to learn whether the CRC is needed, the second time with the
 * computed CRC.
 */
class SummedChecksum implements Checksum {
  isWanted = false
  /** The batch's CRC. The result of the first validation is discarded if it has used this placeholder. */
  sum = -1

  crc32c(): number {
    this.isWanted = true
    return this.sum
  }
}

/**
 * Validates a batch header, yielding between steps of the CRC computation. While it is suspended, other code may
 * reuse the given `BatchView`.
 */
export function* checkHeaderInSteps(
  bytes: Uint8Array,
  rules: AppendRules,
  checksum: Checksum,
  view: BatchView,
): Generator<void, RejectedBatch | undefined, void> {
  const summed = new SummedChecksum()
  const rejection = checkHeader(bytes, rules, summed, view)
  if (!summed.isWanted) return rejection
  const end = view.endPosition
  let sum = 0
  for (let at = ATTRIBUTES_OFFSET; at < end; at += STEP_BYTES) {
    sum = checksum.crc32c(bytes, at, Math.min(at + STEP_BYTES, end), sum)
    yield
  }
  summed.sum = sum
  return checkHeader(bytes, rules, summed, view)
}

/**
 * Checks the records of an uncompressed batch a few thousand at a time, yielding in between. Returns false if a
 * record is unusual or malformed; the caller must then run the full validation.
 */
export function* walkInSteps(
  { bytes, endPosition, recordsCount }: BatchView,
  walk: RecordWalk,
): Generator<void, boolean, void> {
  walk.begin().position = RECORDS_OFFSET
  while (walk.index < recordsCount) {
    const until = Math.min(walk.index + STEP_RECORDS, recordsCount)
    walkRecords(bytes, endPosition, until, walk)
    if (walk.index < until) return false
    yield
  }
  return walk.position === endPosition
}
