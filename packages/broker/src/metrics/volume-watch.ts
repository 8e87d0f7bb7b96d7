import type { Clock, VolumeStatus } from '@samsa/base'
import type { LogManager } from '@samsa/log'

/** Longest time a scrape waits for volume sizes. A later result appears in the next scrape. */
const WAIT_MS_MAX = 50

/** Caches the size and free space of each log directory's volume, so that a hung disk cannot block a scrape. */
export class VolumeWatch {
  readonly #clock: Clock
  readonly #known = new Map<string, VolumeStatus>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get known(): ReadonlyMap<string, VolumeStatus> {
    return this.#known
  }

  /** Queries the size and free space of each online log directory's volume, and waits briefly for the results. */
  async refresh(logs: LogManager): Promise<void> {
    // Drop offline directories, whose last values would otherwise be reported forever.
    for (const { isOffline, path } of logs.directories) if (isOffline) this.#known.delete(path)
    const queries = logs.directories
      .filter(({ isOffline }) => !isOffline)
      .map((directory) =>
        logs.volumeOf(directory).then(
          (volume) => this.#known.set(directory.path, volume),
          () => this.#known.delete(directory.path),
        ),
      )
    await new Promise<void>((resolve) => {
      const timer = this.#clock.setTimer(WAIT_MS_MAX, resolve)
      void Promise.all(queries).then(() => {
        timer.cancel()
        resolve()
      })
    })
  }
}
