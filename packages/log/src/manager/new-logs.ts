import type { LogEnvironment } from '../environment.ts'
import { LogPathOccupiedError } from '../errors.ts'
import type { Log, LogOwner } from '../partition/log.ts'
import type { LogPlacement } from '../types.ts'
import { LogDirectoryChooser } from './log-directory-chooser.ts'
import type { PartitionDirectories } from './partition-directories.ts'
import type { OpenDirectory } from './open-directory.ts'
import { openNewLog } from './open-new-log.ts'
import type { PartitionSpec } from './open-partition-log.ts'

/** Creates empty logs, each in a new partition directory. */
export class NewLogs {
  readonly #environment: LogEnvironment
  readonly #directories: readonly OpenDirectory[]
  readonly #partitionDirectories: PartitionDirectories
  readonly #owner: LogOwner
  readonly #choice: LogDirectoryChooser

  constructor(
    environment: LogEnvironment,
    directories: readonly OpenDirectory[],
    partitionDirectories: PartitionDirectories,
    owner: LogOwner,
  ) {
    this.#environment = environment
    this.#directories = directories
    this.#partitionDirectories = partitionDirectories
    this.#owner = owner
    this.#choice = new LogDirectoryChooser(directories)
  }

  get cordoned(): ReadonlySet<string> {
    return this.#choice.cordoned
  }

  cordon(paths: ReadonlySet<string>): void {
    this.#choice.cordoned = paths
  }

  /**
   * Chooses a log directory for a new partition and creates its log there. If that directory already has an entry
   * with the partition's name, tries another. Rejects like `openNewLog`.
   */
  async create(
    spec: PartitionSpec,
    { directoryId }: LogPlacement,
    logs: () => Iterable<Log>,
  ): Promise<Log> {
    const taken = new Set<OpenDirectory>()
    for (;;) {
      const directory = this.#choice.take(logs(), directoryId, taken)
      try {
        await this.#partitionDirectories.purgeStaleCheckpoints(directory.state)
        return await this.#partitionDirectories.withFreeName(directory.state, spec, () =>
          openNewLog(this.#environment, directory.state, spec, this.#owner),
        )
      } catch (error) {
        taken.add(directory)
        const isLast = this.#directories.every((it) => it.isOffline || taken.has(it))
        if (!(error instanceof LogPathOccupiedError) || isLast) throw error
      } finally {
        this.#choice.done(directory)
      }
    }
  }
}
