import type { LogEnvironment } from '../environment.ts'
import { LogPlaceTakenError } from '../errors.ts'
import type { Log, LogOwner } from '../partition/log.ts'
import type { LogPlacement } from '../types.ts'
import { DirectoryChoice } from './directory-choice.ts'
import type { LogFolders } from './log-folders.ts'
import type { OpenDirectory } from './open-directory.ts'
import { openNewLog } from './open-new-log.ts'
import type { PartitionPlace } from './open-partition-log.ts'

/** Creates empty logs, each in a new partition directory. */
export class NewLogs {
  readonly #environment: LogEnvironment
  readonly #directories: readonly OpenDirectory[]
  readonly #folders: LogFolders
  readonly #owner: LogOwner
  readonly #choice: DirectoryChoice

  constructor(
    environment: LogEnvironment,
    directories: readonly OpenDirectory[],
    folders: LogFolders,
    owner: LogOwner,
  ) {
    this.#environment = environment
    this.#directories = directories
    this.#folders = folders
    this.#owner = owner
    this.#choice = new DirectoryChoice(directories)
  }

  get cordoned(): ReadonlySet<string> {
    return this.#choice.cordoned
  }

  cordon(paths: ReadonlySet<string>): void {
    this.#choice.cordoned = paths
  }

  /**
   * Creates a log in the best log directory, given all existing `logs`. If the partition's name is taken there,
   * another directory is tried. Rejects like `openNewLog`.
   */
  async make(
    place: PartitionPlace,
    { directoryId }: LogPlacement,
    logs: () => Iterable<Log>,
  ): Promise<Log> {
    const taken = new Set<OpenDirectory>()
    for (;;) {
      const directory = this.#choice.take(logs(), directoryId, taken)
      try {
        await this.#folders.forgetGone(directory.state)
        return await this.#folders.withFreeName(directory.state, place, () =>
          openNewLog(this.#environment, directory.state, place, this.#owner),
        )
      } catch (error) {
        taken.add(directory)
        const isLast = this.#directories.every((it) => it.isOffline || taken.has(it))
        if (!(error instanceof LogPlaceTakenError) || isLast) throw error
      } finally {
        this.#choice.done(directory)
      }
    }
  }
}
