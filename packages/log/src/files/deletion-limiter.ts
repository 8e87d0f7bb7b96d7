import { ConcurrencyLimiter } from '@samsa/base'

/**
 * Limits how many partitions of each log directory delete files at once. On a busy disk an unlink blocks a thread of
 * libuv's pool for long, and reads and appends need the same threads.
 */
export class DeletionLimiter {
  readonly #countMax: number
  /** By log directory, so that a blocked disk does not keep the other disks from freeing space. */
  readonly #limiters: Map<string, ConcurrencyLimiter> = new Map()

  constructor(countMax: number) {
    this.#countMax = countMax
  }

  /** Runs `work`, which makes one disk call at a time in the given partition directory, once the limit allows. */
  run(partitionPath: string, work: () => Promise<void>): Promise<void> {
    const directory = partitionPath.slice(0, partitionPath.lastIndexOf('/'))
    const limiter = this.#limiters.get(directory) ?? new ConcurrencyLimiter(() => this.#countMax)
    this.#limiters.set(directory, limiter)
    return limiter.run(work)
  }
}
