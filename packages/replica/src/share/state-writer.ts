import { backoffMs, type LeaderEpoch, type Timer } from '@samsa/base'
import {
  addUnfinished,
  ErrorCode,
  errorName,
  type UnfinishedRange,
  type UnfinishedRecords,
} from '@samsa/protocol'
import type { LocalPartition } from '../partition/local-partition.ts'
import { DeadLetterWriter } from './dead-letter-writer.ts'
import { clientErrorOf, isTemporary } from './load-state.ts'
import { restoreChanges, takeChanges } from './record-states.ts'
import type { ShareEnvironment } from './share-environment.ts'
import type {
  SharePartitionKey,
  ShareResult,
  ShareStateWrite,
  ShareSummary,
  StateBatch,
  StoredShareState,
} from './share-services.ts'
import type { StateRanges } from './state-ranges.ts'

const WRITE_RETRY_MS_MIN = 100
const WRITE_RETRY_MS_MAX = 5000
const VERIFY_RETRY_MS = 250
/** How often fetches check that the stored state is still the one that was loaded. */
const VERIFY_INTERVAL_MS = 30_000

const NOT_VERIFIED: ShareResult = {
  errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
  errorMessage: "The group's offsets may have been reset or deleted.",
}

type Progress = Pick<ShareStateWrite, 'startOffset' | 'deliveryCompleteCount'>

export type OnStored = (result: ShareResult) => void

/** The share partition whose state is written. */
export interface WriterOwner {
  readonly key: SharePartitionKey
  readonly replica: LocalPartition
  readonly leaderEpoch: LeaderEpoch
  /** Called after each write to the share coordinator, which may allow more records to be delivered. */
  onWritten(): void
  /** Called if the share coordinator will accept no more writes for this state. */
  close(error: ShareResult): void
}

/**
 * Stores the changes of one share partition, one write at a time, and checks that the stored state is still this
 * leader's.
 *
 * A change takes effect in memory at once, and is confirmed to the client only when it is stored. A failed write is
 * repeated and not rolled back, because the share coordinator may have stored it anyway.
 */
export class StateWriter {
  readonly #deadLetters: DeadLetterWriter
  readonly #owner: WriterOwner
  readonly #ranges: StateRanges
  readonly #stateEpoch: number
  readonly #environment: ShareEnvironment
  /** The callbacks for the next write, and for the one in flight. */
  #waiting: OnStored[] = []
  #inFlight: OnStored[] | undefined
  #sentMs = 0
  /** The start of the lease. No later leader had read the state when a stored write was sent, or it would be fenced. */
  #confirmedMs = -Infinity
  /** How long the last stored write took. */
  #writeMs = 0
  #confirmed: Progress
  #unfinished: UnfinishedRecords | undefined
  #storedUnfinished: UnfinishedRecords | undefined
  #acceptedCount: number
  #storedAcceptedCount: number
  #isDue = false
  #writeFailures = 0
  #writeRetry: Timer | undefined
  #leaseTimer: Timer | undefined
  /** The number of calls to the share coordinator that must succeed before more records are delivered. */
  #pendingChecks = 0
  #verifiedMs = 0
  /** The callbacks for the next verification. Only one runs at a time, so that retries do not pile up in an outage. */
  #unverified: (() => void)[] = []
  #isVerifying = false
  #isClosed = false

  constructor(
    owner: WriterOwner,
    ranges: StateRanges,
    { stateEpoch, startOffset, unfinished, acceptedCount = 0 }: StoredShareState,
    environment: ShareEnvironment,
  ) {
    this.#owner = owner
    this.#ranges = ranges
    this.#stateEpoch = stateEpoch
    this.#confirmed = { startOffset, deliveryCompleteCount: 0 }
    this.#unfinished = unfinished
    this.#storedUnfinished = unfinished
    this.#acceptedCount = acceptedCount
    this.#storedAcceptedCount = acceptedCount
    this.#environment = environment
    this.#deadLetters = new DeadLetterWriter(owner, ranges, this, environment)
  }

  /** Starts the lease at the time when the state's load began, and writes the dead letters that were left pending. */
  start(loadStartMs: number): void {
    this.#confirmedMs = loadStartMs
    this.#verifiedMs = this.#environment.clock.monotonicMs()
    this.#deadLetters.write()
  }

