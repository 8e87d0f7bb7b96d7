import type { Move } from '../model/index.ts'
import type { ExecutionContext, ExecutionLimits, ExecutionOptions, StopMode } from './options.ts'
import type { ExecutionResult, MoveResult, Progress } from './progress.ts'

export interface RunOptions {
  readonly onProgress?: ((progress: Progress) => void) | undefined
  /** Makes `run` reject with the signal's reason after the current step, and leaves the execution to `resume`. */
  readonly signal?: AbortSignal | undefined
}

export declare class Execution {
  /**
   * Reads the moves' topics and saves the plan. Changes nothing in the cluster. Rejects with `ExecutionError` if the
   * store holds an unfinished execution, which `resume` must end first, and with `ClientError`.
   */
  static start(
    context: ExecutionContext,
    moves: readonly Move[],
    options?: ExecutionOptions,
  ): Promise<Execution>
  /** Continues the execution in the store, if there is one. Call `stop` on it to only clean up. */
  static resume(context: ExecutionContext): Promise<Execution | undefined>
  /** The options in effect, with the attachment. */
  get options(): ExecutionOptions & { readonly concurrency: import('./options.ts').Concurrency }
  get progress(): Progress
  /** The state of each move, in the given order. */
  results(): readonly MoveResult[]
  /** Observes the cluster once, settles finished moves and starts the next ones. Rejects with `ClientError`. */
  step(): Promise<Progress>
  /** Steps until the end, and retries while the cluster is unreachable. */
  run(options?: RunOptions): Promise<ExecutionResult>
  /** Starts no more moves. The following steps end the moves in flight and clear the throttles. */
  stop(mode?: StopMode): void
  /** Takes effect in the next step. */
  adjust(limits: ExecutionLimits): void
}
