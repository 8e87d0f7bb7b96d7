import { type ClientIdentity, type Completion, NO_OFFSET } from '@samsa/base'
import { Append, type AppendOwner } from '@samsa/log'
import {
  type AppendRules,
  BatchBuffer,
  type BatchChecks,
  BatchView,
  type DeferredValidation,
  EMPTY_BYTES,
  ErrorCode,
  type Records,
  RecordsRange,
  type RejectedBatch,
  type RestoredBatch,
  type ValidationOutcome,
} from '@samsa/protocol'
import type { LocalPartition } from '../partition/local-partition.ts'
import type { CommitWaiters } from '../waiting/commit-waiters.ts'
import type { ClientAppends } from './client-appends.ts'
import { countFirstTurn } from './postponed-batches.ts'
import { buildGap, checkRestored, relaxRules } from './restored-batch.ts'
import { type ProduceTransaction, verifyBatch } from './transactional-produce.ts'

const NO_MEMORY =
  'The broker has too little memory for more producer IDs. Retry later, and reuse producers.'

const RESTORING = 'The topic is being restored. Retry until the restore has finished.'
const NOT_RESTORING = 'The topic is not being restored, so it accepts no restored batches.'

const NO_BATCHES = new BatchBuffer(EMPTY_BYTES)

/** What all batches of a Produce request have in common. */
export interface ProduceParams {
  readonly client: ClientIdentity & { readonly version: number }
  /** Whether acks=all. */
  readonly awaitsCommit: boolean
  readonly transaction: ProduceTransaction | undefined
  /** What a network thread found out about the batches. */
  readonly checks: BatchChecks | undefined
}

/** What only few rows have. */
interface RowDetails {
  restored?: RestoredBatch
  /** The limit from transaction verification. */
  firstSequenceMax?: number
  message?: string | null
  recordErrors?: RejectedBatch['recordErrors']
}

/**
 * Takes the batches of one Produce request to their logs. Each has a row, and passes these steps:
 *
 * | step | checks | waits for |
 * | --- | --- | --- |
 * | `#accept` | topic configs, if the CRC and the records are already checked | |
 * | `#verify` | the transaction | the transaction coordinator, for its first batch in a partition |
 * | `#admit` | min ISR, memory for a new producer | |
 * | `#validate` | CRC, records and topic configs, unless it was accepted | a later turn or a worker thread, if it is expensive |
 * | `#submit` | | earlier batches of the partition that are still being validated |
 * | `#enqueue` | leadership, and the restoring state again | the log, which checks sequences and writes |
 */
export class ProducedBatches implements AppendOwner {
  readonly origin = 'client'
  readonly transactionVersion = 0
  readonly appends: Append[]
  /** Undefined for a row that the request handler has rejected. */
  readonly partitions: (LocalPartition | undefined)[]
  /** The waiters of the leadership under which each row was appended. */
  readonly commits: CommitWaiters[]
  /** The connection is not read until these append queues, which the request has filled, have room again. */
  rooms: Completion<void>[] | undefined
  details: Map<number, RowDetails> | undefined
  readonly #shared: ClientAppends
  readonly #params: ProduceParams
  readonly #onWritten: () => void
  readonly #nowMs: number
  #pendingCount: number
  #buffer = NO_BATCHES
  /** The rows from this one on are validated in later event loop turns. */
  #firstPostponed: number | undefined

  /** `onWritten` is called once, when every row has its result. */
  constructor(shared: ClientAppends, params: ProduceParams, count: number, onWritten: () => void) {
    this.appends = new Array<Append>(count)
    this.partitions = new Array<LocalPartition | undefined>(count)
    this.commits = new Array<CommitWaiters>(count)
    this.#shared = shared
    this.#params = params
    this.#onWritten = onWritten
    this.#nowMs = shared.clock.wallMs()
    this.#pendingCount = count
  }

