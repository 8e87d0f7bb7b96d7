import { BurstLimit, type Clock, type Disk } from '@samsa/base'

/**
 * Lets the logs of a stopping broker share syncs of their whole file system, in place of seven fsyncs each. The tasks
 * advance in rounds: each runs until it needs a sync, and once all have, one sync serves them.
 *
 * A task uses `disk`, whose `datasync` only defers the sync. The data is durable before the task's next rename takes
 * effect, when its next `syncDirectory` resolves, and when `run` settles. A task must let no other code rely on it sooner.
 */
export class SharedSyncs {
  readonly disk: Disk
  readonly #syncAll: () => Promise<void>
  readonly #concurrencyMax: number
  /** Tasks that continue without I/O would otherwise all run in one event loop turn. */
  readonly #burst: BurstLimit
  /** The tasks that may start or continue, once fewer than `#concurrencyMax` run. */
  readonly #ready: (() => void)[] = []
  /** The tasks that wait for a sync that has not started. */
  #waiting: ((sync: Promise<void>) => void)[] = []
  #runningCount = 0
  #isSyncing = false
  /** The newest sync. After a failure it stays, because a later sync would report success for the dropped pages. */
  #lastSync: Promise<void> = Promise.resolve()

  constructor(disk: Disk, clock: Clock, syncAll: () => Promise<void>, concurrencyMax: number) {
    this.#syncAll = syncAll
    this.#concurrencyMax = concurrencyMax
    this.#burst = new BurstLimit(clock, concurrencyMax)
    this.disk = {
      ...disk,
      datasync: (_file, _syncClass, done) => void Promise.resolve(null).then(done),
      rename: async (from, to) => {
        await this.#sync()
        await disk.rename(from, to)
      },
      syncDirectory: () => this.#sync(),
    }
  }

  /** Runs a task, which must make one call of `disk` at a time, and must not wait for another task. */
  async run(task: () => Promise<void>): Promise<void> {
    await this.#enter()
    try {
      await task()
    } finally {
      await this.#sync().finally(() => this.#leave())
    }
  }

  async #sync(): Promise<void> {
    const synced = new Promise<void>((resolve) => this.#waiting.push(resolve))
    this.#leave()
    try {
      await synced
    } finally {
      await this.#enter()
    }
  }

  #enter(): Promise<void> | undefined {
    if (this.#runningCount >= this.#concurrencyMax)
      return new Promise((resolve) => this.#ready.push(resolve))
    this.#runningCount++
    return undefined
  }

  #leave(): void {
    const next = this.#ready.shift()
    if (next !== undefined) return this.#burst.run(next)
    this.#runningCount--
    // Tasks that arrive during a sync join the next round of the tasks that it serves, which all leave once more.
    if (this.#runningCount > 0 || this.#isSyncing || this.#waiting.length === 0) return
    this.#isSyncing = true
    this.#lastSync = this.#lastSync.then(this.#syncAll).finally(() => (this.#isSyncing = false))
    for (const resolve of this.#waiting) resolve(this.#lastSync)
    this.#waiting = []
  }
}
