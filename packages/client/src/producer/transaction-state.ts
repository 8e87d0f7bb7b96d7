/**
 * The states of a transactional producer. A dash is a call that is rejected in that state.
 *
 * | state | init | begin | write | commit | abort | succeeded | timedOut | failed |
 * | --- | --- | --- | --- | --- | --- | --- | --- | --- |
 * | uninitialized | initializing | - | - | - | - | | | |
 * | initializing | - | - | - | - | - | ready | | uninitialized |
 * | ready | - | open | - | - | - | | | |
 * | open | - | - | open | committing | aborting | | | abortable |
 * | abortable | - | - | - | - | aborting | | | |
 * | committing | - | - | - | - | - | ready | commitTimedOut | abortable |
 * | commitTimedOut | - | - | - | committing | - | | | |
 * | aborting | - | - | - | - | - | ready | abortTimedOut | |
 * | abortTimedOut | - | - | - | - | aborting | | | |
 * | fatal | - | - | - | - | - | | | |
 *
 * `write` is sending records or offsets. A fatal error, such as PRODUCER_FENCED, leads from any state to `fatal`.
 */
import { ErrorCode } from '@samsa/protocol'
import type { ClientError } from '../errors.ts'

export type TransactionState =
  | 'uninitialized'
  | 'initializing'
  | 'ready'
  | 'open'
  | 'abortable'
  | 'committing'
  | 'commitTimedOut'
  | 'aborting'
  | 'abortTimedOut'
  | 'fatal'

export type TransactionCall = 'init' | 'begin' | 'write' | 'commit' | 'abort'
export type TransactionEvent = TransactionCall | 'succeeded' | 'timedOut' | 'failed'

type Transitions = Readonly<Partial<Record<TransactionEvent, TransactionState>>>

const transitions: Readonly<Record<TransactionState, Transitions>> = {
  uninitialized: { init: 'initializing' },
  initializing: { succeeded: 'ready', failed: 'uninitialized' },
  ready: { begin: 'open' },
  open: { write: 'open', commit: 'committing', abort: 'aborting', failed: 'abortable' },
  abortable: { abort: 'aborting' },
  committing: { succeeded: 'ready', timedOut: 'commitTimedOut', failed: 'abortable' },
  commitTimedOut: { commit: 'committing' },
  aborting: { succeeded: 'ready', timedOut: 'abortTimedOut' },
  abortTimedOut: { abort: 'aborting' },
  fatal: {},
}

/** Returns the transaction state that follows an event; undefined if the event does not apply in the current state. */
export function nextTransactionState(
  state: TransactionState,
  event: TransactionEvent,
): TransactionState | undefined {
  return transitions[state][event]
}

/** Text for error messages that explains each transaction state and what the application must do next. */
export const stateAdvice: Readonly<Record<TransactionState, string>> = {
  uninitialized: 'Transactions are not initialized. Call initTransactions() first.',
  initializing: 'initTransactions() has not finished. Wait for it.',
  ready: 'The producer is initialized and has no open transaction. Call beginTransaction().',
  open: 'A transaction is open. Commit or abort it first.',
  abortable: 'The transaction has failed. Call abortTransaction().',
  committing: 'commitTransaction() has not finished. Wait for it.',
  commitTimedOut:
    'The commit timed out and may have succeeded. Call commitTransaction() again, or close the producer.',
  aborting: 'abortTransaction() has not finished. Wait for it.',
  abortTimedOut: 'The abort timed out. Call abortTransaction() again, or close the producer.',
  fatal: 'The producer cannot continue. Close it.',
}

/** The step of a transaction that failed. */
export type TransactionStep =
  | 'produce'
  | 'addPartitions'
  | 'sendOffsets'
  | 'commit'
  | 'abort'
  | 'bumpEpoch'

/**
 * Whether an error is fatal for the producer. After any other error, it can abort the transaction and begin
 * another.
 */
export function isFatal({ code, errorCode }: ClientError, step: TransactionStep): boolean {
  if (code === 'CLIENT_AUTHENTICATION_FAILED' || code === 'CLIENT_UNSUPPORTED') return true
  // A failed epoch bump is fatal: the transaction has already ended, so the producer cannot recover by aborting it.
  if (step === 'bumpEpoch') return true
  switch (errorCode) {
    case ErrorCode.PRODUCER_FENCED:
    case ErrorCode.INVALID_PRODUCER_ID_MAPPING:
    case ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED:
    case ErrorCode.CLUSTER_AUTHORIZATION_FAILED:
    case ErrorCode.UNSUPPORTED_VERSION:
      return true
    case ErrorCode.INVALID_PRODUCER_EPOCH:
    case ErrorCode.INVALID_TXN_STATE:
      // In a Produce response these errors are not fatal, because a partition leader cannot distinguish a fenced
      // producer from a timed-out transaction. The producer aborts, and the coordinator's response shows which it
      // was (KIP-588).
      return step !== 'produce'
    case ErrorCode.TRANSACTION_ABORTABLE:
    case ErrorCode.UNKNOWN_PRODUCER_ID:
      return step === 'abort'
    default:
      return step === 'commit' || step === 'abort'
  }
}
