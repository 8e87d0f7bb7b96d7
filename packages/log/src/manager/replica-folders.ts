import { partitionName, ZERO_UUID } from '@samsa/base'
import type { LogEnvironment } from '../environment.ts'
import {
  LogFolderMissingError,
  LogOfflineError,
  LogPlaceTakenError,
  LogRivalsError,
} from '../errors.ts'
import { STRAY_DIRECTORY_SUFFIX } from '../files/names.ts'
import type { Log } from '../partition/log.ts'
import type { LogPlacement, PartitionPlaces, PlacedPartition, WithheldReplica } from '../types.ts'
import type { CopyKeeper } from './copy-keeper.ts'
import { orLose } from './fail-directory.ts'
import type { LoadedDirectory, LoadedFolder } from './load-directory.ts'
import type { LogFolders } from './log-folders.ts'
import type { OpenDirectory } from './open-directory.ts'
import type { PartitionMap } from './partition-map.ts'
import type { ReplicaMoves } from './replica-moves.ts'
import { decideReplica, type ReplicaDecision, type ReplicaFacts } from './replica-rule.ts'

export interface ReplicaFoldersOptions {
  readonly environment: LogEnvironment
  readonly directories: readonly OpenDirectory[]
  readonly folders: LogFolders
  readonly keeper: CopyKeeper
  readonly moves: ReplicaMoves
  readonly logs: PartitionMap
}

/** The directories of one partition, across all log directories. */
interface FoundReplica {
  readonly placed: PlacedPartition
  readonly folders: readonly LoadedFolder[]
  /** Paths of the partition's stray directories. */
  readonly strays: readonly string[]
}

type Offline = Extract<ReplicaDecision<Log>, { outcome: 'rivals' | 'leftover' | 'away' }>

/** Applies `decideReplica` at startup, and again for an offline replica when the ISR changes. */
export class ReplicaFolders {
  readonly #options: ReplicaFoldersOptions
  /** Offline replicas by partition name. Their logs stay open so that they keep their checkpoint entries. */
  readonly #withheld: Map<string, FoundReplica & { readonly decision: Offline }>
  #places: PartitionPlaces | undefined

  constructor(options: ReplicaFoldersOptions) {
    this.#options = options
    this.#withheld = new Map()
    this.#places = undefined
  }