  set(
    row: number,
    partition: LocalPartition,
    records: Records | null,
    restored?: RestoredBatch,
  ): void {
    const { source, start, sizeBytes } = RecordsRange.of(records)
    if (this.#buffer.bytes !== source) this.#buffer = new BatchBuffer(source)
    const append = new Append(this, row, this.#buffer, start, start + sizeBytes)
    append.leaderEpoch = partition.leaderEpoch
    this.appends[row] = append
    this.partitions[row] = partition
    if (restored !== undefined) this.#detailsOf(row).restored = restored
  }

  setRejected(row: number, errorCode: number): void {
    const append = new Append(this, row, NO_BATCHES, 0, 0)
    append.setError(errorCode)
    this.appends[row] = append
  }

  /** Call this once, when every row is set. */
  append(): void {
    const { appends, partitions } = this
    const { transaction } = this.#params
    this.#accept(this.#params.checks ?? this.#check())
    for (let row = 0; row < appends.length; row++) {
      const append = appends[row]!
      const partition = partitions[row]
      if (partition === undefined) {
        append.settle(NO_OFFSET)
        continue
      }
      const restored = this.details?.get(row)?.restored
      if (restored !== undefined) this.#restore(append, partition, restored)
      else if (partition.isRestoring) this.#rejectWhileRestoring(append)
      else if (transaction !== undefined) this.#verify(append, partition, transaction)
      else this.#begin(append, partition)
      const room = partition.appends.waitForRoom()
      if (room !== undefined) (this.rooms ??= []).push(room)
    }
  }

  get mayLimitFirstSequences(): boolean {
    return this.details !== undefined || !this.#shared.retries.isEmpty
  }

  limitFirstSequence({ bytes, row }: Append): number | undefined {
    const { hosted, partition } = this.partitions[row]!
    const limit = this.details?.get(row)?.firstSequenceMax
    return this.#shared.retries.limitFirstSequence(hosted, partition, bytes, limit)
  }

  onRejected(append: Append): void {
    const partition = this.partitions[append.row]!
    partition.hosted.traffic.recordProduceError(append.errorCode, append.sizeBytes)
    append.errorCode = partition.mapAppendError(append.errorCode)
    this.#expectRetry(append)
  }

  onSettled(): void {
    if (--this.#pendingCount === 0) this.#onWritten()
  }

  #countFirstTurn(): number {
    return (this.#firstPostponed ??= countFirstTurn(this.appends, this.partitions))
  }

  /** Does the work of a network thread, for as many batches as this turn has time for. */
  #check(): BatchChecks {
    const starts: number[] = []
    const ends: number[] = []
    for (let row = 0, count = this.#countFirstTurn(); row < count; row++) {
      const { buffer, start, end } = this.appends[row]!
      if (buffer !== this.#buffer) continue
      starts.push(start)
      ends.push(end)
    }
    return this.#shared.validator.check(this.#buffer, { starts, ends })
  }

  #accept(checks: BatchChecks): void {
    const { appends, partitions } = this
    const { validator } = this.#shared
    for (let row = 0; row < appends.length; row++) {
      const partition = partitions[row]
      if (partition === undefined) continue
      const append = appends[row]!
      const { buffer, start, end } = append
      const rules = this.#rulesOf(row, partition)
      const batch = validator.acceptChecked(buffer, start, end, checks, rules, this.#timeOf(row))
      if (batch === undefined) continue
      append.isValidated = true
      append.setSummary(batch)
    }
  }

  #rulesOf(row: number, { hosted }: LocalPartition): AppendRules {
    const rules = hosted.rules.of(hosted.config, this.#params.client.version)
    const restored = this.details?.get(row)?.restored
    return restored === undefined ? rules : relaxRules(rules, restored)
  }

  #timeOf(row: number): number {
    return this.details?.get(row)?.restored?.logAppendTimeMs ?? this.#nowMs
  }

  #verify(append: Append, partition: LocalPartition, transaction: ProduceTransaction): void {
    verifyBatch(partition, append.bytes, transaction, this.#params.client.version, {
      accept: (firstSequenceMax) => {
        if (firstSequenceMax !== undefined)
          this.#detailsOf(append.row).firstSequenceMax = firstSequenceMax
        this.#begin(append, partition)
      },
      reject: (errorCode, message) => this.#fail(append, errorCode, message),
    })
  }

  #begin(append: Append, partition: LocalPartition): void {
    if (!this.#admit(append, partition)) return
    if (append.isValidated) this.#submit(append, partition)
    else this.#validate(append, partition)
  }

  /** Like `#begin`, for a batch or an offset gap of a restore. */
  #restore(append: Append, partition: LocalPartition, restored: RestoredBatch): void {
    const problem = checkRestored(restored, append.bytes)
    if (problem !== undefined) return this.#fail(append, ErrorCode.INVALID_REQUEST, problem)
    if (!partition.hosted.config.isRestoring)
      return this.#fail(append, ErrorCode.POLICY_VIOLATION, NOT_RESTORING)
    append.expectedOffset = restored.baseOffset
    if (restored.gapOffsets === 0) return this.#begin(append, partition)
    if (!this.#admit(append, partition)) return
    append.replaceBytes(buildGap(this.#shared.tools, restored))
    this.#submit(append, partition)
  }

  /** All clients retry this error, know that nothing was written, and do not reload their metadata for it. */
  #rejectWhileRestoring(append: Append): void {
    this.#fail(append, ErrorCode.NOT_ENOUGH_REPLICAS, RESTORING)
  }

  #admit(append: Append, partition: LocalPartition): boolean {
    const { awaitsCommit, client } = this.#params
    partition.hosted.traffic.produceRequests++
    const lacksReplicas = awaitsCommit && partition.isUnderMinInSync
    if (!lacksReplicas && partition.log.admitProducer(append, client)) return true
    this.#refuse(append, partition, lacksReplicas)
    return false
  }

