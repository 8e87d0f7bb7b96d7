import type { LogEnvironment } from '../environment.ts'
import {
  DELETE_DIRECTORY_SUFFIX,
  folderNameAside,
  FUTURE_DIRECTORY_SUFFIX,
} from '../files/names.ts'
import type { DirectoryState } from '../partition/directory-state.ts'
import type { Log, LogOwner } from '../partition/log.ts'
import type { LogSources } from '../types.ts'
import { failDirectory } from './fail-directory.ts'
import type { LogFolders } from './log-folders.ts'
import { openNewLog } from './open-new-log.ts'
import { type LeftDirectory, swapNames } from './swap-names.ts'

/** Makes copies of partitions, and puts them in their place or away. */
export class CopyKeeper {
  readonly #environment: LogEnvironment
  readonly #folders: LogFolders
  readonly #owner: LogOwner
  /** Undefined until the manager is started. */
  readonly #sources: () => LogSources | undefined

  constructor(
    environment: LogEnvironment,
    folders: LogFolders,
    owner: LogOwner,
    sources: () => LogSources | undefined,
  ) {
    this.#environment = environment
    this.#folders = folders
    this.#owner = owner
    this.#sources = sources
  }

  /** An empty log for the same partition in another directory. Rejects as `LogFolders.withFreeName`. */
  async open(log: Log, directory: DirectoryState): Promise<Log> {
    await this.#folders.forgetGone(directory)
    // A move that could never end is rejected at once.
    await this.#folders.withFreeName(directory, log, () => Promise.resolve())
    // A power cut must not leave the future log without its source.
    await this.#environment.disk.syncDirectory(log.core.identity.directory.path)
    const { topic, partition, topicId, config, logStartOffset } = log
    const id = this.#environment.random.uuid()
    const folder = folderNameAside(topic, partition, id, FUTURE_DIRECTORY_SUFFIX)
    const place = { topic, partition, topicId, config, folder }
    return openNewLog(this.#environment, directory, place, this.#owner, logStartOffset)
  }

  /** Lets go of a copy that is no longer wanted, and removes it. */
  async drop(copy: Log): Promise<void> {
    const path = await this.#folders.moveAside(copy, DELETE_DIRECTORY_SUFFIX)
    this.#folders.removeLater(path, copy.config.fileDeleteDelayMs)
  }

  /** Asks the controller to assign the replica to the copy's directory; true once it has (KIP-858). */
  isAssigned(log: Log, copy: Log): boolean {
    const sources = this.#sources()
    return sources !== undefined && (sources.assignMove?.(log, copy.directoryId) ?? true)
  }

  onMoveEnded(log: Log): void {
    this.#sources()?.onMoveEnded?.(log)
  }

  /**
   * Puts a copy in the place of its log, once `finish` has made it complete with appends standing still.
   * False where that has not come to an end: all is as before then. Rejects with the failure that took the
   * copy's directory offline.
   */
  async swapIn(log: Log, copy: Log, finish: () => Promise<boolean>): Promise<boolean> {
    const { directory: from } = log.core.identity
    let left: LeftDirectory | undefined
    const retired = await log.takeOver(copy, async () => {
      if (!(await finish())) return false
      if (copy.topicId !== log.topicId) await copy.claim(log.topicId)
      // A crash may leave both folders: each has to be in the checkpoints of its directory.
      await this.#writeHints(from)
      await this.#folders.writeHints(copy.core.identity.directory)
      left = await swapNames(this.#environment, this.#folders, log, copy)
      return true
    })
    if (retired === undefined || left === undefined) return false
    const { name, path } = log
    const { logger } = this.#environment
    logger.log('info', 'a partition has moved', { partition: name, from: from.path, path })
    if (left.failure === undefined) {
      for (const segment of retired) segment.moveTo(left.path)
      this.#folders.removeLater(left.path, log.config.fileDeleteDelayMs, retired)
    } else failDirectory(from, `${name} cannot leave it`, left.failure)
    await this.#writeHints(from)
    await this.#writeHints(log.core.identity.directory)
    return true
  }

  /** A failure has been told, or is that of a full disk: the next write of the file tries again. */
  async #writeHints(directory: DirectoryState): Promise<void> {
    await this.#folders.writeHints(directory).catch(() => undefined)
  }
}