  /**
   * Decides which directory is the replica for every assigned partition or, without `assignments`, for every partition
   * on disk.
   */
  async settle(
    loaded: readonly LoadedDirectory[],
    places: PartitionPlaces | undefined,
  ): Promise<void> {
    this.#places = places
    const folders = Map.groupBy(
      loaded.flatMap((directory) => directory.folders),
      ({ log }) => log.name,
    )
    const strays = loaded.flatMap((directory) => directory.strays)
    const straysById = Map.groupBy(strays, ({ topicId, partition }) => `${topicId} ${partition}`)
    const partitions = places?.all() ?? [...folders.values()].map(([one]) => unplaced(one!.log))
    for (const placed of partitions) {
      const { topic, topicId, partition } = placed
      await this.#settleAtStart({
        placed,
        folders: folders.get(partitionName(topic, partition)) ?? [],
        strays: straysById.get(`${topicId} ${partition}`)?.map(({ path }) => path) ?? [],
      })
    }
  }

  async #settleAtStart(found: FoundReplica): Promise<void> {
    const { logger } = this.#options.environment
    const { placed, folders, strays } = found
    const partition = nameOf(placed)
    const decision = await this.#apply(found)
    if (decision !== undefined) {
      this.#withheld.set(partition, { ...found, decision })
      // An unavailable log directory is logged once, not for each of its partitions.
      if (folders.length === 0 && !this.#isSurprise(placed, decision)) return
      logger.log('error', this.#errorOf(found, decision).message, { partition })
    } else if (strays.length > 0 && placed.isOnlyReplica) {
      const message =
        `${partition} has a stray directory, which is not used: ${strays.join(', ')}. To serve the stray ` +
        `instead, stop the node, move the directory ${partition} out of the log directories, and rename ` +
        `the stray to ${partition}`
      logger.log('warn', message, { partition })
    }
  }

  /**
   * Finds the log for a partition that has none in use. Returns undefined if an empty one should be created.
   * Rejects with `LogOfflineError` or `LogWithheldError`.
   */
  async resolve(
    wanted: Pick<PlacedPartition, 'topic' | 'topicId' | 'partition'>,
    { directoryId = ZERO_UUID, isHeldElsewhere = false, isNew }: LogPlacement,
  ): Promise<Log | undefined> {
    const name = nameOf(wanted)
    const foundId = this.#withheld.get(name)?.placed.topicId ?? ZERO_UUID
    // Since startup, the topic was recreated, or the replica was reassigned to another broker and back.
    if (isNew || (foundId !== ZERO_UUID && foundId !== wanted.topicId)) {
      for (const log of this.release(name)) await this.#setAside(log)
    }
    if (isNew) return undefined
    const withheld = this.#withheld.get(name)
    const placed = { ...wanted, directoryId, isOnlyReplica: false, ...withheld?.placed }
    const found = { folders: [], strays: [], ...withheld, placed: { ...placed, isHeldElsewhere } }
    const decision = await this.#apply(found)
    if (decision !== undefined) throw this.#errorOf(found, decision)
    return this.#options.logs.get(wanted.topic, wanted.partition)
  }

  /** Stops tracking an offline replica and returns its logs. */
  release(name: string): readonly Log[] {
    const folders = this.#withheld.get(name)?.folders ?? []
    this.#withheld.delete(name)
    return folders.map(({ log }) => log)
  }

  /**
   * Whether the partition is offline but may still have all its records, in a duplicate directory or an unavailable
   * log directory.
   */
  mayBeIntact(name: string): boolean {
    const outcome = this.#withheld.get(name)?.decision.outcome
    return outcome === 'rivals' || outcome === 'away'
  }

  *withheldLogs(): Generator<Log> {
    for (const { folders } of this.#withheld.values()) for (const { log } of folders) yield log
  }

  *withheld(): Generator<WithheldReplica> {
    for (const { decision, placed } of this.#withheld.values()) {
      if (!this.#isSurprise(placed, decision)) continue
      const away = decision.outcome === 'away' ? decision.directoryId : ZERO_UUID
      const { topicId, partition } = placed
      const directoryId = away === ZERO_UUID ? undefined : away
      yield { topicId, partition, directoryId, hasOnlyLeftovers: decision.outcome === 'leftover' }
    }
  }

  /** Returns false if the replica is offline only because a log directory that it may be assigned to is unavailable. */
  #isSurprise({ directoryId }: PlacedPartition, decision: Offline): boolean {
    if (decision.outcome !== 'away') return true
    return this.#directories().online.includes(directoryId)
  }

  #directories(placed?: PlacedPartition): ReplicaFacts<Log>['directories'] {
    const { directories } = this.#options
    const places = this.#places
    // A partition assigned after startup cannot have been in a dropped log directory.
    const isOld = placed && places?.byName(placed.topic, placed.partition) !== undefined
    return {
      online: directories.filter(({ isOffline }) => !isOffline).map(({ state }) => state.id),
      failed: directories.filter(({ isOffline }) => isOffline).map(({ state }) => state.id),
      missing: [...(places?.missing.keys() ?? [])],
      dropped: isOld === true ? [...places!.dropped.keys()] : [],
    }
  }

  /** Decides and acts. If the replica stays offline, no directory is changed and the decision is returned. */
  async #apply({ placed, folders, strays }: FoundReplica): Promise<Offline | undefined> {
    const logs = folders.filter(({ isFuture }) => !isFuture).map(({ log }) => log)
    const futures = folders.filter(({ isFuture }) => isFuture).map(({ log }) => log)
    const decision = decideReplica({
      ...placed,
      logs,
      futures,
      imported: folders.filter(({ isImported }) => isImported).map(({ log }) => log),
      hasStray: strays.length > 0,
      directories: this.#directories(placed),
    })
    if (decision.outcome !== 'create' && !('log' in decision)) return decision
    const log = decision.outcome === 'create' ? undefined : decision.log
    if (decision.outcome === 'promote' && !(await this.#promote(decision.log))) {
      return { outcome: 'leftover' }
    }
    this.#withheld.delete(nameOf(placed))
    if (log !== undefined) this.#options.logs.set(log)
    for (const other of [...logs, ...futures]) {
      if (other === log) continue
      if (other.isOffline || log?.isOffline === true) await other.abandon()
      else if (log === undefined || logs.includes(other)) await this.#setAside(other)
      else await orLose(other.core.identity.directory, () => this.#resumeMove(log, other))
    }
    return undefined
  }

  /** Returns false if the partition's name is taken by something else. */
  async #promote(future: Log): Promise<boolean> {
    const { environment, folders } = this.#options
    const { path } = future
    try {
      await orLose(future.core.identity.directory, () => folders.promote(future))
    } catch (error) {
      if (error instanceof LogPlaceTakenError) return false
      throw error
    }
    environment.logger.log(
      'warn',
      'promoted a future log because its source directory no longer exists',
      { path },
    )
    return true
  }

  async #setAside(log: Log): Promise<void> {
    const { environment, folders } = this.#options
    const { name: partition, path } = log
    await orLose(log.core.identity.directory, async () => {
      const to = await folders.moveAside(log, STRAY_DIRECTORY_SUFFIX)
      const message =
        'renamed a partition directory that is not the current replica to a stray; its data is kept'
      environment.logger.log('warn', message, { partition, path, to })
    })
  }

  async #resumeMove(log: Log, future: Log): Promise<void> {
    const { keeper, moves } = this.#options
    if (moves.has(log.name) || log.directoryId === future.directoryId) return keeper.drop(future)
    // A power failure may have left gaps in the unsynced part, so copy that part again.
    await future.truncateTo(future.recoveryPoint)
    moves.begin(log, future)
  }

  #errorOf({ placed, folders, strays }: FoundReplica, decision: Offline): Error {
    const name = nameOf(placed)
    const logs = folders.filter(({ isFuture }) => !isFuture).map(({ log }) => log)
    if (decision.outcome === 'rivals') return new LogRivalsError(name, logs)
    const paths = [...folders.map(({ log }) => log.path), ...strays]
    if (decision.outcome === 'leftover') return LogFolderMissingError.leftover(name, paths)
    const { directoryId } = decision
    const failed = this.#options.directories.find(
      ({ isOffline, state }) => isOffline && state.id === directoryId,
    )
    if (failed !== undefined) {
      return new LogOfflineError(name, `it may be in the failed log directory ${failed.path}`)
    }
    const { missing, dropped } = this.#places!
    const where = missing.get(directoryId) ?? dropped.get(directoryId)!
    return LogFolderMissingError.away(name, where, directoryId, paths)
  }
}

const nameOf = ({ topic, partition }: Pick<PlacedPartition, 'topic' | 'partition'>): string =>
  partitionName(topic, partition)

/** Without metadata, a partition has no assigned log directory and no other known replicas. */
function unplaced({ topic, topicId, partition }: Log): PlacedPartition {
  const directoryId = ZERO_UUID
  return { topic, topicId, partition, directoryId, isHeldElsewhere: false, isOnlyReplica: true }
}
