import { backoffMs, type LeaderEpoch, type Timer } from '@samsa/base'
import { ErrorCode, errorName } from '@samsa/protocol'
import type { LocalPartition } from '../partition/local-partition.ts'
import { clientErrorOf, isTemporary } from './load-state.ts'
import { archive, restoreChanges, takeChanges } from './record-states.ts'
import type { ShareEnvironment } from './share-environment.ts'
import type {
  DeadLetters,
  SharePartitionKey,
  ShareResult,
  ShareStateWrite,
  ShareSummary,
  StateBatch,
  StoredShareState,
} from './share-services.ts'
import { ARCHIVING, type StateRanges } from './state-ranges.ts'

const WRITE_RETRY_MS_MIN = 100
const WRITE_RETRY_MS_MAX = 5000
const DEAD_LETTER_RETRY_MS_MIN = 250
const DEAD_LETTER_RETRY_MS_MAX = 10_000
const VERIFY_RETRY_MS = 250
/** The most ranges whose dead letters are written at once. */
const DEAD_LETTER_RANGES_MAX = 64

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
 * Stores the changes of one share partition, one write at a time, and writes its dead letters.
 *
 * A change takes effect in memory at once, and is confirmed to the client only when it is stored. A failed write is
 * repeated and not rolled back, because the share coordinator may have stored it anyway.
 *
 * A dead letter is written only after its record is stored as archiving. Otherwise the next leader could deliver the
 * record again, and it would end up both accepted and in the dead-letter topic.
 */
export class StateWriter {
  /** Why the last dead letters could not be written; undefined if they were. */
  deadLetterFailure: string | undefined
  /** When the last stored write was sent. No later leader had read the state then, or the write would be fenced. */
  confirmedMs: number = -Infinity
  readonly #owner: WriterOwner
  readonly #ranges: StateRanges
  readonly #stateEpoch: number
  readonly #environment: ShareEnvironment
  /** The callbacks for the next write, and for the one in flight. */
  #waiting: OnStored[] = []
  #inFlight: OnStored[] | undefined
  #sentMs = 0
  #confirmed: Progress
  #isDue = false
  #writeFailures = 0
  #writeRetry: Timer | undefined
  #isWritingDeadLetters = false
  #failedLetters: readonly DeadLetters[] = []
  #deadLetterFailures = 0
  #deadLetterRetry: Timer | undefined
  /** The callbacks for the next verification. Only one runs at a time, so that retries do not pile up in an outage. */
  #unverified: (() => void)[] = []
  #isVerifying = false
  #isClosed = false

  constructor(
    owner: WriterOwner,
    ranges: StateRanges,
    { stateEpoch, startOffset }: StoredShareState,
    environment: ShareEnvironment,
  ) {
    this.#owner = owner
    this.#ranges = ranges
    this.#stateEpoch = stateEpoch
    this.#confirmed = { startOffset, deliveryCompleteCount: 0 }
    this.#environment = environment
  }

  get isFailing(): boolean {
    return this.#writeFailures > 0
  }

  /** Whether every change is stored and no dead letter is pending. */
  get isIdle(): boolean {
    const hasDeadLetters = this.#isWritingDeadLetters || this.#deadLetterRetry !== undefined
    return !this.#isDue && this.#inFlight === undefined && !hasDeadLetters
  }

