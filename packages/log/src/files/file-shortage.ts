import { type Clock, type Disk, DiskError, type Logger, LogThrottle } from '@samsa/base'

const PAUSE_MS_MIN = 5
const PAUSE_MS_MAX = 500
const LOG_INTERVAL_MS = 60_000

/** Whether nothing was missing but a descriptor: the call has changed nothing. */
export function lacksFiles(error: unknown): error is DiskError {
  return error instanceof DiskError && error.code === 'DISK_TOO_MANY_FILES'
}

/** Waits where the process or the machine has as many files open as it may, and says so once a minute. */
export class FileShortage {
  readonly #clock: Clock
  readonly #logger: Pick<Logger, 'log'>
  readonly #makeRoom: (() => void) | undefined
  readonly #throttle: LogThrottle
  /** Prefixes of the segments' paths that wait, one for each call of `insist` under way. */
  readonly #insisted: string[]
  #isGivenUp: boolean

  /** `makeRoom` closes files that are idle. */
  constructor(clock: Clock, logger: Pick<Logger, 'log'>, makeRoom?: () => void) {
    this.#clock = clock
    this.#logger = logger
    this.#makeRoom = makeRoom
    this.#throttle = new LogThrottle(clock, LOG_INTERVAL_MS)
    this.#insisted = []
    this.#isGivenUp = false
  }

  /** `disk`, on which each call that takes a descriptor waits for one. */
  patientDisk(disk: Disk): Disk {
    const patiently = <Value>(call: () => Promise<Value>): Promise<Value> => this.#tried(call, true)
    return {
      open: (path, mode) => patiently(() => disk.open(path, mode)),
      list: (path) => patiently(() => disk.list(path)),
      syncDirectory: (path) => patiently(() => disk.syncDirectory(path)),
      readFile: (path, sizeBytesMax) => patiently(() => disk.readFile(path, sizeBytesMax)),
      lockDirectory: (path) => patiently(() => disk.lockDirectory(path)),
      close: (file) => disk.close(file),
      status: (path) => disk.status(path),
      sizeOf: (file) => disk.sizeOf(file),
      truncate: (file, sizeBytes) => disk.truncate(file, sizeBytes),
      rename: (from, to) => disk.rename(from, to),
      unlink: (path) => disk.unlink(path),
      makeDirectory: (path) => disk.makeDirectory(path),
      removeDirectory: (path) => disk.removeDirectory(path),
      volume: (path) => disk.volume(path),
      absolutePath: (path) => disk.absolutePath(path),
      read: (file, into, position, done) => disk.read(file, into, position, done),
      writev: (file, pieces, position, done) => disk.writev(file, pieces, position, done),
      datasync: (file, syncClass, done) => disk.datasync(file, syncClass, done),
      readNow: (file, into, position) => disk.readNow(file, into, position),
      writevNow: (file, pieces, position) => disk.writevNow(file, pieces, position),
      hold: (file) => disk.hold(file),
      ...(disk.writeBack && { writeBack: disk.writeBack.bind(disk) }),
    }
  }

  /**
   * `disk` for the files of segments, which wait only under `insist`. A segment needs several at once:
   * a thousand logs that each had one and waited for the next would wait for ever.
   */
  segmentDisk(disk: Disk): Pick<Disk, 'close' | 'open' | 'rename'> {
    return {
      open: (path, mode) => this.#tried(() => disk.open(path, mode), path),
      close: (file) => disk.close(file),
      rename: (from, to) => disk.rename(from, to),
    }
  }

  /** Segments whose path begins with `prefix` wait during `work`, which cannot be left half done. */
  async insist<Value>(prefix: string, work: () => Promise<Value>): Promise<Value> {
    this.insistAlways(prefix)
    try {
      return await work()
    } finally {
      this.#insisted.splice(this.#insisted.indexOf(prefix), 1)
    }
  }

  /** As `insist`, from now on. */
  insistAlways(prefix: string): void {
    this.#insisted.push(prefix)
  }

  /** What waits fails with its next attempt. */
  giveUp(): void {
    this.#isGivenUp = true
  }

  /** `waits` is true, or the path of a segment's file. */
  async #tried<Value>(call: () => Promise<Value>, waits: string | true): Promise<Value> {
    for (let pauseMs = PAUSE_MS_MIN; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX)) {
      try {
        return await call()
      } catch (error) {
        if (!lacksFiles(error) || this.#isGivenUp) throw error
        this.#makeRoom?.()
        this.#tell(error)
        if (waits !== true && !this.#insisted.some((start) => waits.startsWith(start))) throw error
      }
      await new Promise<void>((resolve) => this.#clock.setTimer(pauseMs, resolve))
    }
  }

  #tell({ path }: DiskError): void {
    if (!this.#throttle.take()) return
    const message = 'too many files are open, and work waits: allow the process more (ulimit -n)'
    this.#logger.log('warn', message, { path })
  }
}
