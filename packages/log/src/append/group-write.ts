import { DiskError, type MemoryRange, viewOf } from '@samsa/base'
import { CLUSTER_METADATA, isInternalTopic } from '@samsa/protocol'
import { isFullDisk } from '../files/disk-faults.ts'
import { CLOSED } from '../files/file-table.ts'
import type { LogCore } from '../core/log-core.ts'

const NO_PIECES: readonly MemoryRange[] = []

/**
 * Writes a group of queued appends to the end of the active segment: synchronously if it is small
 * (`writeNowBytesMax`) and the disk load is light, otherwise on another thread. Short writes are continued. Only
 * one write runs at a time, and its callback is bound once, so a write allocates no closure.
 */
export class GroupWrite {
  readonly #core: LogCore
  readonly #done: (error: DiskError | null) => void
  readonly #onWritten: (error: DiskError | null, bytes: number) => void
  /**
   * The metadata log and the coordinators' topics have timeouts, so they must not wait behind bulk writes. Only they
   * may use the reserve of a full disk.
   */
  readonly #isInternal: boolean
  /** The bytes that are still to be written. */
  #pieces = NO_PIECES
  #position = 0
  #left = 0

  constructor(core: LogCore, done: (error: DiskError | null) => void) {
    this.#core = core
    this.#done = done
    this.#onWritten = (error, bytes) => this.#handleWritten(error, bytes)
    const { topic } = core.identity
    this.#isInternal = topic === CLUSTER_METADATA || isInternalTopic(topic)
  }

  /**
   * Starts writing a group of appends to the active segment, whose log file must be open. The completion callback
   * may be called before this returns.
   */
  start(pieces: readonly MemoryRange[], sizeBytes: number): void {
    const { environment, segment } = this.#core
    this.#pieces = pieces
    this.#position = segment.sizeBytes
    this.#left = sizeBytes
    const { appendLoad, limits, inlineWrites } = environment
    appendLoad.count(sizeBytes)
    const isSmall = sizeBytes <= limits.writeNowBytesMax
    if (isSmall && !appendLoad.isHeavy && inlineWrites.begin()) this.#writeNow()
    else this.#write()
  }

  #writeNow(): void {
    const { environment, segment } = this.#core
    const descriptor = environment.files.use(segment.log)
    try {
      while (this.#left > 0) {
        const pieces = this.#pieces.map(viewOf)
        this.#advance(environment.disk.writevNow(descriptor, pieces, this.#position))
      }
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      // Only an asynchronous write can wait for the reserve.
      const { keepsReserve } = this.#core.identity.directory.space
      return this.#isInternal && keepsReserve && isFullDisk(error)
        ? this.#write()
        : this.#finish(error)
    }
    environment.diskWaits.record(environment.inlineWrites.end())
    this.#finish(null)
  }

  #write(): void {
    const { environment, segment } = this.#core
    const descriptor = environment.files.use(segment.log)
    // The file must not be closed to make room for others, because a short write has to be continued.
    segment.log.pinCount += 1
    const disk = this.#isInternal ? environment.disk : environment.appendDisk
    disk.writev(
      descriptor,
      this.#pieces,
      this.#position,
      this.#onWritten,
      environment.appendLoad.isHeavy && !this.#isInternal,
    )
  }

  #handleWritten(error: DiskError | null, bytes: number): void {
    const { log: file } = this.#core.segment
    file.pinCount -= 1
    if (error !== null) return this.#finish(error)
    try {
      this.#advance(bytes)
    } catch (stuck) {
      return this.#finish(stuck as DiskError)
    }
    if (this.#left === 0) return this.#finish(null)
    if (file.descriptor !== CLOSED) return this.#write()
    this.#finish(new DiskError('DISK_IO', 'write', file.path, 'the log was closed during a write'))
  }

  /** Advances the file position by the number of bytes just written. Throws `DiskError` if that number is zero. */
  #advance(bytes: number): void {
    if (bytes <= 0) {
      const { path } = this.#core.segment.log
      throw new DiskError('DISK_IO', 'write', path, 'zero bytes were written')
    }
    this.#position += bytes
    this.#left -= bytes
    if (this.#left > 0) this.#pieces = piecesAfter(this.#pieces, bytes)
  }

  #finish(error: DiskError | null): void {
    this.#pieces = NO_PIECES
    this.#done(error)
  }
}

/** Returns the parts of the buffers that remain to be written after a partial write. */
export function piecesAfter(pieces: readonly MemoryRange[], bytes: number): MemoryRange[] {
  const rest: MemoryRange[] = []
  let skip = bytes
  for (const piece of pieces) {
    if (skip >= piece.length) skip -= piece.length
    else {
      rest.push(skip === 0 ? piece : viewOf(piece).subarray(skip))
      skip = 0
    }
  }
  return rest
}