  /** Stores the current state, together with all other changes of this event loop turn. */
  store(onStored?: OnStored): void {
    if (onStored !== undefined) this.#waiting.push(onStored)
    if (this.#isDue) return
    this.#isDue = true
    if (this.#inFlight === undefined) this.#environment.clock.endOfTurn(() => this.#write())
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
    this.#deadLetterRetry?.cancel()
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
      this.confirmedMs = this.#sentMs
      this.#confirmed = write
      this.#writeFailures = 0
      this.writeDeadLetters()
      if (this.#isDue) this.#write()
    } else if (isTemporary(result.errorCode)) this.#retryLater(result, write.stateBatches)
    else this.#owner.close(outcome)
    for (const onStored of callbacks) onStored(outcome)
    this.#owner.onWritten()
  }

  #retryLater(result: ShareResult, stateBatches: readonly StateBatch[]): void {
    const { clock, logger, wheel } = this.#environment
    restoreChanges(this.#ranges, stateBatches)
    this.#isDue = true
    if (++this.#writeFailures === 1) {
      logger.log('warn', 'failed to write share group state; delivery pauses until it is stored', {
        ...this.#logFields(),
        error: result.errorMessage ?? errorName(result.errorCode),
      })
    }
    const delayMs = backoffMs(this.#writeFailures, WRITE_RETRY_MS_MIN, WRITE_RETRY_MS_MAX)
    this.#writeRetry = wheel.schedule(clock.monotonicMs() + delayMs, () => this.#write())
  }

  /** Starts to write pending dead letters. Except for a retry, every range that is not marked as changed must be stored. */
  writeDeadLetters(): void {
    if (this.#isWritingDeadLetters || this.#deadLetterRetry !== undefined) return
    const letters = this.#failedLetters.length > 0 ? this.#failedLetters : this.#listDeadLetters()
    if (letters.length === 0) return
    this.#isWritingDeadLetters = true
    const { deadLetters } = this.#environment
    const isEnabled = deadLetters.isEnabled(this.#owner.key.groupId)
    const writes = letters.map(async (it) => (isEnabled ? deadLetters.write(it) : undefined))
    void Promise.all(writes).then((failures) => this.#deadLettersWritten(letters, failures))
  }

  #listDeadLetters(): DeadLetters[] {
    const { key, replica: source } = this.#owner
    const letters: DeadLetters[] = []
    for (const range of this.#ranges.all) {
      if (range.state !== ARCHIVING || range.isChanged) continue
      const { firstOffset, lastOffset, deliveryCount } = range
      const cause = range.isRejected ? 'rejected' : 'delivery-limit'
      letters.push({ groupId: key.groupId, source, firstOffset, lastOffset, deliveryCount, cause })
      if (letters.length === DEAD_LETTER_RANGES_MAX) break
    }
    return letters
  }

  #deadLettersWritten(
    letters: readonly DeadLetters[],
    failures: readonly (string | undefined)[],
  ): void {
    this.#isWritingDeadLetters = false
    if (this.#isClosed) return
    for (const [index, { firstOffset, lastOffset }] of letters.entries()) {
      if (failures[index] === undefined) archive(this.#ranges, firstOffset, lastOffset, ARCHIVING)
    }
    this.#ranges.normalize()
    this.#failedLetters = letters.filter((_, index) => failures[index] !== undefined)
    if (this.#failedLetters.length < letters.length) this.store()
    const failure = failures.find((it) => it !== undefined)
    const isNewFailure = this.#deadLetterFailures === 0
    this.deadLetterFailure = failure
    this.#deadLetterFailures = failure === undefined ? 0 : this.#deadLetterFailures + 1
    if (failure === undefined) return
    const { clock, logger, wheel } = this.#environment
    if (isNewFailure) {
      const fields = { ...this.#logFields(), reason: failure }
      logger.log('warn', 'failed to write dead letters; their records are kept', fields)
    }
    const delayMs = backoffMs(
      this.#deadLetterFailures,
      DEAD_LETTER_RETRY_MS_MIN,
      DEAD_LETTER_RETRY_MS_MAX,
    )
    this.#deadLetterRetry = wheel.schedule(clock.monotonicMs() + delayMs, () =>
      this.verify(() => {
        this.#deadLetterRetry = undefined
        this.writeDeadLetters()
      }),
    )
  }

  #logFields(): { readonly group: string; readonly partition: string } {
    return { group: this.#owner.key.groupId, partition: this.#owner.replica.name }
  }
}
