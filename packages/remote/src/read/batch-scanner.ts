import {
  BatchView,
  type Checksum,
  MAGIC_V2,
  PARTITION_LEADER_EPOCH_OFFSET,
  RECORD_BATCH_OVERHEAD,
} from '@samsa/protocol'
import { epochAt } from '../metadata/spans.ts'
import { corruptError } from './failure.ts'
import type { HeldBuffer, ReadMemory } from './read-memory.ts'
import { CHUNK_BYTES, type SegmentFile } from './segment-file.ts'

const OFFSET_ENTRY_BYTES = 8
const WINDOW_BYTES_MIN = 16_384

/** The start of a batch in a segment file, or the file's end. */
export interface BatchStart {
  readonly position: number
  /** The offset after the previous batch. */
  readonly offset: number
  /** Whether the previous batch was skipped although its CRC is wrong, so that its last offset may be wrong too. */
  readonly isAfterCorrupt?: boolean
}

/** Checked batches that follow each other. */
export interface Window {
  readonly buffer: HeldBuffer
  readonly bytes: Uint8Array
  /** The position of `bytes` in the file. */
  readonly position: number
  readonly next: BatchStart
}

export interface ScanTools {
  readonly checksum: Checksum
  readonly memory: ReadMemory
}

/**
 * Reads the batches of a remote segment that have offsets in a range, and returns none that it has not checked.
 *
 * The CRC covers neither a batch's base offset nor its leader epoch, and the indexes have no checksum. So a base offset
 * must continue the previous batch or fit before the next one, the epoch is taken from the segment's metadata, and an
 * index entry counts only if the batch that it points to agrees with it.
 */
export class BatchScanner {
  /** If the scan found no batch: the end of the offsets that have no records. A batch can reach beyond the range. */
  emptyUpTo: number
  readonly #file: SegmentFile
  readonly #tools: ScanTools
  readonly #from: number
  readonly #upTo: number
  #cursor: BatchStart | undefined
  #isOver = false

  /** `start` is where an earlier scan found that `from` begins. */
  constructor(file: SegmentFile, tools: ScanTools, from: number, upTo: number, start?: BatchStart) {
    this.#file = file
    this.#tools = tools
    this.#from = from
    this.#upTo = upTo
    this.emptyUpTo = upTo
    this.#cursor = start
  }

