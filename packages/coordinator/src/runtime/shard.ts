import {
  type Admission,
  assert,
  type Clock,
  Completion,
  type LeaderEpoch,
  type Logger,
  offset,
  type Offset,
  type Wheel,
} from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import { type BatchLog, BatchWriter } from './batch-writer.ts'
import type { CommitWaiter } from './coordinator-log.ts'
import type {
  CoordinatorRecord,
  Decided,
  RecordPlace,
  ShardFactory,
  ShardState,
  WriteOperation,
} from './operation.ts'
import { offsetsOf, type Part, partsOf } from './parts.ts'
import { SnapshotRegistry } from './snapshot-registry.ts'
import { WaitingList } from './waiting-list.ts'

/** The log of a shard. */
export interface ShardLog extends BatchLog {
  readonly highWatermark: Offset
  whenCommitted(waiter: CommitWaiter): void
}

export interface ShardServices {
  readonly log: ShardLog
  readonly clock: Clock
  readonly wheel: Wheel
  readonly logger: Logger
  /** How long an answer waits for its commit (`offsets.commit.timeout.ms`). */
  readonly commitTimeoutMs: () => number
  /** Somebody else has written to the log: the state lacks that, and has to be loaded anew. */
  readonly onOutOfStep: () => void
}

/**
 * One partition of a coordinator: its state and the single queue of its changes.
 *
 * | state    | means                                    | becomes                             |
 * | -------- | ---------------------------------------- | ----------------------------------- |
 * | loading  | the log is being replayed                | starting: `start` · closed: `close` |
 * | starting | the state makes ready what it found      | active: all is ready · closed       |
 * | active   | operations run                           | closed                              |
 * | closed   | everything is refused, NOT_COORDINATOR   | –                                   |
 *
 * Before it is active, operations are refused with COORDINATOR_LOAD_IN_PROGRESS.
 *
 * A change goes through these epochs of the registry, which are offsets of the log:
 *
 * committed ≤ written ≤ writing
 *
 * Operations are decided on the latest state, at the writing epoch. One batch at a time is handed to
 * the log, what is decided meanwhile gathers into the next. It moves the written epoch, and the high
 * watermark the committed one, which lets the answers go. A batch that is refused undoes itself and all
 * that was decided after it, but not what was written before.
 */
export class Shard<State extends ShardState> {
  readonly partition: number
  readonly state: State
  readonly registry: SnapshotRegistry
  readonly #clock: Clock
  readonly #log: ShardLog
  readonly #writer: BatchWriter
  readonly #waiting: WaitingList
  readonly #commitWaiter: { awaitedOffset: Offset } & CommitWaiter
  #phase: 'loading' | 'starting' | 'active' | 'closed'
  /** End of what is in the log, by the offsets that this shard has loaded and written. */
  #writtenEpoch: number
  /** Where the log ended when it was loaded. */
  #loadedEpoch: number
  #isCommitting: boolean
  /** `#commitWaiter` waits. */
  #isAwaitingCommit: boolean

