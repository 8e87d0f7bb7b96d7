import { SENDFILE_BYTES_MAX } from '@samsa/base'
import type { DiskError, FileRange, FileSend, FileSpan, HeldFile, TransferDone } from '@samsa/base'
import type { Segment } from '../segment/segment.ts'
import type { LogCore } from '../core/log-core.ts'

/** Pages that were found in the page cache this recently are not checked again. */
const CHECK_VALID_MS = 100

/**
 * A byte range of whole batches in a segment's file. The file stays open until `release`, even if the segment is
 * deleted or evicted from the file table. A truncation can shorten the range, but nothing is written to it again.
 */
export class SegmentSpan implements FileSpan {
  readonly byteLength: number
  readonly #core: LogCore
  readonly #segment: Segment
  readonly #file: HeldFile
  readonly #position: number
  /** The end of the bytes that were found in the page cache, relative to the span, and the time of that check. */
  #cachedTo = 0
  #checkedMs: number
  /** A probe that misses makes the kernel load its page, so repeating it would say nothing of the pages before. */
  #hasMissed = false

  /** The caller has just read the first batch's header, so the span's start needs no check. */
  constructor(core: LogCore, segment: Segment, position: number, byteLength: number) {
    const { clock, disk, files } = core.environment
    this.byteLength = byteLength
    this.#core = core
    this.#segment = segment
    this.#file = disk.hold(files.use(segment.log))
    this.#position = position
    this.#checkedMs = clock.monotonicMs()
    segment.sentTo = Math.max(segment.sentTo, position + byteLength)
  }

  get range(): FileRange {
    return { file: this.#file.file, position: this.#position, sizeBytes: this.byteLength }
  }

  read(into: Uint8Array, at: number, done: TransferDone): void {
    const wanted = Math.min(into.length, this.byteLength - at)
    const bytes = into.length === wanted ? into : into.subarray(0, wanted)
    const position = this.#position + at
    const { inlineReads } = this.#core.environment
    if (!this.#isCached(at, wanted) || !inlineReads.begin()) {
      this.#file.read(bytes, position, (error, count) => this.#done(error, count, done))
      return
    }
    let count: number
    try {
      count = this.#file.readNow(bytes, position)
    } catch (error) {
      return this.#done(error as DiskError, 0, done)
    }
    inlineReads.end()
    done(null, count)
  }

  offer(at: number, send: FileSend): number {
    const { inlineSends } = this.#core.environment
    const sizeBytes = Math.min(SENDFILE_BYTES_MAX, this.byteLength - at)
    if (!this.#isCached(at, sizeBytes) || !inlineSends.begin()) return -1
    const count = send(this.#file.file, this.#position + at, sizeBytes)
    inlineSends.end()
    return count
  }

  release(): void {
    this.#file.release()
  }

  /**
   * Whether the next bytes to send are in the page cache. A socket takes only a part of each offer, so checking every
   * offer would probe the same pages several times. A span is sent in order, so only its next stretch needs a check.
   */
  #isCached(at: number, sizeBytes: number): boolean {
    const { clock, coldReads } = this.#core.environment
    if (this.#hasMissed) return coldReads.isCached(this.#file.file, this.#position + at, sizeBytes)
    const nowMs = clock.monotonicMs()
    const isContinued = at <= this.#cachedTo && nowMs - this.#checkedMs < CHECK_VALID_MS
    if (isContinued && at + sizeBytes <= this.#cachedTo) return true
    const ahead = isContinued ? Math.min(this.#cachedTo + SENDFILE_BYTES_MAX, this.byteLength) : 0
    const end = Math.max(at + sizeBytes, ahead)
    // `isCached` probes a range's two ends, and the start of a continued range is the end of the one before.
    const start = isContinued ? end - 1 : at
    this.#hasMissed = !coldReads.isCached(this.#file.file, this.#position + start, end - start)
    if (this.#hasMissed) return false
    this.#cachedTo = end
    this.#checkedMs = nowMs
    return true
  }

  /**
   * Takes the log directory offline after a read error, even though the Fetch response is already being sent and
   * can no longer report it.
   */
  #done(error: DiskError | null, count: number, done: TransferDone): void {
    const core = this.#core
    if (error !== null && !this.#segment.isDeleted && !core.isOffline) core.fail('read', error)
    done(error, count)
  }
}
