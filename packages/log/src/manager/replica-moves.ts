import type { LogEnvironment } from '../environment.ts'
import { ByteThrottle } from '../job/byte-throttle.ts'
import { Slots } from '../job/slots.ts'
import { type MoveEnd, ReplicaMove } from '../move/replica-move.ts'
import type { DirectoryState } from '../partition/directory-state.ts'
import type { Log } from '../partition/log.ts'
import { Serial } from '../partition/serial.ts'
import type { CopyKeeper } from './copy-keeper.ts'

export interface MoveLimits {
  /** Partitions that are copied side by side. */
  readonly movesMax: number
  /** Of all copies together. */
  copiedBytesPerSecondMax(): number
}

/** The partitions that are on their way to another log directory, with at most one copy of each. */
export class ReplicaMoves {
  readonly #environment: LogEnvironment
  readonly #keeper: CopyKeeper
  readonly #throttle: ByteThrottle
  readonly #slots: Slots
  readonly #moves: Map<string, ReplicaMove>
  /** Orders are carried out one after the other: a later one finds what the earlier ones left. */
  readonly #orders: Serial

  constructor(environment: LogEnvironment, keeper: CopyKeeper, limits: MoveLimits) {
    const { clock } = environment
    this.#environment = environment
    this.#keeper = keeper
    this.#throttle = new ByteThrottle(clock, () => limits.copiedBytesPerSecondMax())
    this.#slots = new Slots(() => limits.movesMax)
    this.#moves = new Map()
    this.#orders = new Serial()
  }

  has(name: string): boolean {
    return this.#moves.has(name)
  }

  /** The copies, as far as they are; one that has taken its partition's place is none any more. */
  *copies(): Generator<Log> {
    for (const { copy } of this.#moves.values()) if (!copy.core.isClosed) yield copy
  }

  /**
   * The log is to lie in `directory`: it is copied there in the background, and an earlier order for
   * another directory ends. Resolves once there is a place for the copy. Rejects with `DiskError`.
   */
  order(log: Log, directory: DirectoryState): Promise<void> {
    return this.#orders.run(async () => {
      if (this.#moves.get(log.name)?.copy.core.identity.directory === directory) return
      await this.#end(log.name)
      if (log.core.identity.directory === directory) return
      this.begin(log, await this.#keeper.open(log, directory))
    })
  }

  /** Copies on from where the copy ends. The log is not cleaned until it has moved. */
  begin(log: Log, copy: Log): void {
    const move = new ReplicaMove(this.#environment, log, copy, this.#throttle, this.#keeper)
    this.#moves.set(log.name, move)
    void this.#slots.run(() => move.run())
    void move.ended.then((end) => this.#ended(move, end))
  }

  /** What lies on a disk that was not lost is gone on with at the next start. */
  async #ended(move: ReplicaMove, end: MoveEnd): Promise<void> {
    if (end === 'stopped') return
    this.#forget(move)
    if (end === 'swapped') return
    const { name } = move.log
    const { logger } = this.#environment
    logger.log('error', 'a partition is not moved: a log directory is lost', { partition: name })
    await move.copy.abandon().catch(() => undefined)
  }

  /** The partition goes, or stays where it is. */
  cancel(name: string): Promise<void> {
    return this.#orders.run(() => this.#end(name))
  }

  async #end(name: string): Promise<void> {
    const move = this.#moves.get(name)
    if (move === undefined || (await move.stop()) !== 'stopped') return
    this.#forget(move)
    try {
      await this.#keeper.drop(move.copy)
    } catch (error) {
      const { path } = move.copy
      this.#environment.logger.log('warn', 'a copy cannot be removed', { path, error })
    }
  }

  #forget(move: ReplicaMove): void {
    const { name } = move.log
    if (this.#moves.get(name) !== move) return
    this.#moves.delete(name)
    this.#keeper.onMoveEnded(move.log)
  }

  /** Copies stay as they are, for the next start to go on with. */
  async stop(): Promise<void> {
    await Promise.all([...this.#moves.values()].map((move) => move.stop()))
  }
}
