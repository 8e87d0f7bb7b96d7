import type { LogEnvironment } from '../environment.ts'
import type { ByteThrottle, Pausable } from '../job/byte-throttle.ts'
import type { Log } from '../partition/log.ts'
import { LogCopier } from './log-copier.ts'

/** After a failure that may pass (a full disk) it is tried again so much later. */
const RETRY_MS = 5000
/** While the controller has not committed the new directory. */
const ASSIGNMENT_POLL_MS = 10

/**
 * How a move ended: `swapped`, the log lies in the new directory; `stopped`, as was asked for, with the
 * copy as far as it is; `lost`, one of the directories went offline.
 */
export type MoveEnd = 'swapped' | 'stopped' | 'lost'

export interface CopySwap {
  /** Asks the controller to assign the replica to the copy's directory; true once it has. */
  isAssigned(log: Log, copy: Log): boolean
  /** Puts a copy in the place of its log, once `finish` has made it complete; false if that failed. */
  swapIn(log: Log, copy: Log, finish: () => Promise<boolean>): Promise<boolean>
}

/**
 * A partition on its way to another log directory of the node. Its log serves on while it is copied.
 *
 * | state | event | next |
 * | --- | --- | --- |
 * | copying | a piece is copied | copying, as fast as the throttle allows |
 * | copying | it fails | waits, then copying |
 * | copying | no batch is missing | synced; the controller is asked to assign the new directory; copying |
 * | copying | no batch is missing, and the assignment is committed | synced, then swapping |
 * | swapping | appends stand still, the rest is copied | swapped: the copy's files are the log's |
 * | swapping | the rest has to be looked up | copying |
 * | any but swapping | `stop` | stopped |
 * | any | a directory goes offline | lost |
 */
export class ReplicaMove implements Pausable {
  readonly log: Log
  readonly copy: Log
  /** Never rejects. */
  readonly ended: Promise<MoveEnd>
  readonly #environment: LogEnvironment
  readonly #throttle: ByteThrottle
  readonly #copier: LogCopier
  readonly #swap: CopySwap
  readonly #end: (end: MoveEnd) => void
  #hasBegun: boolean
  #isCalledOff: boolean
  /** The copy can be gone on with: see `#followCleaning`. */
  #isAsClean: boolean
  #hasRequestedAssignment: boolean

  constructor(
    environment: LogEnvironment,
    log: Log,
    copy: Log,
    throttle: ByteThrottle,
    swap: CopySwap,
  ) {
    this.log = log
    this.copy = copy
    this.#environment = environment
    this.#throttle = throttle
    this.#copier = new LogCopier(log, copy)
    this.#swap = swap
    const { promise, resolve } = Promise.withResolvers<MoveEnd>()
    this.ended = promise
    this.#end = resolve
    this.#hasBegun = false
    this.#isCalledOff = false
    this.#isAsClean = false
    this.#hasRequestedAssignment = false
  }

  /** Copies until the move has ended. */
  async run(): Promise<void> {
    if (this.#isCalledOff) return
    this.#hasBegun = true
    if (await this.#copyUntilSwapped()) this.#end('swapped')
    else this.#end(this.#isCalledOff ? 'stopped' : 'lost')
  }

  /** Resolves as `ended`, soon. */
  stop(): Promise<MoveEnd> {
    this.#isCalledOff = true
    if (!this.#hasBegun) this.#end('stopped')
    return this.ended
  }

  /** It ends as soon as it can: it is called off, or one of the directories is lost. */
  get isStopped(): boolean {
    return this.#isCalledOff || this.log.isOffline || this.copy.isOffline
  }

  async #copyUntilSwapped(): Promise<boolean> {
    while (!this.isStopped) {
      try {
        if (await this.#copyAndSwap()) return true
      } catch (error) {
        if (this.isStopped) break
        const { name } = this.log
        this.#environment.logger.log('warn', 'copying a partition failed', {
          partition: name,
          error,
        })
        await this.pause(RETRY_MS)
      }
    }
    return false
  }

  /**
   * A log that was cleaned since the copy began lacks tombstones of what the copy has: that begins anew.
   * Nobody cleans the log from now on.
   */
  async #followCleaning(): Promise<void> {
    const [log, copy] = [this.log, this.copy]
    await log.stopCleaning()
    const { firstDirtyOffset } = log.core
    if (copy.core.firstDirtyOffset !== firstDirtyOffset) {
      if (copy.sizeBytes > 0) await copy.truncateFullyAndStartAt(log.logStartOffset)
      await copy.setFirstDirtyOffset(firstDirtyOffset)
    }
    this.#isAsClean = true
  }

  async #copyAndSwap(): Promise<boolean> {
    if (!this.#isAsClean) await this.#followCleaning()
    const copiedBytes = await this.#copier.step()
    await this.#throttle.spend(copiedBytes, this)
    if (!this.#copier.isComplete) return false
    if (this.#hasRequestedAssignment && !this.#swap.isAssigned(this.log, this.copy)) {
      await this.pause(ASSIGNMENT_POLL_MS)
      return false
    }
    await this.#copier.followStart()
    // Most of it is on the platter then, before anybody has to wait for the rest; where it is empty, its
    // files say where it starts.
    this.copy.core.isDirectoryDirty = true
    await this.copy.flush('flush')
    if (this.isStopped) return false
    this.#hasRequestedAssignment = true
    if (!this.#swap.isAssigned(this.log, this.copy)) return false
    return this.#swap.swapIn(this.log, this.copy, () => this.#finish())
  }

  /** With appends standing still. */
  async #finish(): Promise<boolean> {
    while (!this.#copier.isComplete) {
      if (!this.#copier.canGoOn) return false
      await this.#copier.step()
    }
    await this.#copier.followStart()
    await this.copy.extendTo(this.log.logEndOffset)
    await this.copy.flush('flush')
    return true
  }

  /** In pieces, so that a stop is not kept waiting. */
  async pause(ms: number): Promise<void> {
    const { clock, wheel } = this.#environment
    const endMs = clock.monotonicMs() + ms
    while (clock.monotonicMs() < endMs && !this.isStopped) {
      await new Promise<void>((resolve) => {
        wheel.schedule(Math.min(endMs, clock.monotonicMs() + 100), resolve)
      })
    }
  }
}
