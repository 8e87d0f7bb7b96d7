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
  /** The exception's name and message, without frames. */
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

/** An execution that was stopped is `Completed`. One in which a move failed is `CompletedWithError`. */
export type UserTaskStatus = 'Active' | 'InExecution' | 'Completed' | 'CompletedWithError'

export interface UserTaskInfo {
  readonly UserTaskId: string
  readonly RequestURL: string
  readonly ClientIdentity: string
  readonly StartMs: string
  readonly Status: UserTaskStatus
  /** With `fetch_completed_task=true`: the response as text, such as the JSON of an `OptimizationResult`. */
  readonly originalResponse?: string
  /** Samsa's addition: how the execution ended, or why the request failed. */
  readonly Outcome?: string
}

/** The response of `user_tasks`. */
export interface UserTaskState {
  readonly version: number
  readonly userTasks: readonly UserTaskInfo[]
}
