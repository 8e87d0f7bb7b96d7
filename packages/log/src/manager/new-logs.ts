import { type Uuid, ZERO_UUID } from '@samsa/base'
import type { LogEnvironment } from '../environment.ts'
import { LogOfflineError, LogPlaceTakenError, LogTopicIdMismatchError } from '../errors.ts'
import { isReservedDirectory } from '../meta/meta-properties.ts'
import type { Log, LogOwner } from '../partition/log.ts'
import type { LogPlacement, PartitionPlaces } from '../types.ts'
import { DirectoryChoice } from './directory-choice.ts'
import type { LogFolders } from './log-folders.ts'
import type { OpenDirectory } from './open-directory.ts'
import { openNewLog } from './open-new-log.ts'
import type { PartitionPlace } from './open-partition-log.ts'

/** Makes logs that are not there, where none can be that is only away. */
export class NewLogs {
  readonly #environment: LogEnvironment
  readonly #directories: readonly OpenDirectory[]
  readonly #folders: LogFolders
  readonly #owner: LogOwner
  readonly #choice: DirectoryChoice
  /** Directories that partitions lie in and that are not here. */
  missing: PartitionPlaces['missing']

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
    this.missing = new Map()
  }

  get cordoned(): ReadonlySet<string> {
    return this.#choice.cordoned
  }

  cordon(paths: ReadonlySet<string>): void {
    this.#choice.cordoned = paths
  }

  /**
   * An empty log must not take the place of one that may be on a disk that is lost, or not mounted. Throws
   * `LogOfflineError`.
   */
  ensureNotElsewhere(name: string, placement: LogPlacement): void {
    const { isNew, isHeldElsewhere = false, directoryId = ZERO_UUID } = placement
    if (isNew) return
    const lost = this.#directories.find(({ isOffline }) => isOffline)
    if (lost !== undefined) {
      throw new LogOfflineError(name, `it may lie in ${lost.path}, which is lost`)
    }
    if (isHeldElsewhere) return
    const where = this.missing.get(directoryId) ?? this.#anyMissing(directoryId)
    if (where !== undefined) throw new LogOfflineError(name, `it lies in ${where}, which is away`)
  }

  /** Where the metadata does not know in which directory a partition lies. */
  #anyMissing(directoryId: Uuid): string | undefined {
    return isReservedDirectory(directoryId) ? this.missing.values().next().value : undefined
  }

  /**
   * Among `logs`, all that there are. Where something else has the partition's name, another directory gets
   * it. Rejects as `openNewLog`.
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
        return await this.#open(directory, place, logs)
      } catch (error) {
        taken.add(directory)
        const isLast = this.#directories.every((it) => it.isOffline || taken.has(it))
        if (!(error instanceof LogPlaceTakenError) || isLast) throw error
      } finally {
        this.#choice.done(directory)
      }
    }
  }

  async #open(
    { state }: OpenDirectory,
    place: PartitionPlace,
    logs: () => Iterable<Log>,
  ): Promise<Log> {
    try {
      return await openNewLog(this.#environment, state, place, this.#owner)
    } catch (error) {
      if (!(error instanceof LogTopicIdMismatchError)) throw error
      for (const { path } of logs()) if (path === error.path) throw error
      // Of another topic of that name, and not in use.
      await this.#folders.moveFolderAside(state, place)
      return openNewLog(this.#environment, state, place, this.#owner)
    }
  }
}
