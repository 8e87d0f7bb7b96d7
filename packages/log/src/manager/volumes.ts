import { type Clock, type Disk, DiskError, type VolumeStatus, type Wheel } from '@samsa/base'
import type { LogEnvironment } from '../environment.ts'

/** Timeout for a volume status query. */
const ANSWER_MS_MAX = 5000

/**
 * Queries the free space of volumes, with at most one query in flight per path. A query to an unresponsive volume
 * (a network mount or a failing disk) blocks a thread of the pool that all file I/O shares.
 */
export class Volumes {
  readonly #clock: Clock
  readonly #disk: Disk
  readonly #wheel: Wheel
  readonly #answerMsMax: number
  readonly #asked: Map<string, Promise<VolumeStatus>>

  constructor(
    { clock, disk, wheel }: Pick<LogEnvironment, 'clock' | 'disk' | 'wheel'>,
    answerMsMax: number = ANSWER_MS_MAX,
  ) {
    this.#answerMsMax = answerMsMax
    this.#clock = clock
    this.#disk = disk
    this.#wheel = wheel
    this.#asked = new Map()
  }

  /** Returns the status of the volume that contains `path`. Rejects with `DiskError`, including on a timeout. */
  of(path: string): Promise<VolumeStatus> {
    const asked = this.#asked.get(path) ?? this.#ask(path)
    return new Promise((resolve, reject) => {
      const deadlineMs = this.#clock.monotonicMs() + this.#answerMsMax
      const timer = this.#wheel.schedule(deadlineMs, () => {
        const why = `timed out after ${this.#answerMsMax} ms`
        reject(new DiskError('DISK_IO', 'look up volume of', path, why))
      })
      asked.then(resolve, reject).finally(() => timer.cancel())
    })
  }

  #ask(path: string): Promise<VolumeStatus> {
    const asked = this.#disk.volume(path).finally(() => this.#asked.delete(path))
    this.#asked.set(path, asked)
    return asked
  }
}
