import { type Admission, Completion, type Timer, type Wheel } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import type { BatchTransaction, WriteResult, WriteOperation } from './operation.ts'

interface PendingOperation {
  /**
   * The log offset that must be committed before the operation completes: the end of its records or, if it wrote
   * none, of the state that it read.
   */
  readonly epoch: number
  readonly deadlineMs: number
  readonly effect: Completion<void>
  readonly transaction: BatchTransaction | undefined
  committed(): void
  failed(errorCode: number): void
}

/**
 * Coordinator operations that are waiting for their records to be committed, in order, with one shared timer. An
 * operation that times out gets REQUEST_TIMED_OUT, but its records are not rolled back.
 */
export class PendingOperations {
  readonly #wheel: Wheel
  readonly #nowMs: () => number
  readonly #timeoutMs: () => number
  #entries: PendingOperation[] = []
  #timer: Timer | undefined = undefined

  constructor(wheel: Wheel, nowMs: () => number, timeoutMs: () => number) {
    this.#wheel = wheel
    this.#nowMs = nowMs
    this.#timeoutMs = timeoutMs
  }

  get length(): number {
    return this.#entries.length
  }

  /**
   * Adds a coordinator write operation that takes effect and responds once the log is committed up to the given
   * offset. If its response is a `Completion`, the operation sends that response itself, later.
   */
  add<State, Response>(
    epoch: number,
    operation: WriteOperation<State, Response>,
    decided: WriteResult<Response>,
  ): Admission<Response> {
    const { response, transaction } = decided
    const effect = new Completion<void>()
    const deadlineMs = this.#nowMs() + this.#timeoutMs()
    if (response instanceof Completion) {
      this.#push({
        epoch,
        deadlineMs,
        effect,
        transaction,
        committed: () => decided.onCommitted?.(),
        failed: (errorCode) => decided.onFailed?.(errorCode),
      })
      return { effect, response }
    }
    const completion = new Completion<Response>()
    this.#push({
      epoch,
      deadlineMs,
      effect,
      transaction,
      committed: () => {
        decided.onCommitted?.()
        completion.resolve(response)
      },
      failed: (errorCode) => {
        decided.onFailed?.(errorCode)
        completion.resolve(operation.errorResponse(errorCode))
      },
    })
    return { effect, response: completion }
  }

  /** Completes the waiting operations whose records end at or before the given committed log offset. */
  committed(epoch: number): void {
    let count = 0
    while (
      count < this.#entries.length &&
      (this.#entries[count] as PendingOperation).epoch <= epoch
    )
      count++
    const entries = this.#entries.splice(0, count)
    for (const entry of entries) entry.committed()
    settleEffects(entries)
  }

  /**
   * Fails the waiting operations whose records end after the given log offset, because those records were rolled
   * back.
   */
  failAfter(epoch: number, errorOf: (transaction: BatchTransaction | undefined) => number): void {
    let from = this.#entries.length
    while (from > 0 && (this.#entries[from - 1] as PendingOperation).epoch > epoch) from--
    const entries = this.#entries.splice(from)
    for (const entry of entries) entry.failed(errorOf(entry.transaction))
    settleEffects(entries)
  }

  close(): void {
    this.#timer?.cancel()
    this.#timer = undefined
  }

  #push(waiting: PendingOperation): void {
    this.#entries.push(waiting)
    this.#timer ??= this.#wheel.schedule(waiting.deadlineMs, () => this.#expire())
  }

  #expire(): void {
    this.#timer = undefined
    const nowMs = this.#nowMs()
    let count = 0
    while (
      count < this.#entries.length &&
      (this.#entries[count] as PendingOperation).deadlineMs <= nowMs
    ) {
      count++
    }
    const overdue = this.#entries.splice(0, count)
    const [first] = this.#entries
    if (first !== undefined) {
      this.#timer = this.#wheel.schedule(first.deadlineMs, () => this.#expire())
    }
    for (const waiting of overdue) waiting.failed(ErrorCode.REQUEST_TIMED_OUT)
    settleEffects(overdue)
  }
}

/**
 * Signals that these write operations have taken effect. Call this last: it lets each client connection start its
 * next request, which must see the complete outcome of the write.
 */
function settleEffects(entries: readonly PendingOperation[]): void {
  for (const { effect } of entries) effect.resolve()
}
