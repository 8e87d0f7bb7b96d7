import { assert, type Clock, type LeaderEpoch, type Offset, offset, type Timer } from '@samsa/base'
import type { AppendOutcome, PartitionLog } from '@samsa/log'
import { RaftLogFailedError } from '../errors.ts'
import type { CommittedBatch } from '../raft-client.ts'

/** A batch waiting to be appended to the metadata log. */
export interface PendingBatch {
  readonly bytes: Uint8Array
  readonly batch: CommittedBatch
}

export interface QuorumAppendQueueOptions {
  readonly clock: Clock
  readonly log: PartitionLog
  readonly epoch: LeaderEpoch
  /** How long a batch waits for earlier batches to be synced before it is written anyway. */
  readonly lingerMs: number
  /**
   * Called when batches are written and readable, but not yet synced. Followers may sync them before this node
   * does.
   */
  readonly onWritten: (batches: readonly CommittedBatch[]) => void
  /** Called with an offset when all records below it are synced to disk. */
  readonly onFlushed: (end: Offset) => void
  /** Called once if a write or sync fails. Nothing is written afterwards. */
  readonly onFailed: (error: Error) => void
}

/**
 * Writes and syncs a leader's batches in groups. Batches that arrive while a group is in flight form the next
 * group.
 *
 * | state | add | group is synced | linger ends | write or sync fails | stop |
 * | --- | --- | --- | --- | --- | --- |
 * | idle | writing | – | – | – | stopped |
 * | writing | queued | writing if any are queued, else idle | queued batches are written too | failed | queued batches are dropped; stopped once the group ends |
 * | failed, stopped | dropped | – | – | – | – |
 */
export class QuorumAppendQueue {
  readonly #options: QuorumAppendQueueOptions
  #waiting: PendingBatch[] = []
  /** Number of log writes that have started but are not synced yet. Each write may contain several batches. */
  #inFlight = 0
  #isWriting = false
  #isOver = false
  #linger: Timer | undefined = undefined
  #onIdle: (() => void)[] = []

  constructor(options: QuorumAppendQueueOptions) {
    this.#options = options
  }

  add(pending: PendingBatch): void {
    if (this.#isOver) return
    this.#waiting.push(pending)
    if (this.#inFlight === 0) return this.#writeGroup()
    const { clock, lingerMs } = this.#options
    if (lingerMs === Infinity) return
    this.#linger ??= clock.setTimer(lingerMs, () => {
      this.#linger = undefined
      if (!this.#isWriting) this.#writeGroup()
    })
  }

  /** Resolves when no batch is in flight or queued. */
  whenIdle(): Promise<void> {
    if (this.#inFlight === 0) return Promise.resolve()
    return new Promise((resolve) => {
      this.#onIdle.push(resolve)
    })
  }

  /** Drops queued batches. Resolves when those in flight have finished. */
  stop(): Promise<void> {
    this.#waiting = []
    this.#isOver = true
    this.#linger?.cancel()
    return this.whenIdle()
  }

  #writeGroup(): void {
    const group = this.#waiting
    if (group.length === 0) return
    this.#waiting = []
    this.#inFlight += 1
    this.#isWriting = true
    this.#linger?.cancel()
    this.#linger = undefined
    const { epoch, log } = this.#options
    let written = 0
    let isFailed = false
    for (const { bytes } of group) {
      log.append({ origin: 'raft', leaderEpoch: epoch, bytes }, (outcome) => {
        isFailed ||= !this.#isWritten(outcome)
        written += 1
        if (written < group.length) return
        this.#isWriting = false
        if (isFailed) this.#ended()
        else this.#written(group)
      })
    }
  }

  /**
   * A failed append fails all queued batches too, because their offsets are already assigned and assume that it
   * succeeded.
   */
  #isWritten({ errorCode }: AppendOutcome): boolean {
    if (errorCode === 0) return true
    this.#fail(
      new RaftLogFailedError(
        this.#options.log.path,
        `an append failed with error code ${errorCode}`,
      ),
    )
    return false
  }

  #written(group: readonly PendingBatch[]): void {
    const { log, onWritten } = this.#options
    const batches = group.map(({ batch }) => batch)
    const end = offset(batches.at(-1)!.lastOffset + 1)
    // Start the fsync before reporting the write, because the callback may append more batches immediately.
    const flushed = log.flush('quorum')
    this.#guarded(() => onWritten(batches))
    flushed.then(
      (recoveryPoint) => {
        this.#guarded(() => {
          assert(
            recoveryPoint >= end,
            'an fsync of the metadata log must cover all earlier appends',
          )
          this.#options.onFlushed(recoveryPoint)
        })
        this.#ended()
      },
      (error: unknown) => {
        this.#fail(new RaftLogFailedError(log.path, (error as Error).message, { cause: error }))
        this.#ended()
      },
    )
  }

  #guarded(callback: () => void): void {
    try {
      callback()
    } catch (error) {
      this.#fail(error as Error)
    }
  }

  #ended(): void {
    this.#inFlight -= 1
    if (this.#inFlight > 0) return
    if (!this.#isOver && this.#waiting.length > 0) return this.#writeGroup()
    for (const resolve of this.#onIdle.splice(0)) resolve()
  }

  #fail(error: Error): void {
    if (this.#isOver) return
    this.#isOver = true
    this.#waiting = []
    this.#linger?.cancel()
    this.#options.onFailed(error)
  }
}
