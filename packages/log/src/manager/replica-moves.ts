import { ConcurrencyLimiter, SerialQueue } from '@samsa/base'
import type { LogEnvironment } from '../environment.ts'
import { ByteThrottle } from '../job/byte-throttle.ts'
import { type MoveEnd, ReplicaMove } from '../move/replica-move.ts'
import type { DirectoryState } from '../files/directory-state.ts'
import type { Log } from '../partition/log.ts'
import type { FutureLogs } from './future-logs.ts'

export interface MoveLimits {
  /** Maximum number of partitions copied concurrently. */
  readonly movesMax: number
  /** Returns the combined rate limit for all moves between log directories. */
  copiedBytesPerSecondMax(): number
}

/** Tracks the partitions that are moving to another log directory. Each has at most one future log. */
export class ReplicaMoves {
  readonly #environment: LogEnvironment
  readonly #futureLogs: FutureLogs
  readonly #throttle: ByteThrottle
  readonly #slots: ConcurrencyLimiter
  readonly #moves = new Map<string, ReplicaMove>()
  /**
   * Serializes requests to move partitions between log directories, so that each sees the result of the previous
   * ones.
   */
  readonly #requests = new SerialQueue()
  readonly #started = Promise.withResolvers<void>()

  constructor(environment: LogEnvironment, futureLogs: FutureLogs, limits: MoveLimits) {
    const { clock } = environment
    this.#environment = environment
    this.#futureLogs = futureLogs
    this.#throttle = new ByteThrottle(clock, () => limits.copiedBytesPerSecondMax())
    this.#slots = new ConcurrencyLimiter(() => limits.movesMax)
  }

  /** Lets moves run. They wait until the logs are loaded, because a move can close its future log. */
  start(): void {
    this.#started.resolve()
  }

  has(name: string): boolean {
    return this.#moves.has(name)
  }

  /** The future logs, excluding any that have already replaced their partition's log. */
  *copies(): Generator<Log> {
    for (const { copy } of this.#moves.values()) if (!copy.core.isClosed) yield copy
  }

  /**
   * Starts moving the log to `directory` in the background, and cancels any move to another directory. Resolves
   * once the future log exists. Rejects with `DiskError`.
   */
  request(log: Log, directory: DirectoryState): Promise<void> {
    return this.#requests.run(async () => {
      if (this.#moves.get(log.name)?.copy.core.identity.directory === directory) return
      await this.#end(log.name)
      if (log.core.identity.directory === directory) return
      this.begin(log, await this.#futureLogs.open(log, directory))
    })
  }

  /**
   * Starts moving a partition to another log directory, copying from the end offset of its future log. The source
   * log is not cleaned until the move is done.
   */
  begin(log: Log, copy: Log): void {
    const move = new ReplicaMove(this.#environment, log, copy, this.#throttle, this.#futureLogs)
    this.#moves.set(log.name, move)
    void this.#started.promise.then(() => this.#slots.run(() => move.run()))
    void move.ended.then((end) => this.#ended(move, end))
  }

  /**
   * Cleans up after a move between log directories has ended. If a directory failed, a future log on a healthy disk
   * is kept and the move resumes at the next start.
   */
  async #ended(move: ReplicaMove, end: MoveEnd): Promise<void> {
    if (end === 'stopped') return
    this.#forget(move)
    if (end !== 'lost') return
    const { name } = move.log
    const { logger } = this.#environment
    logger.log('error', 'failed to move a partition: a log directory is offline', {
      partition: name,
    })
    await this.#futureLogs.abandon(move.copy).catch(() => undefined)
  }

  /**
   * Cancels a partition's move to another log directory, because the partition is being deleted or should stay
   * where it is.
   */
  cancel(name: string): Promise<void> {
    return this.#requests.run(() => this.#end(name))
  }

  async #end(name: string): Promise<void> {
    const move = this.#moves.get(name)
    if (move === undefined || (await move.stop()) !== 'stopped') return
    this.#forget(move)
    try {
      await this.#futureLogs.drop(move.copy)
    } catch (error) {
      const { path } = move.copy
      this.#environment.logger.log('warn', 'failed to remove a future log', { path, error })
    }
  }

  #forget(move: ReplicaMove): void {
    const { name } = move.log
    if (this.#moves.get(name) !== move) return
    this.#moves.delete(name)
    this.#futureLogs.onMoveEnded(move.log)
  }

  /** Stops all moves between log directories. The future logs are kept, so that the next start can resume the moves. */
  async stop(): Promise<void> {
    await Promise.all([...this.#moves.values()].map((move) => move.stop()))
  }
}
