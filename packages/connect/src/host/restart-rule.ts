/**
 * The one rule for sources, sinks and the mirror: a failed task restarts by itself only if the restart writes no record
 * a second time, and if the cause is not a record that it would fail on again.
 */
import { DataError, RetriableError } from '../api/index.ts'

/** Why a failed task must not restart by itself. */
export type RestartBlocker = 'repeats-records' | 'bad-record'

/**
 * A task fails once it has written the same records this many times, for example because a database snapshot keeps
 * starting over. This limits the number of duplicates.
 */
export const WRITES_PER_RECORD_MAX = 3

/** The error that fails a task if a record cannot be processed, and `errors.tolerance` does not allow skipping it. */
export class ToleranceError extends Error {
  override readonly name: string = 'ToleranceError'
}

/** Returns why a failed task must not restart by itself: it may write duplicates, or hit the same bad record. */
export function findRestartBlocker(error: unknown, mayRepeat: boolean): RestartBlocker | undefined {
  if (mayRepeat) return 'repeats-records'
  const isBadRecord =
    error instanceof ToleranceError
      ? !(error.cause instanceof RetriableError)
      : error instanceof DataError
  return isBadRecord ? 'bad-record' : undefined
}

export function describeRestartBlocker(blocker: RestartBlocker): string {
  const reason =
    blocker === 'bad-record'
      ? 'it would fail on the same record'
      : 'each restart may write the records after its committed offsets again'
  return `The task does not restart by itself, because ${reason}. Remove the cause, then restart the task or its worker.`
}
