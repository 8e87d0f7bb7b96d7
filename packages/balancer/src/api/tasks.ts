/**
 * The body of every error. Status 400 is a bad parameter. Status 500 has one of Cruise Control's exception names in
 * `errorMessage`:
 * - `NotEnoughValidWindowsException`: the load is not known yet, or the cluster is unreachable. Retry later.
 * - `OptimizationFailureException`: a hard goal cannot be met.
 * - `IllegalArgumentException`: the request does not fit the cluster, as in "Broker [7] does not exist."
 * - `OngoingExecutionException`: another execution is in progress. Retry later.
 */
export interface ErrorResponse {
  readonly version: number
  readonly errorMessage: string
  /** In place of a Java stack trace, an error response has only the exception's name and message. */
  readonly stackTrace: string
}

/** The body of status 202. Repeat the request with the response's `User-Task-ID` header. */
export interface ProgressResult {
  readonly version: number
  readonly progress: readonly {
    readonly version: number
    readonly operation: string
    readonly operationProgress: readonly {
      readonly step: string
      readonly description: string
      readonly 'time-in-ms': number
      readonly completionPercentage: number
    }[]
  }[]
}

/** A user task is `Completed` even if its execution was stopped, and `CompletedWithError` if a move failed. */
export type UserTaskStatus = 'Active' | 'InExecution' | 'Completed' | 'CompletedWithError'

export interface UserTaskInfo {
  readonly UserTaskId: string
  readonly RequestURL: string
  readonly ClientIdentity: string
  readonly StartMs: string
  readonly Status: UserTaskStatus
  /** The task's own response as text, such as a proposal's JSON. Included only with `fetch_completed_task=true`. */
  readonly originalResponse?: string
  /** How the task's execution ended, or why its request failed. Cruise Control has no such field. */
  readonly Outcome?: string
}

/** The response of Cruise Control's `user_tasks` endpoint. */
export interface UserTaskState {
  readonly version: number
  readonly userTasks: readonly UserTaskInfo[]
}
