import { partitionName } from '@samsa/base'
import type { LogEnvironment } from '../environment.ts'
import { LogPlaceTakenError, LogPostponedError } from '../errors.ts'
import { type FolderSuffix, folderNameAside, STRAY_DIRECTORY_SUFFIX } from '../files/names.ts'
import { partitionFiles } from '../files/partition-folder.ts'
import { relocate } from '../partition/adopt-files.ts'
import type { DirectoryState } from '../partition/directory-state.ts'
import type { Log } from '../partition/log.ts'
import type { Segment } from '../segment/segment.ts'
import type { DirectoryCheckpoints } from './directory-checkpoints.ts'
import type { DirectoryFiles } from './directory-files.ts'
import { asFailureOf } from './fail-directory.ts'
import { removeDirectoryTree } from './remove-directory.ts'

type NamedPartition = Pick<Log, 'topic' | 'partition'>

/** Names of partitions' directories, and what checkpoints say of them. */
export class LogFolders {
  readonly #environment: LogEnvironment
  readonly #files: readonly DirectoryFiles[]
  /**
   * Where checkpoints may still tell of partitions that are gone, since there was no room for new ones. The
   * number grows with each that goes: what was being written by then may not know it.
   */
  readonly #stale: Map<DirectoryState, number>
  #goneCount: number
  /** Folder names that are being given out, in lower case. */
  readonly #naming: Map<string, Promise<void>>

  constructor(environment: LogEnvironment, files: readonly DirectoryFiles[]) {
    this.#environment = environment
    this.#files = files
    this.#stale = new Map()
    this.#goneCount = 0
    this.#naming = new Map()
  }

  /** Undefined for a directory that holds no partitions. */
  filesOf(directory: DirectoryState): DirectoryFiles | undefined {
    return this.#files.find((files) => files.directory.state === directory)
  }

  /** What the next start believes of the partitions in a directory. Nothing where it is lost. */
  async writeHints(directory: DirectoryState): Promise<void> {
    const files = this.filesOf(directory)
    if (files === undefined || directory.isOffline) return
    const gone = this.#stale.get(directory)
    await files.write('recoveryPoints')
    await files.write('logStartOffsets')
    await files.write('firstDirtyOffsets')
    await files.write('highWatermarks')
    if (this.#stale.get(directory) === gone) this.#stale.delete(directory)
  }

  /**
   * Before a partition is made in the directory: it must not be taken for one of its name that was there.
   * Rejects as `writeHints`.
   */
  async forgetGone(directory: DirectoryState): Promise<void> {
    if (this.#stale.has(directory)) await this.writeHints(directory)
  }

  /** Something is gone. On a full disk that must not wait: it is what makes room. */
  async #noteGone(directory: DirectoryState): Promise<void> {
    this.#goneCount += 1
    this.#stale.set(directory, this.#goneCount)
    try {
      await this.writeHints(directory)
    } catch (error) {
      if (!(error instanceof LogPostponedError)) throw error
      this.#environment.logger.log('warn', 'checkpoints are cleared later', { error })
    }
  }

  /**
   * A crash may have come between the rename of a deleted partition and its checkpoints: what they
   * say of it must not be taken for what a later topic of that name has written.
   */
  async forgetAbsent(
    directory: DirectoryState,
    checkpoints: DirectoryCheckpoints,
    logs: Iterable<Log>,
  ): Promise<void> {
    const present = new Set<string>()
    for (const log of logs) {
      if (log.core.identity.directory === directory) present.add(log.name)
    }
    const { recoveryPoints, logStartOffsets, firstDirtyOffsets, highWatermarks } = checkpoints
    const files = [recoveryPoints, logStartOffsets, firstDirtyOffsets, highWatermarks]
    const names = files.flatMap((at) => [...at.keys()])
    if (!names.every((name) => present.has(name))) await this.#noteGone(directory)
  }

  /**
   * Ends a log and gives its directory another name, which is returned. Resolves once the checkpoints
   * have forgotten it, or `forgetGone` knows that they have to.
   */
  async moveAside(log: Log, suffix: FolderSuffix): Promise<string> {
    const { disk, random } = this.#environment
    await log.retire()
    const { directory, path } = log.core.identity
    const name = folderNameAside(log.topic, log.partition, random.uuid(), suffix)
    const aside = `${directory.path}/${name}`
    await disk.rename(path, aside)
    await disk.syncDirectory(directory.path)
    await this.#noteGone(directory)
    return aside
  }

  /**
   * Runs `work`, which gives a folder of `directory` the name of a partition that has no log there. Rejects with
   * `LogPlaceTakenError`, another `LogPostponedError` or the failure of the directory.
   */
  async withFreeName<Value>(
    directory: DirectoryState,
    named: NamedPartition,
    work: () => Promise<Value>,
  ): Promise<Value> {
    // A file system may ignore case: topics that differ only in case must not both find the name free.
    const key = partitionName(named.topic, named.partition).toLowerCase()
    while (this.#naming.has(key)) await this.#naming.get(key)
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#naming.set(key, promise)
    try {
      await this.#freeName(directory, named).catch((error: unknown) => {
        throw asFailureOf(directory, partitionName(named.topic, named.partition), error)
      })
      return await work()
    } finally {
      this.#naming.delete(key)
      resolve()
    }
  }

  /** A folder that was not loaded is never adopted: it becomes a stray. */
  async #freeName({ path }: DirectoryState, { topic, partition }: NamedPartition): Promise<void> {
    const { disk, logger, random } = this.#environment
    const name = partitionName(topic, partition)
    const from = `${path}/${name}`
    if ((await disk.status(from)) === undefined) return
    const names = await disk.list(path)
    if (!names.includes(name)) {
      const twin = names.find((other) => other.toLowerCase() === name.toLowerCase())
      throw new LogPlaceTakenError(from, twin)
    }
    const files = await partitionFiles(disk, from)
    if (files === undefined) throw new LogPlaceTakenError(from)
    if (files.length === 0) return disk.removeDirectory(from)
    const to = `${path}/${folderNameAside(topic, partition, random.uuid(), STRAY_DIRECTORY_SUFFIX)}`
    await disk.rename(from, to)
    await disk.syncDirectory(path)
    logger.log('warn', 'a stray partition was moved aside and is kept', { path: from, to })
  }

  /** A future log takes the name of its partition. Rejects as `withFreeName`, or with `DiskError`. */
  promote(copy: Log): Promise<void> {
    const { disk } = this.#environment
    const { directory, path } = copy.core.identity
    const place = `${directory.path}/${copy.name}`
    return this.withFreeName(directory, copy, async () => {
      await disk.rename(path, place)
      await disk.syncDirectory(directory.path)
      relocate(copy.core, place)
    })
  }

  /** With the segments that readers may still have open. */
  removeLater(path: string, delayMs: number, segments: readonly Segment[] = []): void {
    const { clock, disk, logger, wheel } = this.#environment
    const remove = async (): Promise<void> => {
      for (const segment of segments) await segment.close()
      await removeDirectoryTree(disk, path)
    }
    wheel.schedule(clock.monotonicMs() + delayMs, () => {
      remove().catch((error: unknown) => {
        logger.log('warn', 'cannot remove a deleted partition', { path, error })
      })
    })
  }
}
