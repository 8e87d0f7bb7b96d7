import { DiskError, SerialQueue } from '@samsa/base'
import {
  covers,
  type LostRange,
  readLostRanges,
  writeLostRanges,
} from '../checkpoint/lost-records-file.ts'
import type { LogEnvironment } from '../environment.ts'
import { LogRepairUnfinishedError } from '../errors.ts'
import { isDiskFault, isFullDisk } from '../files/disk-faults.ts'
import { LOST_RECORDS_FILE } from '../files/names.ts'
import type { DirectoryState } from '../partition/directory-state.ts'
import { failDirectory } from './fail-directory.ts'

interface StoredRange extends LostRange {
  /** Path of the log directory in whose file the range is listed. */
  readonly directory: string
}

/**
 * The offsets that this broker's replicas have lost. They are kept in each log directory's `lost-records` file,
 * because the evidence of a loss disappears once the broker runs.
 *
 * | state | event | next state |
 * | --- | --- | --- |
 * | none | startup finds a loss in a partition's only replica | `lost` |
 * | none | startup finds a loss in one of several replicas | `pending` |
 * | `repaired` | startup | `pending`, or none for the only replica |
 * | `pending` | the replica joins the ISR as a follower | none |
 * | `pending` | the replica becomes the leader without the records | `lost` |
 * | `lost` | an administrator deletes the file | none |
 * | any | the replica is deleted | none |
 */
export class LostRecords {
  readonly #environment: Pick<LogEnvironment, 'disk' | 'logger'>
  readonly #byPartition = new Map<string, readonly StoredRange[]>()
  /** Log directories whose file differs from the ranges in memory. */
  readonly #unsaved = new Set<string>()
  /** The log directories whose file has been read. Writing another's would drop the ranges that it lists. */
  readonly #directories = new Map<string, DirectoryState>()
  readonly #work = new SerialQueue()
  #isClosed = false

  constructor(environment: Pick<LogEnvironment, 'disk' | 'logger'>) {
    this.#environment = environment
  }