  constructor(
    partition: number,
    leaderEpoch: LeaderEpoch,
    factory: ShardFactory<State>,
    services: ShardServices,
  ) {
    const { log, clock, wheel, commitTimeoutMs } = services
    this.partition = partition
    this.registry = new SnapshotRegistry(0)
    this.#clock = clock
    this.#log = log
    this.#writer = new BatchWriter(log, leaderEpoch, services, {
      onWritten: (epoch) => this.#written(epoch),
      onRefused: (errorCode) => this.#refused(errorCode),
      onOutOfStep: () => {
        if (!this.isClosed) services.onOutOfStep()
      },
    })
    this.#waiting = new WaitingList(wheel, () => clock.monotonicMs(), commitTimeoutMs)
    this.#commitWaiter = {
      awaitedOffset: offset(0),
      onCommitted: () => {
        this.#isAwaitingCommit = false
        this.#commit()
      },
      onRefused: (errorCode) => this.close(errorCode),
    }
    this.#phase = 'loading'
    this.#writtenEpoch = 0
    this.#loadedEpoch = 0
    this.#isCommitting = false
    this.#isAwaitingCommit = false
    this.state = factory({
      registry: this.registry,
      partition,
      submit: (operation) => void this.write(operation),
    })
  }

  get leaderEpoch(): LeaderEpoch {
    return this.#writer.leaderEpoch
  }

  get isActive(): boolean {
    return this.#phase === 'active'
  }

  get isClosed(): boolean {
    return this.#phase === 'closed'
  }

  /** Loaded records lie above the high watermark: the leader before may have acknowledged them. */
  get hasUncommittedLoad(): boolean {
    return this.registry.committedEpoch < this.#loadedEpoch
  }

  /** NONE when operations may run, else why not. */
  get errorCode(): number {
    if (this.#phase === 'active') return ErrorCode.NONE
    return this.#phase === 'closed'
      ? ErrorCode.NOT_COORDINATOR
      : ErrorCode.COORDINATOR_LOAD_IN_PROGRESS
  }

  /** This node goes on as the leader, in a new epoch. Its log is the same, and so is the state. */
  continueIn(leaderEpoch: LeaderEpoch): void {
    this.#writer.leaderEpoch = leaderEpoch
  }

  /**
   * What is loaded next stands below `nextOffset` in the log: committed if the high watermark is that
   * far, else on its way there.
   */
  beginLoaded(nextOffset: Offset): void {
    assert(this.#phase === 'loading', 'records are loaded before the shard is active')
    this.registry.begin(nextOffset)
    this.#writtenEpoch = nextOffset
    this.#commit()
  }

  replayLoaded(record: CoordinatorRecord, place: RecordPlace): void {
    this.state.replay(record, place)
  }

  /** The end of a transaction, found in the log. */
  replayLoadedMarker(producerId: number, isCommitted: boolean): void {
    this.state.replayMarker(producerId, isCommitted)
  }

  /**
   * Everything up to the log's end is loaded: makes the state ready, yielding where a turn of the loop
   * should end.
   */
  *start(endOffset: Offset): Generator<void, void> {
    if (this.#phase !== 'loading') return
    this.beginLoaded(endOffset)
    this.#loadedEpoch = endOffset
    this.#phase = 'starting'
    yield* this.state.onLoaded()
    if (this.#phase === 'starting') this.#phase = 'active'
  }

  /** Nothing more is committed here: `errorCode` says why to those who wait for it. */
  close(errorCode: number = ErrorCode.NOT_COORDINATOR): void {
    if (this.#phase === 'closed') return
    const hasStarted = this.#phase !== 'loading'
    this.#phase = 'closed'
    this.#undoAfter(this.registry.committedEpoch, errorCode)
    this.#waiting.close()
    if (hasStarted) this.state.onClosed()
  }

  /** Decides now; effect and answer come when what they rest on is committed. */
  write<Response>(operation: WriteOperation<State, Response>): Admission<Response> {
    const { errorCode } = this
    if (errorCode !== ErrorCode.NONE) {
      return { effect: undefined, response: operation.refused(errorCode) }
    }
    const decided = operation.decide(this.state, this.#clock.wallMs())
    const parts = partsOf(decided, this.#log.batchBytesMax)
    if (parts === undefined) return refuseTooLarge(operation, decided)
    for (const part of parts) this.#apply(part)
    const written = this.#writtenBy(operation, decided)
    decided.onDecided?.()
    this.#writer.flush()
    return written
  }

  #apply(part: Part): void {
    const { records, transaction } = part
    let next = this.registry.writingEpoch
    const epoch = next + offsetsOf(part)
    this.registry.begin(epoch)
    const producerId = transaction?.producerId ?? -1
    if (transaction?.end !== undefined) {
      this.state.replayMarker(producerId, transaction.end.isCommitted)
    }
    for (const record of records) this.state.replay(record, { offset: next++, producerId })
    this.#writer.add(part, epoch)
  }

  #writtenBy<Response>(
    operation: WriteOperation<State, Response>,
    decided: Decided<Response>,
  ): Admission<Response> {
    const { writingEpoch, committedEpoch } = this.registry
    if (writingEpoch > committedEpoch) return this.#waiting.add(writingEpoch, operation, decided)
    decided.onCommitted?.()
    return { effect: undefined, response: decided.response }
  }

  #written(epoch: number): void {
    if (this.isClosed) return
    this.#writtenEpoch = epoch
    this.#commit()
  }

  /** What was decided since rests on what is lost. */
  #refused(errorCode: number): void {
    if (!this.isClosed) this.#undoAfter(this.#writtenEpoch, errorCode)
  }

  /**
   * What is written and below the high watermark is committed; it is waited for the rest. Answers may
   * bring the next operations, whose own answers come after them.
   */
  #commit(): void {
    if (this.#isCommitting) return
    this.#isCommitting = true
    try {
      while (this.#phase !== 'closed') {
        const epoch = Math.min(this.#log.highWatermark, this.#writtenEpoch)
        if (epoch <= this.registry.committedEpoch) break
        this.registry.commit(epoch)
        this.#waiting.committed(epoch)
      }
    } finally {
      this.#isCommitting = false
    }
    if (this.registry.committedEpoch < this.#writtenEpoch) this.#awaitCommit()
  }

  #awaitCommit(): void {
    if (this.#isAwaitingCommit || this.#phase === 'closed') return
    this.#isAwaitingCommit = true
    this.#commitWaiter.awaitedOffset = offset(this.registry.committedEpoch + 1)
    this.#log.whenCommitted(this.#commitWaiter)
  }

  #undoAfter(epoch: number, errorCode: number): void {
    this.#writer.drop()
    this.registry.revert(epoch)
    this.#waiting.failAfter(epoch, errorCode)
  }
}

function refuseTooLarge<State, Response>(
  operation: WriteOperation<State, Response>,
  decided: Decided<Response>,
): Admission<Response> {
  decided.onDecided?.()
  decided.onFailed?.(ErrorCode.MESSAGE_TOO_LARGE)
  const { response } = decided
  // A completion is the operation's own promise: it keeps that itself.
  const isParked = response instanceof Completion
  return {
    effect: undefined,
    response: isParked ? response : operation.refused(ErrorCode.MESSAGE_TOO_LARGE),
  }
}
