import { offset, partitionName } from '@samsa/base'
import type { LogConfig } from '../config.ts'
import type { LogEnvironment } from '../environment.ts'
import { extentText } from '../errors.ts'
import { DELETE_DIRECTORY_SUFFIX } from '../files/names.ts'
import { partitionFiles } from '../files/partition-folder.ts'
import { isReservedDirectory } from '../meta/meta-properties.ts'
import type { Log, LogOwner } from '../partition/log.ts'
import type { PartitionPlaces, PlacedPartition } from '../types.ts'
import { chooseLog, hasAllOf } from './choose-log.ts'
import { orLose } from './fail-directory.ts'
import type { FoundLogs } from './found-logs.ts'
import type { SpareFolder } from './load-directory.ts'
import type { LogFolders } from './log-folders.ts'
import { openInDirectory } from './open-partition-log.ts'
import type { PartitionMap } from './partition-map.ts'

/** Names that one line tells. */
const NAMES_TOLD_MAX = 20

export interface FolderClaimsTools {
  readonly environment: LogEnvironment
  readonly folders: LogFolders
  readonly owner: LogOwner
  readonly places: PartitionPlaces
  readonly logs: PartitionMap
  readonly found: FoundLogs
  /** One of the settings. */
  readonly hasLostDirectory: boolean
  readonly configOf: (topic: string) => LogConfig
}

/**
 * Folders that are not called as their partition is: strays of an earlier start, and what somebody has
 * renamed or copied. The id in them says which partition they hold.
 *
 * | in the partition's place | becomes of them |
 * | --- | --- |
 * | nothing, or a log that never had a record | the one that has all the others have takes the place |
 * | a log with records | they stay, and people are told of records that the log lacks |
 * | a disk that is away | they stay |
 */
export class FolderClaims {
  readonly #tools: FolderClaimsTools

  constructor(tools: FolderClaimsTools) {
    this.#tools = tools
  }

  async settle(folders: readonly SpareFolder[]): Promise<void> {
    const { environment, places } = this.#tools
    const byName = Map.groupBy(folders, ({ topicId, partition }) => {
      const placed = places.byId(topicId, partition)
      return placed === undefined ? '' : partitionName(placed.topic, partition)
    })
    const kept = [...(byName.get('') ?? [])]
    for (const [name, claimants] of byName) {
      if (name !== '' && !(await this.#settlePartition(name, claimants))) kept.push(...claimants)
    }
    if (kept.length === 0) return
    const message = 'folders of partitions that are not in use are here, and are kept'
    environment.logger.log('info', message, { count: kept.length, folders: namesOf(kept) })
  }

  /** False where all of them stay. */
  async #settlePartition(name: string, folders: readonly SpareFolder[]): Promise<boolean> {
    const { environment, found, logs, places } = this.#tools
    const { topicId, partition } = folders[0]!
    const placed = places.byId(topicId, partition)!
    const log = logs.get(placed.topic, partition)
    const isInUse = log !== undefined && log.logEndOffset > 0
    if (!isInUse && !this.#isPlaceFree(name, placed, log)) return false

    const open = await this.#openWritten(placed, folders)
    if (isInUse) this.#tellLacking(log, [...open.keys()])
    const choice =
      isInUse || open.size === 0 ? undefined : chooseLog([...open.keys()], placed.isHeldElsewhere)
    const rivals = choice?.rivals ?? []
    for (const one of open.keys()) if (!rivals.includes(one)) await one.abandon()
    if (choice?.kept !== undefined) return this.#putBack(name, placed, open.get(choice.kept)!)
    if (rivals.length === 0) return false
    await this.#makeRoom(log)
    found.hold(name, rivals, environment)
    return true
  }

  /** What is on a disk that is away counts more than what was moved aside. */
  #isPlaceFree(name: string, { directoryId }: PlacedPartition, log: Log | undefined): boolean {
    const { hasLostDirectory, logs, places } = this.#tools
    if (log !== undefined) return true
    if (hasLostDirectory || logs.rivalsOf(name).length > 0) return false
    if (places.missing.has(directoryId)) return false
    return !isReservedDirectory(directoryId) || places.missing.size === 0
  }

  /** Those that ever had a record. */
  async #openWritten(
    placed: PlacedPartition,
    folders: readonly SpareFolder[],
  ): Promise<ReadonlyMap<Log, SpareFolder>> {
    const open = new Map<Log, SpareFolder>()
    for (const folder of folders) {
      await orLose(folder.directory.state, async () => {
        const isCleanStop = folder.directory.cleanShutdown !== null
        const log = await this.#open(placed, folder, isCleanStop)
        if (log.logEndOffset > 0) open.set(log, folder)
        else await log.abandon()
      })
    }
    return open
  }

  #open(placed: PlacedPartition, from: SpareFolder, isCleanStop: boolean): Promise<Log> {
    const { configOf, environment, owner } = this.#tools
    const { topic, topicId } = placed
    const { directory, name: folder, partition } = from
    const place = { topic, partition, topicId, config: configOf(topic), folder, foundId: topicId }
    const hints = {
      isContiguous: false,
      isCleanStop,
      recoveryPoint: offset(0),
      logStartOffset: offset(0),
      slots: directory.recoveries,
    }
    return openInDirectory(environment, directory.state, place, hints, owner)
  }

  /** It is served as it is: whoever set the others aside, records may be missed. */
  #tellLacking(log: Log, others: readonly Log[]): void {
    const lacking = others.filter((other) => !hasAllOf(log, other))
    if (lacking.length === 0) return
    const { name: partition, path } = log
    const message =
      `${partition} is served from ${extentText(log)} and lacks records that are in ` +
      `${lacking.map(extentText).join(' and ')}. To have those instead, stop the node, move ${path} out of ` +
      'the log directories, and start it again.'
    const paths = lacking.map((other) => other.path)
    this.#tools.environment.logger.log('warn', message, { partition, paths })
  }

  async #putBack(name: string, placed: PlacedPartition, folder: SpareFolder): Promise<boolean> {
    const { environment, folders, logs } = this.#tools
    const { state, path } = folder.directory
    const place = `${path}/${name}`
    const inPlace = logs.get(placed.topic, folder.partition)
    if (inPlace?.path !== place && (await environment.disk.status(place)) !== undefined) {
      if ((await partitionFiles(environment.disk, place))?.length !== 0) return false
    }
    await this.#makeRoom(inPlace)
    await orLose(state, async () => {
      // Nobody knows in what state it was set aside: all of it is checked.
      const log = await this.#open(placed, folder, false)
      await folders.promote(log)
      logs.set(log)
      const records = log.logEndOffset - log.logStartOffset
      const message = 'a partition that lay here under another name is in its place again'
      const told = { partition: name, from: `${path}/${folder.name}`, path: log.path, records }
      environment.logger.log('warn', message, told)
    })
    return !state.isOffline
  }

  /** A log without records goes. */
  async #makeRoom(empty: Log | undefined): Promise<void> {
    if (empty === undefined) return
    const { folders, logs } = this.#tools
    logs.delete(empty.topic, empty.partition)
    const { directory } = empty.core.identity
    await orLose(directory, async () => {
      const path = await folders.moveAside(empty, DELETE_DIRECTORY_SUFFIX)
      folders.removeLater(path, empty.config.fileDeleteDelayMs)
    })
  }
}

export function namesOf(folders: readonly SpareFolder[]): string {
  const names = folders.slice(0, NAMES_TOLD_MAX).map(({ name }) => name)
  const more = folders.length - names.length
  return names.join(', ') + (more > 0 ? ` and ${more} more` : '')
}
