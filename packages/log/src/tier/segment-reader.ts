import { assert, DiskError, offset, type Offset, transferred } from '@samsa/base'
import { LogSegmentChangedError, LogSegmentDamagedError } from '../errors.ts'
import type { LogFile } from '../files/file-table.ts'
import type { EntryFile } from '../index/entry-file.ts'
import type { LogCore } from '../core/log-core.ts'
import type { Segment } from '../segment/segment.ts'
import { createScanTask, startScan } from './scan-task.ts'

/** How many bytes of a segment are checked at a time. */
const CHUNK_BYTES = 1_048_576

/** Reads the files of a closed segment for as long as it stays the same. Create it while no truncation is running. */
export class SegmentReader {
  readonly segment: Segment
  readonly nextOffset: Offset
  readonly #core: LogCore
  readonly #truncations: number

  /** Throws `LogSegmentChangedError` or `LogOfflineError`. */
  constructor(core: LogCore, baseOffset: Offset) {
    core.ensureOnline()
    const index = core.segments.floorIndex(baseOffset)
    const [segment, next] = [core.segments.at(index), core.segments.at(index + 1)]
    if (segment?.baseOffset !== baseOffset || next === undefined) {
      throw new LogSegmentChangedError(
        core.identity.name,
        `no closed segment starts at offset ${baseOffset}`,
      )
    }
    this.segment = segment
    this.nextOffset = next.baseOffset
    this.#core = core
    this.#truncations = core.truncations
  }

  /** Runs work on the segment's files, and rejects if the segment has changed by its end. */
  async whileUnchanged<Value>(work: () => Promise<Value>): Promise<Value> {
    this.#ensureUnchanged()
    try {
      return await work()
    } catch (error) {
      // The deletion of a segment's files is no disk fault.
      this.#ensureUnchanged()
      throw error instanceof DiskError
        ? this.#core.failOrPostpone('read for remote storage', error)
        : error
    } finally {
      this.#ensureUnchanged()
    }
  }

  #ensureUnchanged(): void {
    const { identity, isClosed, truncations } = this.#core
    if (isClosed || this.segment.isDeleted || truncations !== this.#truncations) {
      const what = `the segment at offset ${this.segment.baseOffset} was deleted, truncated or moved`
      throw new LogSegmentChangedError(identity.name, what)
    }
    this.#core.ensureOnline()
  }

  /** Fills `into` from one of the segment's files. */
  async read(file: LogFile, position: number, into: Uint8Array): Promise<void> {
    const { disk, files } = this.#core.environment
    for (let filled = 0; filled < into.length;) {
      const rest = into.subarray(filled)
      const count = await this.whileUnchanged(() =>
        files.pin([file], async () => {
          const descriptor = await files.open(file, 'write')
          return transferred((done) => disk.read(descriptor, rest, position + filled, done))
        }),
      )
      if (count === 0) throw new LogSegmentDamagedError(file.path, 'the file was cut short')
      filled += count
    }
  }

  /** Must be called in the log's serial queue, in which indexes are rebuilt. */
  async readIndex(entries: EntryFile): Promise<Uint8Array> {
    if (entries.hasPending) await entries.flush()
    const bytes = new Uint8Array(entries.count * entries.entryBytes)
    await this.read(entries.file, 0, bytes)
    return bytes
  }

  /** Rejects with `LogSegmentDamagedError` if the segment is known to be corrupt, or its file is too short. */
  async checkFile(): Promise<void> {
    const { log, sizeBytes } = this.segment
    this.#ensureUndamaged()
    if (sizeBytes > 0) await this.read(log, sizeBytes - 1, new Uint8Array(1))
  }

  /**
   * Returns a `SegmentView.read`. It checks every batch, even those that this process wrote, because the other replicas
   * delete their intact copies once this one is uploaded.
   */
  startCheckedRead(): (position: number, into: Uint8Array) => Promise<void> {
    const { segment, nextOffset } = this
    const { environment } = this.#core
    const task = createScanTask(environment)
    const segmentBytes = segment.sizeBytes
    let state = startScan(segment.baseOffset)
    let readBytes = 0
    return async (position, bytes) => {
      assert(position === readBytes, 'a segment must be read in order')
      assert(position + bytes.length <= segmentBytes, 'a read must lie within its segment')
      await this.read(segment.log, position, bytes)
      const input = { bytes, position, segmentBytes, nextOffset, state }
      const found = await this.whileUnchanged(() => environment.compute.run(task, input))
      environment.metrics.checkedBytes.add(found.batchPosition - state.batchPosition)
      if (found.isCorrupt)
        this.#core.noteCorrupt(segment, found.batchPosition, offset(found.offsetMin))
      this.#ensureUndamaged()
      state = found
      readBytes += bytes.length
    }
  }

  /** Rejects with `LogSegmentDamagedError`. */
  async checkBatches(): Promise<void> {
    const { sizeBytes } = this.segment
    const { memory } = this.#core.environment
    const read = this.startCheckedRead()
    for (let position = 0; position < sizeBytes; position += CHUNK_BYTES) {
      const lease = memory.leaseShared(Math.min(CHUNK_BYTES, sizeBytes - position))
      await read(position, lease.bytes).finally(() => lease.release())
    }
  }

  #ensureUndamaged(): void {
    const { isDamaged, log } = this.segment
    if (isDamaged) throw new LogSegmentDamagedError(log.path, 'a batch in it is corrupt')
  }
}
