import { backoffMs, type Timer } from '@samsa/base'
import type { UnfinishedReason } from '@samsa/protocol'
import type { LocalPartition } from '../partition/local-partition.ts'
import { archive } from './record-states.ts'
import type { ShareEnvironment } from './share-environment.ts'
import type { DeadLetters, SharePartitionKey } from './share-services.ts'
import { ARCHIVING, type StateRanges } from './state-ranges.ts'

const RETRY_MS_MIN = 250
const RETRY_MS_MAX = 10_000
/** The most ranges whose dead letters are written at once. */
const RANGES_MAX = 64

/** The share partition whose records become dead letters. */
interface Source {
  readonly key: SharePartitionKey
  readonly replica: LocalPartition
}

/** The methods of `StateWriter` that dead letters need. */
interface StoredState {
  store(): void
  verify(onCurrent: () => void): void
}

/**
 * Writes the dead letters of one share partition, and then archives their records.
 *
 * A dead letter is written only after its record is stored as archiving. Otherwise the next leader could deliver the
 * record again, and it would end up both accepted and in the dead-letter topic.
 */
export class DeadLetterWriter {
  /** Why the last dead letters could not be written; undefined if they were. */
  failure: string | undefined
  readonly #source: Source
  readonly #ranges: StateRanges
  readonly #state: StoredState
  readonly #environment: ShareEnvironment
  #isWriting = false
  #failedLetters: readonly DeadLetters[] = []
  #failures = 0
  #retry: Timer | undefined
  #isClosed = false

  constructor(
    source: Source,
    ranges: StateRanges,
    state: StoredState,
    environment: ShareEnvironment,
  ) {
    this.#source = source
    this.#ranges = ranges
    this.#state = state
    this.#environment = environment
  }

  /** Whether no write is in flight or waiting for a retry. */
  get isIdle(): boolean {
    return !this.#isWriting && this.#retry === undefined
  }

  close(): void {
    this.#isClosed = true
    this.#retry?.cancel()
  }

  /** Starts to write pending dead letters. Except for a retry, every range that is not marked as changed must be stored. */
  write(): void {
    if (!this.isIdle) return
    const letters = this.#failedLetters.length > 0 ? this.#failedLetters : this.#listPending()
    if (letters.length === 0) return
    this.#isWriting = true
    const { deadLetters } = this.#environment
    const isEnabled = deadLetters.isEnabled(this.#source.key.groupId)
    const writes = letters.map(async (it) => (isEnabled ? deadLetters.write(it) : undefined))
    const reason = isEnabled ? 'dead-letter' : 'dead-letter-abandoned'
    void Promise.all(writes).then((failures) => this.#onWritten(letters, failures, reason))
  }

  #listPending(): DeadLetters[] {
    const { key, replica: source } = this.#source
    const letters: DeadLetters[] = []
    for (const range of this.#ranges.all) {
      if (range.state !== ARCHIVING || range.isChanged) continue
      const { firstOffset, lastOffset, deliveryCount } = range
      const cause = range.isRejected ? 'rejected' : 'delivery-limit'
      letters.push({ groupId: key.groupId, source, firstOffset, lastOffset, deliveryCount, cause })
      if (letters.length === RANGES_MAX) break
    }
    return letters
  }

  #onWritten(
    letters: readonly DeadLetters[],
    failures: readonly (string | undefined)[],
    reason: UnfinishedReason,
  ): void {
    this.#isWriting = false
    if (this.#isClosed) return
    for (const [index, { firstOffset, lastOffset }] of letters.entries()) {
      if (failures[index] !== undefined) continue
      archive(this.#ranges, firstOffset, lastOffset, ARCHIVING, reason)
    }
    this.#ranges.normalize()
    this.#failedLetters = letters.filter((_, index) => failures[index] !== undefined)
    if (this.#failedLetters.length < letters.length) this.#state.store()
    const failure = failures.find((it) => it !== undefined)
    const isNewFailure = this.#failures === 0
    this.failure = failure
    this.#failures = failure === undefined ? 0 : this.#failures + 1
    if (failure === undefined) return
    const { clock, logger, wheel } = this.#environment
    if (isNewFailure) {
      const { key, replica } = this.#source
      const fields = { group: key.groupId, partition: replica.name, reason: failure }
      logger.log('warn', 'failed to write dead letters; their records are kept', fields)
    }
    const delayMs = backoffMs(this.#failures, RETRY_MS_MIN, RETRY_MS_MAX)
    this.#retry = wheel.schedule(clock.monotonicMs() + delayMs, () =>
      this.#state.verify(() => {
        this.#retry = undefined
        this.write()
      }),
    )
  }
}
