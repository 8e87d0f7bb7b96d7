import type { LogEnvironment } from '../environment.ts'
import { LogRivalsError } from '../errors.ts'
import { type LogFolder, STRAY_DIRECTORY_SUFFIX } from '../files/names.ts'
import type { Log } from '../partition/log.ts'
import type { PartitionPlaces } from '../types.ts'
import { chooseLog } from './choose-log.ts'
import type { CopyKeeper } from './copy-keeper.ts'
import { orLose } from './fail-directory.ts'
import type { LogFolders } from './log-folders.ts'
import type { PartitionMap } from './partition-map.ts'
import type { ReplicaMoves } from './replica-moves.ts'

/** What puts in order what a crash left, or somebody who moved folders. */
export interface SettleTools {
  readonly environment: LogEnvironment
  readonly folders: LogFolders
  readonly keeper: CopyKeeper
  readonly moves: ReplicaMoves
  /** A log that is not here may be in a directory that is lost. */
  readonly hasLostDirectory: boolean
  readonly places: PartitionPlaces
}

/** The logs of all directories as they are loaded: there may be more than one of a partition. */
export class FoundLogs {
  readonly #logs: PartitionMap
  /** By name; most partitions have one. */
  readonly #several: Map<string, Log[]>
  /** Copies that were being made when the node stopped. */
  readonly #copies: Log[]

  constructor(logs: PartitionMap) {
    this.#logs = logs
    this.#several = new Map()
    this.#copies = []
  }

  add(log: Log, { isFuture }: Pick<LogFolder, 'isFuture'>): void {
    if (isFuture) {
      this.#copies.push(log)
      return
    }
    const other = this.#logs.get(log.topic, log.partition)
    if (other === undefined) this.#logs.set(log)
    else this.#several.set(log.name, [...(this.#several.get(log.name) ?? [other]), log])
  }

  /** Once all are loaded. */
  async settle(tools: SettleTools): Promise<void> {
    for (const [name, logs] of this.#several) await this.#settleSeveral(name, logs, tools)
    for (const copy of this.#copies) {
      const { directory } = copy.core.identity
      await orLose(directory, () => this.#settleCopy(copy, tools))
    }
  }

  async #settleSeveral(name: string, logs: readonly Log[], tools: SettleTools): Promise<void> {
    const placed = tools.places.byName(logs[0]!.topic, logs[0]!.partition)
    const { kept, behind, rivals } = chooseLog(this.#inOrder(logs, tools), placed?.isHeldElsewhere)
    if (kept === undefined) this.hold(name, rivals, tools.environment)
    else this.#logs.set(kept)
    for (const log of behind) {
      const { directory } = log.core.identity
      await orLose(directory, () => this.#settleOvertaken(log, tools))
    }
  }

  /** The one first that lies where the metadata has the partition: of equals it is kept. */
  #inOrder(logs: readonly Log[], { places }: SettleTools): readonly Log[] {
    const { topic, partition } = logs[0]!
    const directoryId = places.byName(topic, partition)?.directoryId
    const rank = (log: Log): string => `${log.directoryId === directoryId ? 0 : 1} ${log.path}`
    return logs.toSorted((one, other) => (rank(one) < rank(other) ? -1 : 1))
  }

  /** The partition is not served: its logs stay open and as they are. */
  hold(name: string, rivals: readonly Log[], { logger }: Pick<LogEnvironment, 'logger'>): void {
    const { topic, partition } = rivals[0]!
    this.#logs.delete(topic, partition)
    this.#logs.setRivals(name, rivals)
    const error = new LogRivalsError(name, rivals)
    logger.log('error', error.message, { partition: name, paths: error.paths })
  }

  async #settleOvertaken(log: Log, { environment, folders }: SettleTools): Promise<void> {
    if (log.isOffline) return
    const { name, path } = log
    const to = await folders.moveAside(log, STRAY_DIRECTORY_SUFFIX)
    environment.logger.log('warn', 'of two logs of a partition the one behind is moved aside', {
      partition: name,
      path,
      to,
    })
  }

  /**
   * It goes on. Where its partition has no log at all, what was copied is the best there is; but not while
   * the log may come back.
   */
  async #settleCopy(copy: Log, tools: SettleTools): Promise<void> {
    const { environment, folders, keeper, moves, hasLostDirectory } = tools
    const log = this.#logs.get(copy.topic, copy.partition)
    const { path } = copy
    const mayComeBack =
      log === undefined && (hasLostDirectory || this.#logs.rivalsOf(copy.name).length > 0)
    if (copy.isOffline || log?.isOffline === true || mayComeBack) {
      environment.logger.log('warn', 'a copy waits until its partition is back', { path })
      await copy.abandon()
    } else if (log === undefined) {
      environment.logger.log('warn', 'a copy takes the place of its partition', { path })
      await folders.promote(copy)
      this.#logs.set(copy)
    } else if (moves.has(copy.name) || log.directoryId === copy.directoryId) {
      await keeper.drop(copy)
    } else {
      // A power cut may have left holes in what was not synced: that is copied again.
      await copy.truncateTo(copy.recoveryPoint)
      moves.begin(log, copy)
    }
  }
}
