import type { Move } from '../model/index.ts'

/** Classifies a partition move by its costliest change: the replica set, a log directory, or only order and leader. */
export type MoveType = 'replica' | 'directory' | 'leader'

/**
 * A move is `done` once the metadata shows it. It is `skipped` if it never started, `cancelled` if a stop ended it, and
 * `failed` if it was rejected or could not finish.
 */
export type MoveState = 'pending' | 'moving' | 'done' | 'skipped' | 'cancelled' | 'failed'

export interface MoveResult {
  readonly move: Move
  readonly type: MoveType
  readonly state: MoveState
  /** A sentence that says why the move is not done, or what it is waiting for. It does not name the partition. */
  readonly reason: string | undefined
}

export type MoveCounts = Readonly<Record<MoveState | 'total', number>>

export interface Progress {
  /** An execution has `ended` once all its moves have ended and its throttles are cleared. */
  readonly phase: 'moving' | 'stopping' | 'clearing' | 'ended'
  readonly counts: Readonly<Record<MoveType | 'all', MoveCounts>>
  /** Bytes to copy between brokers and between log directories. Moves that ended without being done do not count. */
  readonly totalBytes: number
  readonly copiedBytes: number
  /** The part of `totalBytes` and `copiedBytes` that is copied between log directories. */
  readonly directoryBytes: { readonly total: number; readonly copied: number }
  readonly inFlight: readonly MoveResult[]
  /** The execution's estimated remaining time. Undefined until there is progress to estimate from. */
  readonly remainingMs: number | undefined
  /** A sentence about what holds moves up, such as an offline broker or an unreachable cluster. */
  readonly waitingFor: string | undefined
  /** Warnings about replication throttles that are overridden or could not be cleared, and about unsaved state. */
  readonly warnings: readonly string[]
}

export interface ExecutionResult {
  /** The result of each partition move, in the order in which the caller passed the moves. */
  readonly moves: readonly MoveResult[]
  readonly progress: Progress
  readonly wasStopped: boolean
}
