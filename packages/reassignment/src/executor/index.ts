export { Execution, type RunOptions } from './execution.ts'
export { describeLowFactor } from './next-action.ts'
export {
  type Concurrency,
  defaultConcurrency,
  type ExecutionAdmin,
  type ExecutionContext,
  ExecutionError,
  type ExecutionLimits,
  type ExecutionOptions,
  type ExecutionStore,
  movementStrategies,
  parseMovementStrategy,
} from './options.ts'
export type { ExecutionResult, MoveCounts, MoveResult, MoveType, Progress } from './progress.ts'
