import type { Disk } from '@samsa/base'
import { type SegmentPart, segmentParts } from '@samsa/log'
import type { Checksum } from '@samsa/protocol'
import type { OffsetAndEpoch } from '../core/index.ts'

const SEGMENT_FILE = /^\d{20}\.log$/

export interface SegmentPosition {
  readonly path: string
  readonly position: number
}

/** The state of the metadata log's segments. A gap is a missing, corrupt or misplaced batch. */
export interface SegmentScan {
  /** The newest snapshot and the batches after it hold all records below this offset. */
  endOffset: number
  /** The first batch after the newest snapshot; undefined if there is none. */
  first: (SegmentPosition & { readonly baseOffset: number }) | undefined
  /** Whether there is a gap among the records that the newest snapshot has replaced. */
  hasCoveredGap: boolean
  /** The first gap after the newest snapshot. A log that merely ends early, even within a batch, has none. */
  gap: SegmentPosition | undefined
  /** A segment that starts inside an earlier one, whose batches after the newest snapshot reach `endOffset`. */
  overlap?: { readonly path: string; readonly endOffset: number }
}

/** Reads all segments of the metadata log, and changes nothing. Rejects with `DiskError`. */
export async function scanSegments(
  disk: Disk,
  directory: string,
  snapshot: OffsetAndEpoch | undefined,
  checksum: Checksum,
): Promise<Readonly<SegmentScan>> {
  const scanner = new Scanner(snapshot?.offset ?? 0)
  for (const name of await disk.list(directory)) {
    if (!SEGMENT_FILE.test(name)) continue
    const path = `${directory}/${name}`
    const baseOffset = Number.parseInt(name, 10)
    scanner.beginSegment(path, baseOffset)
    const file = await disk.open(path, 'read')
    try {
      for (const part of segmentParts(disk, file, await disk.sizeOf(file), baseOffset, checksum)) {
        if (!scanner.add(path, part)) return scanner.scan
      }
    } finally {
      await disk.close(file)
    }
  }
  return scanner.finish()
}

class Scanner {
  readonly scan: SegmentScan
  readonly #snapshotEnd: number
  /** The end offset and the epoch of the last valid batch; −1 before the first. */
  #nextOffset = -1
  #epoch = -1
  /** The first invalid bytes since the last valid batch. */
  #invalid: (SegmentPosition & { readonly isTorn: boolean }) | undefined = undefined

  constructor(snapshotEnd: number) {
    this.scan = { endOffset: snapshotEnd, first: undefined, hasCoveredGap: false, gap: undefined }
    this.#snapshotEnd = snapshotEnd
  }

  beginSegment(path: string, baseOffset: number): void {
    if (this.#nextOffset < 0) this.#nextOffset = baseOffset
    if (baseOffset !== this.#nextOffset && baseOffset <= this.#snapshotEnd) {
      const { endOffset, overlap } = this.scan
      if (endOffset > (overlap?.endOffset ?? this.#snapshotEnd))
        this.scan.overlap = { path, endOffset }
      this.#invalid = undefined
      this.scan.hasCoveredGap = true
      this.scan.endOffset = this.#snapshotEnd
      this.scan.first = undefined
    }
  }

  /** Returns false at a gap that the snapshot does not cover. */
  add(path: string, { batch, fault, position }: SegmentPart): boolean {
    const { scan } = this
    const isNext = fault === undefined && batch.baseOffset === this.#nextOffset
    // The CRC does not cover a batch's epoch, but each new epoch begins with a LeaderChange control record.
    const hasWrongEpoch =
      isNext &&
      this.#epoch >= 0 &&
      (batch.isControl ? batch.leaderEpoch < this.#epoch : batch.leaderEpoch !== this.#epoch)
    if (fault !== undefined || hasWrongEpoch) {
      this.#invalid ??= { path, position, isTorn: fault === 'torn' }
      return true
    }
    if (batch.baseOffset > scan.endOffset) {
      scan.gap = this.#invalid ?? { path, position }
      return false
    }
    const followsGap = this.#invalid !== undefined || !isNext
    if (followsGap && scan.first === undefined) scan.hasCoveredGap = true
    this.#invalid = undefined
    this.#nextOffset = batch.nextOffset
    this.#epoch = batch.leaderEpoch
    if (batch.nextOffset > scan.endOffset) {
      scan.first ??= { path, position, baseOffset: batch.baseOffset }
      scan.endOffset = batch.nextOffset
    }
    return true
  }

  finish(): SegmentScan {
    if (this.#invalid?.isTorn !== false) return this.scan
    if (this.#nextOffset < this.#snapshotEnd) this.scan.hasCoveredGap = true
    // Corrupt bytes that no batch or segment follows may have held records after the snapshot too.
    this.scan.gap = this.#invalid
    return this.scan
  }
}