  /** False while writes fail, or while a check of the lease or of the stored state must succeed first. */
  get allowsDelivery(): boolean {
    return this.#writeFailures === 0 && this.#pendingChecks === 0
  }

  get deadLetterFailure(): string | undefined {
    return this.#deadLetters.failure
  }

  /** Whether every change is stored and no dead letter is pending. */
  get isIdle(): boolean {
    return !this.#isDue && this.#inFlight === undefined && this.#deadLetters.isIdle
  }

  /** Counts archived records. The count is in the same write as their state, so a failover keeps both or neither. */
  countUnfinished(range: UnfinishedRange): void {
    this.#unfinished = addUnfinished(this.#unfinished, range, this.#environment.clock.wallMs())
    this.#environment.reportUnfinished(this.#owner.key, range)
  }

  /** Counts accepted records, which also get into the same write as their state. */
  countAccepted(count: number): void {
    this.#acceptedCount += count
  }

  /** Stores the current state, together with all other changes of this event loop turn. */
  store(onStored?: OnStored): void {
    if (onStored !== undefined) this.#waiting.push(onStored)
    if (this.#isDue) return
    this.#isDue = true
    if (this.#inFlight === undefined) this.#environment.clock.endOfTurn(() => this.#write())
  }

  /**
   * Acquiring writes nothing, so a leader that was cut off could deliver records that were accepted at its successor.
   * After a long time without a stored write, this starts one and returns false. Delivery resumes once it is stored.
   */
  checkLease(): boolean {
    const { clock, leaseMs } = this.#environment
    if (clock.monotonicMs() - this.#confirmedMs < leaseMs) return true
    this.#pendingChecks++
    this.store(() => this.#pendingChecks--)
    this.#keepLease()
    return false
  }

  /**
   * Renews the lease until the next read. A fetch that found it expired may have responded with other partitions'
   * records, and a slow consumer would otherwise find it expired every time.
   */
  #keepLease(): void {
    const { clock, leaseMs, wheel } = this.#environment
    this.#leaseTimer?.cancel()
    this.#leaseTimer = wheel.schedule(clock.monotonicMs() + leaseMs / 2, () => {
      this.store()
      this.#keepLease()
    })
  }

  stopRenewingLease(): void {
    this.#leaseTimer?.cancel()
    this.#leaseTimer = undefined
  }

  /** Calls `verify` at intervals, and for every new session. For a new session, delivery pauses until it succeeds. */
  verifyIfDue(isNewSession: boolean, onCurrent: () => void): void {
    const nowMs = this.#environment.clock.monotonicMs()
    if (!isNewSession && nowMs - this.#verifiedMs < VERIFY_INTERVAL_MS) return
    this.#verifiedMs = nowMs
    const count = Number(isNewSession)
    this.#pendingChecks += count
    this.verify(() => {
      this.#pendingChecks -= count
      onCurrent()
    })
  }

  /**
   * Closes the share partition if its stored state was reset, deleted or recreated. A write would be fenced then, but
   * a leader that believes all records to be delivered has nothing to write. Calls back unless the state is closed.
   */
  verify(onCurrent: () => void): void {
    this.#unverified.push(onCurrent)
    if (!this.#isVerifying) this.#verify()
  }

  #verify(): void {
    const callbacks = this.#unverified
    const confirmed = this.#confirmed
    this.#unverified = []
    this.#isVerifying = callbacks.length > 0
    if (!this.#isVerifying || this.#isClosed) return
    this.#environment.state.readSummary(this.#owner.key).whenSettled(
      (summary) => {
        if (this.#isClosed) return
        const { clock, wheel } = this.#environment
        if (isTemporary(summary.errorCode)) {
          this.#unverified = callbacks.concat(this.#unverified)
          wheel.schedule(clock.monotonicMs() + VERIFY_RETRY_MS, () => this.#verify())
        } else if (!this.#isOwnState(summary, confirmed)) this.#owner.close(NOT_VERIFIED)
        else {
          for (const onCurrent of callbacks) onCurrent()
          this.#verify()
        }
      },
      () => this.#owner.close(NOT_VERIFIED),
    )
  }

  /** Whether the stored state lies between the last confirmed write and the state in memory. */
  #isOwnState(summary: ShareSummary, confirmed: Progress): boolean {
    const { errorCode, stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount } = summary
    if (errorCode !== ErrorCode.NONE) return false
    // A lower leader epoch proves nothing, because Apache Kafka keeps 0 after a reset until the leader changes.
    if (stateEpoch !== this.#stateEpoch || leaderEpoch > this.#owner.leaderEpoch) return false
    if (startOffset !== confirmed.startOffset)
      return startOffset > confirmed.startOffset && startOffset <= this.#ranges.startOffset
    return deliveryCompleteCount < 0 || deliveryCompleteCount >= confirmed.deliveryCompleteCount
  }

  /** Fails the acknowledgements that are not stored yet. */
  close(error: ShareResult): void {
    this.#isClosed = true
    this.#writeRetry?.cancel()
    this.#leaseTimer?.cancel()
    this.#deadLetters.close()
    // The write in flight is not confirmed even if it succeeds, because the state may have been loaded again by then.
    for (const onStored of [...(this.#inFlight ?? []), ...this.#waiting]) onStored(error)
  }

  #write(): void {
    if (this.#isClosed) return
    const { key, leaderEpoch } = this.#owner
    const ranges = this.#ranges
    const stateBatches = takeChanges(ranges)
    this.#sentMs = this.#environment.clock.monotonicMs()
    this.#inFlight = this.#waiting
    this.#waiting = []
    this.#isDue = false
    const write = {
      stateEpoch: this.#stateEpoch,
      leaderEpoch,
      startOffset: ranges.startOffset,
      deliveryCompleteCount: ranges.deliveryCompleteCount,
      stateBatches,
      logEpoch: leaderEpoch,
      unfinished: this.#unfinished === this.#storedUnfinished ? undefined : this.#unfinished,
      acceptedCount:
        this.#acceptedCount === this.#storedAcceptedCount ? undefined : this.#acceptedCount,
    }
    this.#environment.state.writeState(key, write).whenSettled(
      (result) => this.#written(result, write),
      ({ message }) =>
        this.#written({ errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, errorMessage: message }, write),
    )
  }

  #written(result: ShareResult, write: ShareStateWrite): void {
    if (this.#isClosed) return
    const callbacks = this.#inFlight!
    const isStored = result.errorCode === ErrorCode.NONE
    const outcome = isStored ? result : clientErrorOf(result)
    this.#inFlight = undefined
    if (isStored) {
      this.#renewLease()
      this.#confirmed = write
      this.#storedUnfinished = write.unfinished ?? this.#storedUnfinished
      this.#storedAcceptedCount = write.acceptedCount ?? this.#storedAcceptedCount
      this.#writeFailures = 0
      this.#deadLetters.write()
      if (this.#isDue) this.#write()
    } else if (isTemporary(result.errorCode)) this.#retryLater(result, write.stateBatches)
    else this.#owner.close(outcome)
    for (const onStored of callbacks) onStored(outcome)
    this.#owner.onWritten()
  }

  /**
   * Slow storage would end each lease before its write returns, so the lease is extended by the time that writes take.
   * That is the shorter of the last two, because a single long one may be a pause in which this leader was replaced.
   */
  #renewLease(): void {
    const writeMs = this.#environment.clock.monotonicMs() - this.#sentMs
    this.#confirmedMs = this.#sentMs + Math.min(writeMs, this.#writeMs)
    this.#writeMs = writeMs
  }

  #retryLater(result: ShareResult, stateBatches: readonly StateBatch[]): void {
    const { clock, logger, wheel } = this.#environment
    restoreChanges(this.#ranges, stateBatches)
    this.#isDue = true
    if (++this.#writeFailures === 1) {
      logger.log('warn', 'failed to write share group state; delivery pauses until it is stored', {
        group: this.#owner.key.groupId,
        partition: this.#owner.replica.name,
        error: result.errorMessage ?? errorName(result.errorCode),
      })
    }
    const delayMs = backoffMs(this.#writeFailures, WRITE_RETRY_MS_MIN, WRITE_RETRY_MS_MAX)
    this.#writeRetry = wheel.schedule(clock.monotonicMs() + delayMs, () => this.#write())
  }
}