  get partitions(): readonly string[] {
    return [...this.#byPartition.keys()]
  }

  /** Returns the lost offsets of a partition, in every state. */
  all(partition: string): readonly LostRange[] {
    return this.#byPartition.get(partition) ?? []
  }

  /** Returns the lost offsets of a partition that another replica may still restore. */
  pending(partition: string): readonly LostRange[] {
    return this.#byPartition.get(partition)?.filter(({ state }) => state === 'pending') ?? []
  }

  /** Returns the lost offsets of a partition that `samsa log repair` has not accepted. */
  unrepaired(partition: string): readonly LostRange[] {
    return this.#byPartition.get(partition)?.filter(({ state }) => state !== 'repaired') ?? []
  }

  /** Returns a partition's lost offsets that have a known end and are not assigned again, including repaired ones. */
  gapsOf(partition: string): LostRange[] {
    return this.#byPartition.get(partition)?.filter(({ isGap, to }) => isGap && to < Infinity) ?? []
  }

  /** Reads a log directory's file. Rejects with `DiskError`. */
  async load(directoryState: DirectoryState): Promise<void> {
    const directory = directoryState.path
    for (const range of await readLostRanges(this.#environment.disk, directory)) {
      // A node starts after an unfinished repair only if the partition's directory has been removed.
      const state = range.state === 'repairing' ? 'repaired' : range.state
      this.#append({ ...range, state, directory })
    }
    this.#directories.set(directory, directoryState)
  }

  /** Adds a loss. Returns false if `samsa log repair` has accepted it already. */
  add(directory: string, range: LostRange): boolean {
    const known = (this.#byPartition.get(range.partition) ?? []).filter((it) => covers(it, range))
    if (known.some(({ state }) => state === 'repaired')) return false
    if (known.some(({ state, isGap }) => state === range.state && isGap === range.isGap))
      return true
    this.#append({ ...range, directory })
    this.#unsaved.add(directory)
    return true
  }

  /** Replaces each range of a partition, or removes it if the callback returns undefined. Resolves once saved. */
  update(partition: string, change: (range: LostRange) => LostRange | undefined): Promise<void> {
    const ranges = this.#byPartition.get(partition)
    // An earlier update may have removed the ranges, and still be writing.
    if (ranges === undefined) return this.save()
    this.#byPartition.delete(partition)
    for (const range of ranges) {
      const changed = change(range)
      if (changed !== range) this.#unsaved.add(range.directory)
      if (changed !== undefined) this.#append({ ...changed, directory: range.directory })
    }
    return this.save()
  }

  /** Returns the losses in a log directory that no replica will restore, and that no administrator has accepted. */
  async list(directory: string): Promise<readonly LostRange[]> {
    await this.save()
    await this.#work.run(() => this.#logDiskError(directory, () => this.#dropAccepted(directory)))
    return this.#rangesIn(directory).filter(({ state }) => state === 'lost')
  }

  /** Drops the losses whose file an administrator has deleted. Call periodically: producers' retries wait for that. */
  async checkAccepted(): Promise<void> {
    if (this.#byPartition.size === 0) return
    for (const [path, { isOffline }] of this.#directories) {
      if (!isOffline) await this.#work.run(() => this.#dropAccepted(path))
    }
  }

  /**
   * Writes the files that have changed. A disk fault takes the log directory offline. On a full disk the next call
   * tries again, unless the write is required.
   */
  save({ isRequired = false }: { readonly isRequired?: boolean } = {}): Promise<void> {
    if (this.#isClosed) return Promise.resolve()
    return this.#work.run(async () => {
      for (const directory of [...this.#unsaved]) {
        const state = this.#directories.get(directory)
        if (state === undefined) continue
        this.#unsaved.delete(directory)
        const error = await this.#logDiskError(directory, () =>
          writeLostRanges(this.#environment.disk, directory, this.#rangesIn(directory)),
        )
        if (isDiskFault(error) && (isRequired || !isFullDisk(error))) {
          failDirectory(state, `failed to write ${LOST_RECORDS_FILE}`, error)
        }
      }
    })
  }

  /** Resolves once no write is in flight. */
  close(): Promise<void> {
    this.#isClosed = true
    return this.#work.idle()
  }

  async #dropAccepted(directory: string): Promise<void> {
    const ranges = new Set<LostRange>(this.#rangesIn(directory))
    if (ranges.size === 0 || this.#unsaved.has(directory)) return
    const path = `${directory}/${LOST_RECORDS_FILE}`
    if ((await this.#environment.disk.status(path)) !== undefined) return
    for (const partition of this.partitions) {
      void this.update(partition, (it) => (ranges.has(it) && it.state === 'lost' ? undefined : it))
    }
  }

  async #logDiskError(
    directory: string,
    work: () => Promise<void>,
  ): Promise<DiskError | undefined> {
    try {
      await work()
      return undefined
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      this.#unsaved.add(directory)
      this.#environment.logger.log('warn', 'failed to update the list of lost records', { error })
      return error
    }
  }

  #rangesIn(directory: string): readonly StoredRange[] {
    return [...this.#byPartition.values()].flat().filter((range) => range.directory === directory)
  }

  #append(range: StoredRange): void {
    const { partition } = range
    this.#byPartition.set(partition, [...(this.#byPartition.get(partition) ?? []), range])
  }
}

/** Call before a log directory's partitions are loaded. Rejects with `LogRepairUnfinishedError` or `DiskError`. */
export async function checkRepairsFinished(
  { disk }: Pick<LogEnvironment, 'disk'>,
  directory: string,
): Promise<void> {
  for (const { partition, state } of await readLostRanges(disk, directory)) {
    if (state === 'repairing' && (await disk.status(`${directory}/${partition}`)) !== undefined) {
      throw new LogRepairUnfinishedError(disk.absolutePath(directory), partition)
    }
  }
}
