import { assert, type Offset, writeFully } from '@samsa/base'
import { type BatchView, BatchWalker } from '@samsa/protocol'
import { unlinkIfThere } from '../files/small-files.ts'
import { CLEANED_SUFFIX } from '../files/names.ts'
import type { LogCore } from './log-core.ts'
import { createSegmentFiles } from './roll.ts'
import { syncIndexes, syncLogFile } from '../segment/sync-files.ts'
import { Segment } from '../segment/segment.ts'

/** The output segment of a cleaning. Its files have the `.cleaned` suffix until it is swapped into the log. */
export class CleanedSegment {
  readonly segment: Segment
  readonly #core: LogCore
  #writing: Promise<void> = Promise.resolve()

  private constructor(core: LogCore, segment: Segment) {
    this.#core = core
    this.segment = segment
  }

  /** Creates an empty segment, overwriting files left by an earlier cleaning. Rejects with `DiskError`. */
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
   * Appends whole batches. Resolves once the previous append is written, so the caller can prepare the next batches
   * during this write. Rejects with the previous append's `DiskError`.
   */
  async append(bytes: Uint8Array): Promise<void> {
    await this.#writing
    if (bytes.length === 0) return
    this.#writing = this.#write(bytes)
    // Avoid an unhandled rejection. A write error is reported to the next caller that awaits the write.
    this.#writing.catch(() => undefined)
  }

  /** Resolves once all appended batches are written to the segment file. Rejects with `DiskError`. */
  written(): Promise<void> {
    return this.#writing
  }

  /** Writes the batches and indexes them the same way as a normal append. */
  async #write(bytes: Uint8Array): Promise<void> {
    const { segment } = this
    const { environment, config } = this.#core
    await environment.files.pin([segment.log], async () => {
      const descriptor = await environment.files.open(segment.log, 'write')
      await writeFully(environment.disk, descriptor, bytes, segment.sizeBytes)
    })
    const walker = new BatchWalker(bytes)
    while (walker.next()) this.#index(walker.batch, config.indexIntervalBytes)
  }

  #index(batch: BatchView, indexIntervalBytes: number): void {
    const { segment } = this
    const { lastOffset, sizeBytes } = batch
    assert(
      segment.offsetIndex.canHold(lastOffset),
      'the segments that compaction merges must have offsets that fit in one offset index',
    )
    segment.indexBatch(batch, segment.sizeBytes, indexIntervalBytes)
    segment.sizeBytes += sizeBytes
  }

  /** Completes the segment and syncs its files, but not their directory entries. Rejects with `DiskError`. */
  async finish(): Promise<void> {
    await this.#writing
    const { segment } = this
    const { environment } = this.#core
    segment.completeTimeIndex()
    await segment.trimPreallocation()
    await syncLogFile(environment, segment.log, 'flush')
    await syncIndexes(environment, segment)
  }

  /**
   * Deletes the files of this unfinished compacted segment. If that fails, takes the log directory offline and
   * rejects. A leftover `.cleaned` file could lose data: it makes recovery discard the `.swap` output of a later
   * compaction, whose source segments may already be deleted.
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
