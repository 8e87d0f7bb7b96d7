import { type Clock, type Disk, DiskError, type FileDescriptor } from '@samsa/base'

/** A read that takes longer than this has probably waited for the device. */
const SLOW_READ_MS = 2
/** Checks load a native library, which a node that has read little, and nothing slowly, can do without. */
const UNCHECKED_READS_MAX = 1000
/** If the platform cannot tell what is cached, nothing counts as cached for this long after a slow read. */
const SUSPECT_MS = 1000
/** A range that was just loaded counts as cached without a check, so that every lookup makes progress. */
const LOADED_MS = 10_000
const LOADED_RANGES_MAX = 16_384

/** Ends a lookup that would have waited for the device. */
export class CacheMiss extends Error {
  /** Resolves when the lookup can be repeated. It never rejects: the repeated read reports a disk failure. */
  readonly loaded: Promise<void>

  constructor(loaded: Promise<void>) {
    super('the data is not in the page cache')
    this.loaded = loaded
  }
}

/**
 * Keeps reads that miss the page cache off the event loop. Lookups in indexes and batch headers are synchronous code.
 * Within `attempt`, one that needs uncached bytes is abandoned, the thread pool loads them, and the caller repeats it.
 */
export class ColdReads {
  readonly #disk: Disk
  readonly #clock: Clock
  /** When each range was loaded, by descriptor, position and size. */
  readonly #loadedMs = new Map<string, number>()
  #uncheckedLeft = UNCHECKED_READS_MAX
  #suspectUntilMs: number = -Infinity
  #isAttempting = false

  constructor(disk: Disk, clock: Clock) {
    this.#disk = disk
    this.#clock = clock
  }

  /** Whether a byte range can be read or sent without waiting for the device. */
  isCached(file: FileDescriptor, position: number, sizeBytes: number): boolean {
    if (this.#disk.isCached === undefined) return true
    if (this.#uncheckedLeft > 0) {
      this.#uncheckedLeft--
      return true
    }
    return (
      this.#disk.isCached(file, position, sizeBytes) ??
      this.#clock.monotonicMs() >= this.#suspectUntilMs
    )
  }

  /** Runs a lookup that is safe to repeat. */
  attempt<Found>(lookup: () => Found): Found | CacheMiss {
    this.#isAttempting = true
    try {
      return lookup()
    } catch (error) {
      if (error instanceof CacheMiss) return error
      throw error
    } finally {
      this.#isAttempting = false
    }
  }

  /** Loads what a lookup will read. The lookup must check that its files are still open, and change nothing. */
  async prefetch(lookup: () => unknown): Promise<void> {
    if (this.#disk.isCached === undefined) return
    try {
      for (
        let found = this.attempt(lookup);
        found instanceof CacheMiss;
        found = this.attempt(lookup)
      )
        await found.loaded
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
    }
  }

  /** The `Disk.readNow` of all logs. */
  readNow(file: FileDescriptor, into: Uint8Array, position: number): number {
    if (this.#isAttempting) {
      // One system call instead of three, for the usual case.
      if (this.#uncheckedLeft === 0 && this.#disk.readCached?.(file, into, position) === true)
        return into.length
      if (!this.isCached(file, position, into.length)) this.#load(file, position, into.length)
    }
    const startMs = this.#clock.monotonicMs()
    const count = this.#disk.readNow(file, into, position)
    const endMs = this.#clock.monotonicMs()
    if (endMs - startMs > SLOW_READ_MS) {
      this.#uncheckedLeft = 0
      this.#suspectUntilMs = endMs + SUSPECT_MS
    }
    return count
  }

  /** Starts loading a range and throws `CacheMiss`, unless the range was just loaded. */
  #load(file: FileDescriptor, position: number, sizeBytes: number): void {
    const key = `${file} ${position} ${sizeBytes}`
    if (this.#clock.monotonicMs() - (this.#loadedMs.get(key) ?? -Infinity) < LOADED_MS) return
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#disk.read(file, new Uint8Array(sizeBytes), position, () => {
      if (this.#loadedMs.size >= LOADED_RANGES_MAX) this.#loadedMs.clear()
      this.#loadedMs.set(key, this.#clock.monotonicMs())
      resolve()
    })
    throw new CacheMiss(promise)
  }
}
