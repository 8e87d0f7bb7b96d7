import { type Clock, type Disk, DiskError, type VolumeStatus, type Wheel } from '@samsa/base'
import type { LogEnvironment } from '../environment.ts'

/** Timeout for a volume status query. */
const TIMEOUT_MS = 5000

/**
 * Queries the free space of volumes, with at most one query in flight per path. A query to an unresponsive volume
 * (a network mount or a failing disk) blocks a thread of the pool that all file I/O shares.
 */
export class Volumes {
  readonly #clock: Clock
  readonly #disk: Disk
  readonly #wheel: Wheel
  readonly #timeoutMs: number
  readonly #inFlight = new Map<string, Promise<VolumeStatus>>()

  constructor(
    { clock, disk, wheel }: Pick<LogEnvironment, 'clock' | 'disk' | 'wheel'>,
    timeoutMs: number = TIMEOUT_MS,
  ) {
    this.#timeoutMs = timeoutMs
    this.#clock = clock
    this.#disk = disk
    this.#wheel = wheel
  }

  /** Returns the status of the volume that contains `path`. Rejects with `DiskError`, including on a timeout. */
  of(path: string): Promise<VolumeStatus> {
    const query = this.#inFlight.get(path) ?? this.#startQuery(path)
    return new Promise((resolve, reject) => {
      const deadlineMs = this.#clock.monotonicMs() + this.#timeoutMs
      const timer = this.#wheel.schedule(deadlineMs, () => {
        const why = `timed out after ${this.#timeoutMs} ms`
        reject(new DiskError('DISK_IO', 'look up volume of', path, why))
      })
      query.then(resolve, reject).finally(() => timer.cancel())
    })
  }

  #startQuery(path: string): Promise<VolumeStatus> {
    const query = this.#disk.volume(path).finally(() => this.#inFlight.delete(path))
    this.#inFlight.set(path, query)
    return query
  }
}
