import { assert, type Offset } from '@samsa/base'
import { type BatchView, BatchWalker } from '@samsa/protocol'
import { unlinkIfThere, writeFully } from '../files/atomic-file.ts'
import { CLEANED_SUFFIX } from '../files/names.ts'
import type { LogCore } from '../partition/log-core.ts'
import { createSegmentFiles } from '../partition/roll.ts'
import { syncIndexes, syncLogFile } from '../partition/sync-files.ts'
import { Segment } from '../segment/segment.ts'

/** What a cleaning writes: a segment whose files end in `.cleaned` until it takes its place. */
export class CleanedSegment {
  readonly segment: Segment
  readonly #core: LogCore
  #writing: Promise<void>

  private constructor(core: LogCore, segment: Segment) {
    this.#core = core
    this.segment = segment
    this.#writing = Promise.resolve()
  }

  /** Empty; what an earlier cleaning left under these names is overwritten. Rejects with `DiskError`. */
  static async create(core: LogCore, baseOffset: Offset): Promise<CleanedSegment> {
    const { environment, identity, config } = core
    const segment = new Segment(environment, identity.path, baseOffset, config, 0)
    for (const file of segment.files) file.path += CLEANED_SUFFIX
    const created = new CleanedSegment(core, segment)
    try {
      await createSegmentFiles(core, segment)
    } catch (error) {
      await created.discard()
      throw error
    }
    segment.initialise()
    return created
  }

  /**
   * Appends whole batches; resolves once what came before is written, so that the next ones can be made
   * meanwhile. Rejects with the `DiskError` of those.
   */
  async append(bytes: Uint8Array): Promise<void> {
    await this.#writing
    if (bytes.length === 0) return
    this.#writing = this.#write(bytes)
    // Whoever comes next is told.
    this.#writing.catch(() => undefined)
  }

  /** Resolves once `segment` has all that was appended. Rejects with `DiskError`. */
  written(): Promise<void> {
    return this.#writing
  }

  /** Indexes them as an append to the log would. */
  async #write(bytes: Uint8Array): Promise<void> {
    const { segment } = this
    const { environment, config } = this.#core
    const descriptor = await environment.files.open(segment.log, 'write')
    await writeFully(environment.disk, descriptor, bytes, segment.sizeBytes)
    const walker = new BatchWalker(bytes)
    while (walker.next()) this.#index(walker.batch, config.indexIntervalBytes)
  }

  #index(batch: BatchView, indexIntervalBytes: number): void {
    const { segment } = this
    const { lastOffset, maxTimestamp, sizeBytes } = batch
    assert(segment.offsetIndex.canHold(lastOffset), 'segments are grouped by the range of offsets')
    if (segment.sizeBytes === 0) segment.firstTimestamp = Math.max(-1, maxTimestamp)
    segment.noteTimestamp(maxTimestamp, lastOffset)
    if (segment.bytesSinceIndexEntry > indexIntervalBytes) {
      segment.offsetIndex.append(lastOffset, segment.sizeBytes)
      segment.timeIndex.append(segment.maxTimestamp, segment.maxTimestampOffset)
      segment.bytesSinceIndexEntry = 0
    }
    segment.bytesSinceIndexEntry += sizeBytes
    segment.sizeBytes += sizeBytes
  }

  /** Complete and on the platter, but for its names. Rejects with `DiskError`. */
  async finish(): Promise<void> {
    await this.#writing
    const { segment } = this
    const { environment } = this.#core
    segment.completeTimeIndex()
    await segment.giveRoomBack()
    await syncLogFile(environment, segment.log, 'flush')
    await syncIndexes(environment, segment)
  }

  /**
   * Removes its files, or takes the directory offline and rejects with that failure: beside a `.cleaned` file that
   * was left, a start would drop the `.swap` of a later cleaning, whose old segments may be gone.
   */
  async discard(): Promise<void> {
    await this.#writing.catch(() => undefined)
    await this.segment.close()
    if (this.#core.isOffline) return
    try {
      for (const { path } of this.segment.files)
        await unlinkIfThere(this.#core.environment.disk, path)
    } catch (error) {
      throw this.#core.fail('compaction', error)
    }
  }
}
