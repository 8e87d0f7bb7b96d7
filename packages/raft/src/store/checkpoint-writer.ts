import { type Disk, DiskError, type FileDescriptor, type Logger, syncFile } from '@samsa/base'
import {
  checkpointPathsOf,
  encodeQuorumCheckpoint,
  type QuorumCheckpoint,
} from './quorum-checkpoint.ts'

/**
 * Overwrites both copies of `quorum-checkpoint`. Writes go to the page cache, so they survive a kill and add no
 * fsync to a commit. A disk error is only logged, because an outdated checkpoint merely detects fewer losses.
 */
export class CheckpointWriter {
  readonly #disk: Disk
  readonly #logger: Logger
  readonly #logPath: string
  readonly #files: FileDescriptor[] = []
  #latest: Uint8Array | undefined = undefined
  /** Runs the opening, syncing and closing of the files one at a time. */
  #work: Promise<void> = Promise.resolve()
  #isClosed = false
  #hasWarned = false

  constructor(disk: Disk, logger: Logger, logPath: string) {
    this.#disk = disk
    this.#logger = logger
    this.#logPath = logPath
  }

  write(checkpoint: QuorumCheckpoint): void {
    if (this.#isClosed) return
    if (this.#latest === undefined) {
      for (const path of Object.values(checkpointPathsOf(this.#logPath))) {
        void this.#enqueue(() => this.#open(path))
      }
    }
    this.#latest = encodeQuorumCheckpoint(checkpoint)
    for (const file of this.#files) this.#writeTo(file)
  }

  sync(): Promise<void> {
    return this.#enqueue(async () => {
      for (const file of this.#files) await syncFile(this.#disk, file, 'quorum')
    })
  }

  close(): Promise<void> {
    this.#isClosed = true
    return this.#enqueue(async () => {
      await Promise.all(this.#files.splice(0).map((file) => this.#disk.close(file)))
    })
  }

  async #open(path: string): Promise<void> {
    const file = await this.#disk.open(path, 'create')
    this.#files.push(file)
    this.#writeTo(file)
  }

  #writeTo(file: FileDescriptor): void {
    const bytes = this.#latest!
    try {
      // A short write that ends before the first changed byte would leave the previous checkpoint valid.
      let written = 0
      while (written < bytes.length) {
        written += this.#disk.writevNow(file, [bytes.subarray(written)], written)
      }
    } catch (error) {
      this.#warn(error)
    }
  }

  #enqueue(work: () => Promise<void>): Promise<void> {
    this.#work = this.#work.then(work).catch((error: unknown) => this.#warn(error))
    return this.#work
  }

  #warn(error: unknown): void {
    if (!(error instanceof DiskError)) throw error
    if (this.#hasWarned) return
    this.#hasWarned = true
    const message = 'failed to write quorum-checkpoint, which detects a loss of metadata files'
    this.#logger.log('warn', message, { error })
  }
}
