import type { Disk, FileDescriptor, Logger, OpenMode } from '@samsa/base'

type TableDisk = Pick<Disk, 'close' | 'open' | 'rename'>

/** Descriptor value of a file that is not open. */
export const CLOSED: FileDescriptor = -1

/** A file that is opened on demand and closed when the open file cache needs room for other files. */
export class LogFile {
  path: string
  /** The file descriptor, or `CLOSED` if the file must be opened first. */
  descriptor: FileDescriptor = CLOSED
  lastUse = 0
  /** Number of running operations that need this file to stay open. It is not closed to make room until this is 0. */
  pinCount = 0
  opening: Promise<FileDescriptor> | undefined
  /** Set while the file is being renamed. Resolves once the file's path has been updated, even if the rename failed. */
  renaming: Promise<void> | undefined

  constructor(path: string) {
    this.path = path
  }
}

/**
 * Maximum number of recently used files that are protected from being closed to make room for others. This lets a
 * caller open several files in sequence and still have all of them open at the end.
 */
const RECENT_USES_MAX = 256
/**
 * Minimum number of recently used files that are protected from eviction: 16 logs loading concurrently need four
 * files each.
 */
const RECENT_USES_MIN = 64

/**
 * Fraction of the open file limit to close at once when the limit is exceeded, so that eviction does not run on
 * every open.
 */
const EVICTED_SHARE = 1 / 16

/** How many logs may load at once without closing each other's files, and with descriptors to spare. */
export function countLoadableLogs(openFilesMax: number): number {
  return Math.floor(Math.min(RECENT_USES_MAX, Math.max(RECENT_USES_MIN, openFilesMax / 8)) / 4)
}

/**
 * LRU table of a node's open files. It holds at most `openFilesMax` files, plus any that were used very recently. A
 * descriptor is valid only until the next `await`, so read it from the `LogFile` right before each use.
 */
export class FileTable {
  readonly #disk: TableDisk
  readonly #logger: Logger
  readonly #openFilesMax: number
  readonly #recentUses: number
  readonly #open = new Set<LogFile>()
  #useCount = 0
  /** Opens that skip eviction. While most files are pinned, each would otherwise scan the whole table in vain. */
  #opensUntilEviction = 0

  constructor(disk: TableDisk, logger: Logger, openFilesMax: number) {
    this.#disk = disk
    this.#logger = logger
    this.#openFilesMax = openFilesMax
    const half = Math.floor(openFilesMax / 2)
    this.#recentUses = Math.min(RECENT_USES_MAX, Math.max(RECENT_USES_MIN, half))
  }

  get openCount(): number {
    return this.#open.size
  }

  /** Marks the file as recently used and returns its descriptor, or `CLOSED`. */
  use(file: LogFile): FileDescriptor {
    this.#useCount += 1
    file.lastUse = this.#useCount
    return file.descriptor
  }

  /** Opens the file unless it is already open. Rejects with `DiskError`. */
  async open(file: LogFile, mode: OpenMode): Promise<FileDescriptor> {
    if (file.descriptor !== CLOSED) return this.use(file)
    if (file.opening !== undefined) return file.opening
    file.opening = this.#openNow(file, mode)
    try {
      return await file.opening
    } finally {
      file.opening = undefined
    }
  }

  /** Protects these files from eviction until `work` has ended. */
  async pin<Value>(files: readonly LogFile[], work: () => Promise<Value>): Promise<Value> {
    for (const file of files) file.pinCount += 1
    try {
      return await work()
    } finally {
      for (const file of files) file.pinCount -= 1
    }
  }

  async #openNow(file: LogFile, mode: OpenMode): Promise<FileDescriptor> {
    if (file.renaming !== undefined) await file.renaming
    file.descriptor = await this.#disk.open(file.path, mode)
    this.#open.add(file)
    this.use(file)
    if (this.#open.size > this.#openFilesMax && --this.#opensUntilEviction <= 0) this.evict()
    return file.descriptor
  }

  /**
   * Renames a file without closing it. Concurrent opens wait for the rename. Rejects with `DiskError`. The file's
   * recorded path is updated even on failure, because the rename may have taken effect.
   */
  async rename(file: LogFile, path: string): Promise<void> {
    if (file.opening !== undefined) await file.opening.catch(() => CLOSED)
    const renamed = this.#disk.rename(file.path, path)
    file.renaming = renamed.catch(() => undefined)
    try {
      await renamed
    } finally {
      file.path = path
      file.renaming = undefined
    }
  }

  /** Switches an open, pinned file to the one that has replaced it. Readers never find it closed. */
  async reopen(file: LogFile): Promise<void> {
    const old = file.descriptor
    await this.#openNow(file, 'write')
    await this.#disk.close(old)
  }

  /** Closes the file after its pending operations have finished. Does nothing if the file is not open. */
  async close(file: LogFile): Promise<void> {
    if (file.opening !== undefined) await file.opening.catch(() => CLOSED)
    const { descriptor } = file
    if (descriptor === CLOSED) return
    file.descriptor = CLOSED
    this.#open.delete(file)
    await this.#disk.close(descriptor)
  }

  /** Closes some of the least recently used files. */
  evict(): void {
    const count = Math.max(1, Math.floor(this.#openFilesMax * EVICTED_SHARE))
    const idle = [...this.#open].filter(
      ({ pinCount, lastUse }) => pinCount === 0 && lastUse < this.#useCount - this.#recentUses,
    )
    this.#opensUntilEviction = idle.length < count ? count : 0
    for (const file of idle.sort((a, b) => a.lastUse - b.lastUse).slice(0, count)) {
      this.close(file).catch((error: unknown) => {
        this.#logger.log('warn', 'failed to close a file', { path: file.path, error })
      })
    }
  }
}