  /** Also a lack of memory gives NOT_ENOUGH_REPLICAS: all clients retry it, and know that nothing was written. */
  #refuse(append: Append, { hosted }: LocalPartition, lacksReplicas: boolean): void {
    hosted.traffic.recordProduceError(ErrorCode.NOT_ENOUGH_REPLICAS, append.sizeBytes)
    append.setError(ErrorCode.NOT_ENOUGH_REPLICAS)
    if (!lacksReplicas) this.#detailsOf(append.row).message = NO_MEMORY
    // The log itself holds back the successors of a refused first batch, so a flood need not fill the expected retries.
    if (lacksReplicas || new BatchView(append.bytes).baseSequence !== 0) this.#expectRetry(append)
    append.settle(NO_OFFSET)
  }

  #validate(append: Append, partition: LocalPartition): void {
    const { bytes, row } = append
    const rules = { ...this.#rulesOf(row, partition), partitionName: partition.name }
    if (row >= this.#countFirstTurn()) return this.#validateLater(append, partition, rules)
    const outcome = this.#shared.validator.begin(bytes, rules, this.#timeOf(row))
    if (outcome.kind === 'deferred') this.#validateLater(append, partition, rules, outcome)
    else if (this.#apply(append, partition, outcome)) this.#submit(append, partition)
  }

  /** Reserves the batch's position in the append order first, so that later appends to the partition wait for it. */
  #validateLater(
    append: Append,
    partition: LocalPartition,
    rules: AppendRules,
    deferred?: DeferredValidation,
  ): void {
    const { bytes, row } = append
    const onReady = partition.appends.reserve(bytes.length)
    this.#shared.validateLater(bytes, rules, this.#timeOf(row), deferred, (outcome) =>
      onReady(() => {
        if (outcome === undefined) this.#fail(append, ErrorCode.REQUEST_TIMED_OUT)
        else if (this.#apply(append, partition, outcome)) this.#enqueue(append, partition)
      }),
    )
  }

  /** Takes over the bytes of an accepted batch, or fails the row and returns false. */
  #apply(append: Append, { hosted, log }: LocalPartition, outcome: ValidationOutcome): boolean {
    if (outcome.kind === 'accepted') {
      append.replaceBytes(outcome.bytes)
      return true
    }
    const { errorCode, isMalformed, message, recordErrors } = outcome
    hosted.traffic.recordProduceError(errorCode, append.sizeBytes)
    this.#detailsOf(append.row).recordErrors = recordErrors
    this.#fail(append, errorCode, message, isMalformed ? NO_OFFSET : log.logStartOffset)
    return false
  }

  #submit(append: Append, partition: LocalPartition): void {
    const { appends } = partition
    if (appends.isEmpty) this.#enqueue(append, partition)
    // A closure here would make every call allocate its context.
    else appends.submit(append.sizeBytes, this.#enqueue.bind(this, append, partition))
  }

  #enqueue(append: Append, partition: LocalPartition): void {
    // The leader may have changed while the batch waited.
    if (partition.leaderEpoch !== append.leaderEpoch)
      return this.#fail(append, ErrorCode.NOT_LEADER_OR_FOLLOWER)
    if (partition.errorCode !== ErrorCode.NONE) return this.#fail(append, partition.errorCode)
    // A restore may have taken over the topic while the batch waited.
    if (partition.isRestoring && append.expectedOffset === undefined)
      return this.#rejectWhileRestoring(append)
    this.commits[append.row] = partition.commits
    partition.log.enqueue(append)
  }

  /** Settles a row that does not reach its log. */
  #fail(
    append: Append,
    errorCode: number,
    message: string | null = null,
    logStartOffset = NO_OFFSET,
  ): void {
    append.setError(errorCode)
    this.#detailsOf(append.row).message = message
    this.#expectRetry(append)
    append.settle(logStartOffset)
  }

  #expectRetry({ bytes, errorCode, row }: Append): void {
    const { hosted, partition } = this.partitions[row]!
    this.#shared.retries.onRejected(hosted.id, partition, bytes, errorCode)
  }

  #detailsOf(row: number): RowDetails {
    this.details ??= new Map()
    const details = this.details.get(row) ?? {}
    this.details.set(row, details)
    return details
  }
}
