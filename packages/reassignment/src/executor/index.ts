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
  type ExecutionSettings,
  type ExecutionStore,
  type MovementStrategy,
  movementStrategies,
  parseMovementStrategy,
  type StopMode,
} from './options.ts'
export type {
  ExecutionResult,
  MoveCounts,
  MoveResult,
  MoveState,
  MoveType,
  Progress,
} from './progress.ts'
