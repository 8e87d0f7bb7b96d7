import type { Disk } from '@samsa/base'
import type { BatchTools } from '@samsa/protocol'
import { faultText } from './dump-segment.ts'
import type { BatchCheck } from './index-checks.ts'
import { segmentParts, type SegmentPart } from './segment-parts.ts'
import type { Finding, Remedy, Report } from './finding.ts'

/** A segment's file path and the offsets at which it and the next segment start. */
export interface SegmentLocation {
  readonly path: string
  readonly baseOffset: number
  /** Base offset of the next segment; undefined for the last segment. */
  readonly nextBaseOffset: number | undefined
}

export interface SegmentRules {
  readonly checks: readonly BatchCheck[]
  /** The fix to suggest to the user if a batch is unreadable. */
  readonly remedy: Remedy
  /**
   * Whether the node shut down uncleanly. A partly written batch at the end of the log is then expected, and the
   * next start removes it.
   */
  readonly mayBeTorn: boolean
}

export interface VerifiedSegment {
  readonly batches: number
  readonly sizeBytes: number
  /** Offset after the segment's last valid batch. */
  readonly nextOffset: number
}

/** Reads a whole segment, verifies its CRCs and reports the problems found. Rejects with `DiskError`. */
export async function verifySegment(
  disk: Disk,
  tools: BatchTools,
  location: SegmentLocation,
  rules: SegmentRules,
  report: Report,
): Promise<VerifiedSegment> {
  const file = await disk.open(location.path, 'read')
  try {
    const sizeBytes = await disk.sizeOf(file)
    const { baseOffset } = location
    let batches = 0
    let nextOffset = baseOffset
    let lost: SegmentPart | undefined
    for (const part of segmentParts(disk, file, sizeBytes, baseOffset, tools.checksum)) {
      const { batch, position, end, fault } = part
      if (fault !== undefined) {
        for (const check of rules.checks) check.skip(position, end)
        lost = lost === undefined ? part : { ...lost, end }
        continue
      }
      if (lost !== undefined)
        report(lostBatches(location.path, lost, nextOffset, batch.baseOffset, rules))
      lost = undefined
      for (const check of rules.checks) check.take(batch, position)
      batches += 1
      nextOffset = batch.nextOffset
    }
    if (lost !== undefined) reportEnd(location, lost, nextOffset, rules, report)
    return { batches, sizeBytes, nextOffset }
  } finally {
    await disk.close(file)
  }
}

function lostBatches(
  path: string,
  part: SegmentPart,
  from: number,
  to: number,
  { remedy }: SegmentRules,
): Finding {
  const offsets = to > from ? `; offsets ${from} to ${to - 1} cannot be read` : ''
  return {
    path,
    position: part.position,
    what: faultText(part) + offsets,
    // Do not suggest a repair for messages in an old format. Samsa cannot read them, but they are not corrupt.
    remedy: part.fault === 'format' ? 'restore' : remedy,
  }
}

/** Reports unreadable bytes at the end of a segment. In the last segment, they are the normal result of a crash. */
function reportEnd(
  { path, nextBaseOffset }: SegmentLocation,
  lost: SegmentPart,
  nextOffset: number,
  rules: SegmentRules,
  report: Report,
): void {
  const isLast = nextBaseOffset === undefined
  if (!isLast || !rules.mayBeTorn || lost.fault === 'format') {
    return report(lostBatches(path, lost, nextOffset, nextBaseOffset ?? nextOffset, rules))
  }
  const what = `${faultText(lost)}; the log ends at offset ${nextOffset}`
  report({ path, position: lost.position, what, remedy: 'start' })
}
