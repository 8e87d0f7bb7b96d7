import type { Metrics } from '@samsa/base'
import type { Log } from '../partition/log.ts'
import { uncleanedBytesOf } from './cleanable-range.ts'

/** Logs whose cleaning failed with a permanent error. The cleaner skips them until the node restarts. */
export class UncleanableLogs {
  readonly #logs = new Set<Log>()

  constructor(metrics: Metrics, directories: readonly string[]) {
    for (const logDirectory of directories) {
      const gauge = (name: string, of: (log: Log) => number): void =>
        metrics.gaugeOf(`samsa_log_cleaner_${name}`, () => this.#sum(logDirectory, of), {
          logDirectory,
        })
      gauge('uncleanable_partitions_count', () => 1)
      gauge('uncleanable_bytes', ({ core }) => uncleanedBytesOf(core))
    }
  }

  add(log: Log): void {
    this.#logs.add(log)
  }

  has(log: Log): boolean {
    return this.#logs.has(log)
  }

  /** Sums a value over the uncleanable logs in a log directory, and forgets logs that have been closed or deleted. */
  #sum(directory: string, of: (log: Log) => number): number {
    let sum = 0
    for (const log of this.#logs) {
      if (log.core.isClosed) this.#logs.delete(log)
      else if (log.core.identity.directory.path === directory) sum += of(log)
    }
    return sum
  }
}
