import { assert, type Clock, type LeaderEpoch, type Offset, offset, type Timer } from '@samsa/base'
import type { AppendOutcome, PartitionLog } from '@samsa/log'
import { RaftLogFailedError } from '../errors.ts'
import type { CommittedBatch } from '../raft-client.ts'

/** A batch on its way into the log. */
export interface PendingBatch {
  readonly bytes: Uint8Array
  readonly batch: CommittedBatch
}

export interface QuorumAppendQueueOptions {
  readonly clock: Clock
  readonly log: PartitionLog
  readonly epoch: LeaderEpoch
  /** How long a batch waits for the sync of earlier ones before it is written without; ms. */
  readonly lingerMs: number
  /** They can be read; followers may have them before this disk does. */
  readonly onWritten: (batches: readonly CommittedBatch[]) => void
  /** Everything below it is on the platter. */
  readonly onFlushed: (end: Offset) => void
  /** Once; nothing more is written. */
  readonly onFailed: (error: Error) => void
}

/**
 * Writes a leader's batches and syncs them, one group at a time: what comes while a group is under way
 * makes the next one.
 *
 * | state | add | group is synced | the linger is over | a write or sync fails | stop |
 * | --- | --- | --- | --- | --- | --- |
 * | idle | writing | – | – | – | stopped |
 * | writing | waits | writing if some wait, else idle | what waits is written too | failed | what waits is dropped; stopped with the group |
 * | failed, stopped | dropped | – | – | – | – |
 */
export class QuorumAppendQueue {
  readonly #options: QuorumAppendQueueOptions
  #waiting: PendingBatch[]
  /** Groups that are written or synced. */
  #underWay: number
  #isWriting: boolean
  #isOver: boolean
  #linger: Timer | undefined
  #onIdle: (() => void)[]

  constructor(options: QuorumAppendQueueOptions) {
    this.#options = options
    this.#waiting = []
    this.#underWay = 0
    this.#isWriting = false
    this.#isOver = false
    this.#linger = undefined
    this.#onIdle = []
  }

  add(pending: PendingBatch): void {
    if (this.#isOver) return
    this.#waiting.push(pending)
    if (this.#underWay === 0) return this.#writeGroup()
    const { clock, lingerMs } = this.#options
    if (lingerMs === Infinity) return
    this.#linger ??= clock.setTimer(lingerMs, () => {
      this.#linger = undefined
      if (!this.#isWriting) this.#writeGroup()
    })
  }

  /** Resolves when nothing is under way and nothing waits. */
  whenIdle(): Promise<void> {
    if (this.#underWay === 0) return Promise.resolve()
    return new Promise((resolve) => {
      this.#onIdle.push(resolve)
    })
  }

  /** Drops what waits; resolves when the rest has come to its end. */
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
    this.#underWay += 1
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

  /** Behind a batch that could not be written the log takes no other: each belongs at its own offset. */
  #isWritten({ errorCode }: AppendOutcome): boolean {
    if (errorCode === 0) return true
    this.#fail(new RaftLogFailedError(this.#options.log.path, `append error ${errorCode}`))
    return false
  }

  #written(group: readonly PendingBatch[]): void {
    const { log, onWritten } = this.#options
    const batches = group.map(({ batch }) => batch)
    const end = offset(batches.at(-1)!.lastOffset + 1)
    // Begun first: whoever is told below may have more to write at once.
    const flushed = log.flush('quorum')
    this.#guarded(() => onWritten(batches))
    flushed.then(
      (recoveryPoint) => {
        this.#guarded(() => {
          assert(recoveryPoint >= end, 'a sync covers what was appended before it')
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

  #guarded(tell: () => void): void {
    try {
      tell()
    } catch (error) {
      this.#fail(error as Error)
    }
  }

  #ended(): void {
    this.#underWay -= 1
    if (this.#underWay > 0) return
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
