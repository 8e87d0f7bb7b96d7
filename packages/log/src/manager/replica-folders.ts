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

/** The folders of one partition, in all log directories. */
interface FoundReplica {
  readonly placed: PlacedPartition
  readonly folders: readonly LoadedFolder[]
  /** Paths. */
  readonly strays: readonly string[]
}

type Offline = Extract<ReplicaDecision<Log>, { outcome: 'rivals' | 'leftover' | 'away' }>

/** Carries out `decideReplica`: at start, and again for an offline replica when the ISR has changed. */
export class ReplicaFolders {
  readonly #options: ReplicaFoldersOptions
  /** By partition name. Their logs stay open, so that they keep their entries in the checkpoints. */
  readonly #withheld: Map<string, FoundReplica & { readonly decision: Offline }>
  #places: PartitionPlaces | undefined

  constructor(options: ReplicaFoldersOptions) {
    this.#options = options
    this.#withheld = new Map()
    this.#places = undefined
  }

  /** Decides for every partition of `places`; without `places`, for every partition that has a folder. */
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
      // A directory that is away is logged once for all of its partitions.
      if (folders.length === 0 && !this.#isSurprise(placed, decision)) return
      logger.log('error', this.#errorOf(found, decision).message, { partition })
    } else if (strays.length > 0 && placed.isOnlyReplica) {
      const message =
        `${partition} has a stray folder, which is not used: ${strays.join(', ')}. To serve the stray instead, ` +
        `stop the node, move the folder ${partition} out of the log directories, and rename the stray to ${partition}`
      logger.log('warn', message, { partition })
    }
  }

  /**
   * The log of a partition that has none in use, or undefined if an empty one is to be created. Rejects with
   * `LogOfflineError` or `LogWithheldError`.
   */
  async resolve(
    wanted: Pick<PlacedPartition, 'topic' | 'topicId' | 'partition'>,
    { directoryId = ZERO_UUID, isHeldElsewhere = false, isNew }: LogPlacement,
  ): Promise<Log | undefined> {
    const name = nameOf(wanted)
    const foundId = this.#withheld.get(name)?.placed.topicId ?? ZERO_UUID
    // The topic was recreated, or the replica reassigned away and back, since the start.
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

  /** Forgets an offline replica, and returns its logs. */
  release(name: string): readonly Log[] {
    const folders = this.#withheld.get(name)?.folders ?? []
    this.#withheld.delete(name)
    return folders.map(({ log }) => log)
  }

  /** True if the partition is offline for folders or directories that may still have all of its records. */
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

  /** False if the replica is offline only because a directory that may be its own is away. */
  #isSurprise({ directoryId }: PlacedPartition, decision: Offline): boolean {
    if (decision.outcome !== 'away') return true
    return this.#directories().online.includes(directoryId)
  }

  #directories(placed?: PlacedPartition): ReplicaFacts<Log>['directories'] {
    const { directories } = this.#options
    const places = this.#places
    // A partition that was assigned after the start was never in a directory that is gone.
    const isOld = placed && places?.byName(placed.topic, placed.partition) !== undefined
    return {
      online: directories.filter(({ isOffline }) => !isOffline).map(({ state }) => state.id),
      failed: directories.filter(({ isOffline }) => isOffline).map(({ state }) => state.id),
      missing: [...(places?.missing.keys() ?? [])],
      dropped: isOld === true ? [...places!.dropped.keys()] : [],
    }
  }

  /** Resolves with the decision if the replica stays offline; no folder is changed then. */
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

  /** False if something else has the partition's name. */
  async #promote(future: Log): Promise<boolean> {
    const { environment, folders } = this.#options
    const { path } = future
    try {
      await orLose(future.core.identity.directory, () => folders.promote(future))
    } catch (error) {
      if (error instanceof LogPlaceTakenError) return false
      throw error
    }
    environment.logger.log('warn', 'promoted a future log: its source folder is gone', { path })
    return true
  }

  async #setAside(log: Log): Promise<void> {
    const { environment, folders } = this.#options
    const { name: partition, path } = log
    await orLose(log.core.identity.directory, async () => {
      const to = await folders.moveAside(log, STRAY_DIRECTORY_SUFFIX)
      const message = 'a folder that is not the replica was renamed to a stray and is kept'
      environment.logger.log('warn', message, { partition, path, to })
    })
  }

  async #resumeMove(log: Log, future: Log): Promise<void> {
    const { keeper, moves } = this.#options
    if (moves.has(log.name) || log.directoryId === future.directoryId) return keeper.drop(future)
    // A power cut may have left holes in what was not synced: that is copied again.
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
      return new LogOfflineError(name, `it may lie in ${failed.path}, which is lost`)
    }
    const { missing, dropped } = this.#places!
    const where = missing.get(directoryId) ?? dropped.get(directoryId)!
    return LogFolderMissingError.away(name, where, directoryId, paths)
  }
}

const nameOf = ({ topic, partition }: Pick<PlacedPartition, 'topic' | 'partition'>): string =>
  partitionName(topic, partition)

/** Without metadata no directory is named and no other broker is known. */
function unplaced({ topic, topicId, partition }: Log): PlacedPartition {
  const directoryId = ZERO_UUID
  return { topic, topicId, partition, directoryId, isHeldElsewhere: false, isOnlyReplica: true }
}
