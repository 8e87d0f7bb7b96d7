import { type Disk, replaceFile, SerialQueue } from '@samsa/base'
import {
  formatOffsetCheckpoint,
  type OffsetCheckpointEntry,
} from '../checkpoint/offset-checkpoint.ts'

/**
 * Writes one checkpoint file of a log directory. At most one write is running and one is queued; later callers
 * share the queued one. Unchanged content is not rewritten.
 */
export class CheckpointWriter {
  readonly #disk: Disk
  readonly #directory: string
  readonly #name: string
  readonly #collect: () => Iterable<OffsetCheckpointEntry>
  readonly #writes = new SerialQueue()
  #waiting: Promise<void> | undefined = undefined
  #written: Uint8Array | undefined = undefined

  constructor(
    disk: Disk,
    directory: string,
    name: string,
    collect: () => Iterable<OffsetCheckpointEntry>,
  ) {
    this.#disk = disk
    this.#directory = directory
    this.#name = name
    this.#collect = collect
  }

  /** Writes the checkpoint file, and resolves once it is durable with the current offsets. Rejects with `DiskError`. */
  write(): Promise<void> {
    this.#waiting ??= this.#writes.run(() => {
      this.#waiting = undefined
      return this.#writeNow()
    })
    return this.#waiting
  }

  async #writeNow(): Promise<void> {
    const content = formatOffsetCheckpoint(this.#collect())
    if (this.#written !== undefined && Buffer.compare(this.#written, content) === 0) return
    await replaceFile(this.#disk, this.#directory, this.#name, content)
    this.#written = content
  }
}
