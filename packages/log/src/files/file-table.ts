import type { Disk, FileDescriptor, Logger, OpenMode } from '@samsa/base'

type TableDisk = Pick<Disk, 'close' | 'open' | 'rename'>

/** Not open. */
export const CLOSED: FileDescriptor = -1

/** A file that is opened when it is needed and closed when others need the room. */
export class LogFile {
  path: string
  /** `CLOSED` when it has to be opened first. */
  descriptor: FileDescriptor
  lastUse: number
  /** Work that needs it open together with others. */
  keeps: number
  opening: Promise<FileDescriptor> | undefined
  /** Resolves, whatever comes of it, once `path` is right again. */
  renaming: Promise<void> | undefined

  constructor(path: string) {
    this.path = path
    this.descriptor = CLOSED
    this.lastUse = 0
    this.keeps = 0
    this.opening = undefined
    this.renaming = undefined
  }
}

/**
 * Files among the last uses are not evicted: whoever opened several, one after the other, finds them
 * open when the last one is.
 */
const RECENT_USES_MAX = 256
/** Sixteen logs that are loaded side by side need four files each. */
const RECENT_USES_MIN = 64

/** Share of the open files that an overflow closes, so that it does not happen at every open. */
const EVICTED_SHARE = 1 / 16

/**
 * Open files of a node, at most `openFilesMax` and those that were used a moment ago. The least
 * recently used go first. A descriptor is valid until the next `await`: take it from the `LogFile`
 * right before each use.
 */
export class FileTable {
  readonly #disk: TableDisk
  readonly #logger: Logger
  readonly #openFilesMax: number
  readonly #recentUses: number
  readonly #open: Set<LogFile>
  #useCount: number

  constructor(disk: TableDisk, logger: Logger, openFilesMax: number) {
    this.#disk = disk
    this.#logger = logger
    this.#openFilesMax = openFilesMax
    const half = Math.floor(openFilesMax / 2)
    this.#recentUses = Math.min(RECENT_USES_MAX, Math.max(RECENT_USES_MIN, half))
    this.#open = new Set()
    this.#useCount = 0
  }

  get openCount(): number {
    return this.#open.size
  }

  /** Marks the file as used; its descriptor, or `CLOSED`. */
  use(file: LogFile): FileDescriptor {
    this.#useCount += 1
    file.lastUse = this.#useCount
    return file.descriptor
  }

  /** Opens it unless it is open. Rejects with `DiskError`. */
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

  /** What is opened of these stays open until `work` has ended, whatever others need. */
  async keep<Value>(files: readonly LogFile[], work: () => Promise<Value>): Promise<Value> {
    for (const file of files) file.keeps += 1
    try {
      return await work()
    } finally {
      for (const file of files) file.keeps -= 1
    }
  }

  async #openNow(file: LogFile, mode: OpenMode): Promise<FileDescriptor> {
    if (file.renaming !== undefined) await file.renaming
    file.descriptor = await this.#disk.open(file.path, mode)
    this.#open.add(file)
    this.use(file)
    if (this.#open.size > this.#openFilesMax) this.evict()
    return file.descriptor
  }

  /**
   * Gives a file another name; it stays open, and who opens it meanwhile waits. Rejects with `DiskError`,
   * and the file has the new `path` all the same: it may have got it.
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

  /** Operations under way on it end first. Does nothing when it is not open. */
  async close(file: LogFile): Promise<void> {
    if (file.opening !== undefined) await file.opening.catch(() => CLOSED)
    const { descriptor } = file
    if (descriptor === CLOSED) return
    file.descriptor = CLOSED
    this.#open.delete(file)
    await this.#disk.close(descriptor)
  }

  /** Closes some of those that have not been used for longest. */
  evict(): void {
    const count = Math.max(1, Math.floor(this.#openFilesMax * EVICTED_SHARE))
    const idle = [...this.#open].filter(
      ({ keeps, lastUse }) => keeps === 0 && lastUse < this.#useCount - this.#recentUses,
    )
    for (const file of idle.sort((a, b) => a.lastUse - b.lastUse).slice(0, count)) {
      this.close(file).catch((error: unknown) => {
        this.#logger.log('warn', 'cannot close a file', { path: file.path, error })
      })
    }
  }
}
