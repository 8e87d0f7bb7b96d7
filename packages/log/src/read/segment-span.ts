import { SENDFILE_BYTES_MAX } from '@samsa/base'
import type { DiskError, FileRange, FileSend, FileSpan, HeldFile, TransferDone } from '@samsa/base'
import type { Segment } from '../segment/segment.ts'
import type { LogCore } from '../core/log-core.ts'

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

  constructor(core: LogCore, segment: Segment, position: number, byteLength: number) {
    const { disk, files } = core.environment
    this.byteLength = byteLength
    this.#core = core
    this.#segment = segment
    this.#file = disk.hold(files.use(segment.log))
    this.#position = position
    segment.sentTo = Math.max(segment.sentTo, position + byteLength)
  }

  get range(): FileRange {
    return { file: this.#file.file, position: this.#position, sizeBytes: this.byteLength }
  }

  read(into: Uint8Array, at: number, done: TransferDone): void {
    const wanted = Math.min(into.length, this.byteLength - at)
    const bytes = into.length === wanted ? into : into.subarray(0, wanted)
    const position = this.#position + at
    const { coldReads, inlineReads } = this.#core.environment
    if (!coldReads.isCached(this.#file.file, position, wanted) || !inlineReads.begin()) {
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
    const { coldReads, inlineSends } = this.#core.environment
    const sizeBytes = Math.min(SENDFILE_BYTES_MAX, this.byteLength - at)
    if (
      !coldReads.isCached(this.#file.file, this.#position + at, sizeBytes) ||
      !inlineSends.begin()
    )
      return -1
    const count = send(this.#file.file, this.#position + at, sizeBytes)
    inlineSends.end()
    return count
  }

  release(): void {
    this.#file.release()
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