  /** Returns about `maxBytes` of batches, and at least one; undefined at the end. The caller releases the buffer. */
  async next(maxBytes: number): Promise<Window | undefined> {
    const file = this.#file
    this.#cursor ??= await this.#seek()
    let wantedBytes = Math.max(maxBytes, WINDOW_BYTES_MIN)
    while (!this.#isOver && this.#cursor.position < file.sizeBytes) {
      const { position } = this.#cursor
      const buffer = await this.#tools.memory.reserve(
        Math.min(wantedBytes, file.sizeBytes - position),
      )
      let window: Window | undefined
      try {
        await file.read(position, buffer.bytes)
        window = this.#walk(buffer, position)
      } finally {
        if (window === undefined) buffer.release()
      }
      if (window !== undefined) return window
      if (!this.#isOver && this.#cursor.position === position)
        wantedBytes = await this.#measure(position)
    }
    const { isAfterCorrupt, offset } = this.#cursor
    if (!this.#isOver && isAfterCorrupt === true && offset !== file.segment.endOffset + 1)
      throw corruptError(file.segment, 'The last batch is corrupt')
    return undefined
  }

  /** Advances over the whole batches in a buffer. A corrupt one throws, unless batches before it can be returned. */
  #walk(buffer: HeldBuffer, bufferPosition: number): Window | undefined {
    const { bytes } = buffer
    const batch = new BatchView(bytes)
    let start = -1
    while (!this.#isOver) {
      batch.position = this.#cursor!.position - bufferPosition
      if (bufferPosition + batch.position === this.#file.sizeBytes) break
      const state = this.#validate(batch, this.#file.sizeBytes - bufferPosition)
      if (state === 'partial' || (start >= 0 && state !== 'valid')) break
      const isSkipped = state !== 'misplaced' && batch.nextOffset <= this.#from
      if (state !== 'valid' && !isSkipped)
        throw corruptError(
          this.#file.segment,
          `The batch at offset ${this.#cursor!.offset} is corrupt`,
        )
      this.#isOver = batch.nextOffset > this.#upTo
      if (this.#isOver) {
        this.emptyUpTo = Math.max(this.#from, Math.min(this.#upTo, batch.baseOffset))
        break
      }
      if (!isSkipped && start < 0) start = batch.position
      this.#restoreEpoch(batch)
      const position = bufferPosition + batch.endPosition
      this.#cursor = { position, offset: batch.nextOffset, isAfterCorrupt: state !== 'valid' }
      this.#isOver = state === 'valid' && batch.nextOffset === this.#upTo
    }
    if (start < 0) return undefined
    const next = this.#cursor!
    const position = bufferPosition + start
    return { buffer, bytes: bytes.subarray(start, next.position - bufferPosition), position, next }
  }

  /** `fileEnd` is relative to the batch's buffer. */
  #validate(batch: BatchView, fileEnd: number): 'valid' | 'partial' | 'corrupt' | 'misplaced' {
    const { bytes, position } = batch
    const { isAfterCorrupt, offset } = this.#cursor!
    if (position + RECORD_BATCH_OVERHEAD > fileEnd) return 'misplaced'
    if (position + RECORD_BATCH_OVERHEAD > bytes.length) return 'partial'
    if (!this.#isPlausible(batch, fileEnd - position) || batch.baseOffset < offset)
      return 'misplaced'
    const { endPosition } = batch
    if (endPosition > bytes.length) return 'partial'
    // Only a topic that was once compacted has gaps.
    if (batch.baseOffset > offset) {
      if (isAfterCorrupt === true) return 'misplaced'
      if (endPosition < fileEnd) {
        if (endPosition + RECORD_BATCH_OVERHEAD > fileEnd) return 'misplaced'
        if (endPosition + RECORD_BATCH_OVERHEAD > bytes.length) return 'partial'
        if (new BatchView(bytes, endPosition).baseOffset < batch.nextOffset) return 'misplaced'
      }
    }
    return batch.isValid(this.#tools.checksum) ? 'valid' : 'corrupt'
  }

  #isPlausible(batch: BatchView, bytesLeft: number): boolean {
    const { endOffset, startOffset } = this.#file.segment
    const { sizeBytes } = batch
    if (batch.magic !== MAGIC_V2 || sizeBytes < RECORD_BATCH_OVERHEAD || sizeBytes > bytesLeft)
      return false
    return (
      batch.baseOffset >= startOffset && batch.lastOffsetDelta >= 0 && batch.lastOffset <= endOffset
    )
  }

  #restoreEpoch({ baseOffset, bytes, leaderEpoch, position }: BatchView): void {
    const epoch = epochAt(this.#file.segment.leaderEpochs, baseOffset)
    if (epoch < 0 || epoch === leaderEpoch) return
    new DataView(bytes.buffer, bytes.byteOffset).setInt32(
      position + PARTITION_LEADER_EPOCH_OFFSET,
      epoch,
    )
  }

  /** Returns the size of a window for one batch. A corrupt length must not make it as large as the segment. */
  async #measure(position: number): Promise<number> {
    const { segment, sizeBytes: fileBytes } = this.#file
    const sizeBytes = (await this.#headerAt(position))?.sizeBytes ?? Infinity
    const isTrusted = sizeBytes <= CHUNK_BYTES || position + sizeBytes === fileBytes
    if (isTrusted || (await this.#headerAt(position + sizeBytes)) !== undefined)
      return sizeBytes + RECORD_BATCH_OVERHEAD
    throw corruptError(
      segment,
      `The length of the batch at offset ${this.#cursor!.offset} is corrupt`,
    )
  }

  async #headerAt(position: number): Promise<BatchView | undefined> {
    const bytesLeft = this.#file.sizeBytes - position
    if (position < 0 || bytesLeft < RECORD_BATCH_OVERHEAD) return undefined
    const batch = new BatchView(new Uint8Array(RECORD_BATCH_OVERHEAD))
    await this.#file.read(position, batch.bytes)
    return this.#isPlausible(batch, bytesLeft) ? batch : undefined
  }

  /** Finds a batch that begins at or before the first offset. After a bad index entry, it steps back ever further. */
  async #seek(): Promise<BatchStart> {
    const { startOffset } = this.#file.segment
    if (this.#from <= startOffset) return { position: 0, offset: startOffset }
    const index = await this.#file.index('offset')
    const offsetOf = (entry: number): number =>
      startOffset + index.getInt32(entry * OFFSET_ENTRY_BYTES)
    let entry = findLast(index.byteLength / OFFSET_ENTRY_BYTES, (at) => offsetOf(at) <= this.#from)
    for (let step = 1; entry >= 0; entry -= step, step *= 2) {
      const position = index.getInt32(entry * OFFSET_ENTRY_BYTES + 4)
      const batch = offsetOf(entry) <= this.#from ? await this.#headerAt(position) : undefined
      if (batch?.lastOffset === offsetOf(entry)) return { position, offset: batch.baseOffset }
    }
    return { position: 0, offset: startOffset }
  }
}

/** Returns the last entry of a sorted index for which the condition holds, or −1. */
export function findLast(count: number, holds: (entry: number) => boolean): number {
  let [low, high] = [-1, Math.floor(count) - 1]
  while (low < high) {
    const middle = Math.ceil((low + high) / 2)
    if (holds(middle)) low = middle
    else high = middle - 1
  }
  return low
}

/** Yields one view, moved to each of these checked batches in turn. */
export function* batchesIn(bytes: Uint8Array): Generator<BatchView, void> {
  for (
    const batch = new BatchView(bytes);
    batch.position < bytes.length;
    batch.position = batch.endPosition
  )
    yield batch
}
