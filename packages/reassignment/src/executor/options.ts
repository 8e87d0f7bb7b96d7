import type { Clock } from '@samsa/base'
import type { Admin } from '@samsa/client'

export type ExecutionAdmin = Pick<
  Admin,
  | 'alterConfigs'
  | 'alterPartitionReassignments'
  | 'alterReplicaLogDirs'
  | 'describeCluster'
  | 'describeConfigs'
  | 'describeLogDirs'
  | 'describeTopics'
  | 'electPreferredLeaders'
  | 'listPartitionReassignments'
>

/**
 * Keeps one unfinished execution across a crash, as JSON values under a few keys. Keys consist of letters, digits and
 * dashes. The moves are saved once, in values of at most about 500 kB. Only a small value is saved repeatedly.
 */
export interface ExecutionStore {
  load(): Promise<ReadonlyMap<string, unknown>>
  /** Atomically replaces one key's value in the store of a reassignment's state, and resolves once it is durable. */
  save(key: string, value: unknown): Promise<void>
  /** Deletes everything that is stored about the execution. The deletion need not be atomic. */
  clear(): Promise<void>
}

export interface ExecutionContext {
  readonly admin: ExecutionAdmin
  readonly clock: Clock
  /** Persists the execution so that it can be resumed. Without a store, a crash leaves replication throttles set. */
  readonly store?: ExecutionStore | undefined
}

/** The most moves in flight at one time. Reassignments that other clients started count too. */
export interface Concurrency {
  /** The most partitions that one broker may copy from or to other brokers at a time. */
  readonly replicaMovesPerBroker: number
  readonly replicaMovesPerCluster: number
  readonly directoryMovesPerBroker: number
  readonly directoryMovesPerCluster: number
  /** The most partition leaderships that one broker may gain or lose at a time. */
  readonly leaderMovesPerBroker: number
  readonly leaderMovesPerCluster: number
}

/** The limits on concurrent replica, log directory and leader moves default to Cruise Control's. */
export const defaultConcurrency: Concurrency = {
  replicaMovesPerBroker: 5,
  replicaMovesPerCluster: 1250,
  directoryMovesPerBroker: 2,
  directoryMovesPerCluster: 1250,
  leaderMovesPerBroker: 250,
  leaderMovesPerCluster: 1000,
}

/** Cruise Control's replica movement strategies, by their simple class names. */
export const movementStrategies = [
  'BaseReplicaMovementStrategy',
  'PrioritizeSmallReplicaMovementStrategy',
  'PrioritizeLargeReplicaMovementStrategy',
  'PostponeUrpReplicaMovementStrategy',
  'PrioritizeMinIsrWithOfflineReplicasStrategy',
  'PrioritizeOneAboveMinIsrWithOfflineReplicasStrategy',
] as const

export type MovementStrategy = (typeof movementStrategies)[number]

/** Finds a replica movement strategy by its simple or fully qualified Java class name. */
export function parseMovementStrategy(text: string): MovementStrategy | undefined {
  const name = text.trim().split('.').at(-1)
  return movementStrategies.find((strategy) => strategy === name)
}

/** Whether a stop cancels the moves in flight or lets them finish. */
export type StopMode = 'cancel' | 'finish'

/** The options that can change during an execution. An omitted option keeps its value. */
export interface ExecutionLimits {
  readonly concurrency?: { readonly [Key in keyof Concurrency]?: number | undefined } | undefined
  /** The throttle on each broker's replication and log directory copies. Null, the default, means no limit. */
  readonly throttleBytesPerSecond?: number | null | undefined
  /** The longest time between two checks of the moves in flight. Defaults to 1 second. */
  readonly pollMs?: number | undefined
}

export interface ExecutionOptions extends ExecutionLimits {
  /**
   * The strategies that decide which partition moves start first. A later strategy breaks the ties of an earlier one.
   * By default, moves start in the order in which the caller passed them.
   */
  readonly strategies?: readonly MovementStrategy[] | undefined
  /** Whether moves may change the replication factor. Set this only if the user asked for it. Defaults to false. */
  readonly allowsReplicationFactorChange?: boolean | undefined
  /**
   * Whether the user chose the target replicas, as with kafka-reassign-partitions. If so, the replication factor may
   * fall below `min.insync.replicas`, and a move that only reorders replicas counts as done even if the new preferred
   * leader is out of sync and cannot be elected. Defaults to false.
   */
  readonly isManual?: boolean | undefined
  /**
   * Whether a move may replace a reassignment that is already in progress for its partition. This applies only if the
   * move's `from` replicas are that reassignment's target replicas. Defaults to false.
   */
  readonly redirects?: boolean | undefined
  /** Whether stopping the execution cancels the moves in flight (the default) or lets them finish. */
  readonly stopMode?: StopMode | undefined
  /** How long a move waits for an offline broker, a leader or a lagging replica. Defaults to 5 minutes. */
  readonly graceMs?: number | undefined
  /** A small JSON value of the caller, such as a task ID, which is stored with the execution. */
  readonly attachment?: unknown
}

/** An execution cannot start. The message says why and what to do. */
export class ExecutionError extends Error {
  override readonly name = 'ExecutionError'
}

/** An execution's options, with defaults filled in for those that the caller omitted. */
export interface ExecutionSettings {
  readonly concurrency: Concurrency
  readonly throttleBytesPerSecond: number | null
  readonly pollMs: number
  readonly strategies: readonly MovementStrategy[]
  readonly allowsReplicationFactorChange: boolean
  readonly isManual: boolean
  readonly redirects: boolean
  readonly stopMode: StopMode
  readonly graceMs: number
  readonly attachment?: unknown
}

export const defaultSettings: ExecutionSettings = {
  concurrency: defaultConcurrency,
  throttleBytesPerSecond: null,
  pollMs: 1000,
  strategies: [],
  allowsReplicationFactorChange: false,
  isManual: false,
  redirects: false,
  stopMode: 'cancel',
  graceMs: 300_000,
}

/** Merges options into the settings. Throws for a concurrency or throttle below 1, with which no move would end. */
export function withOptions(
  settings: ExecutionSettings,
  options: ExecutionOptions,
): ExecutionSettings {
  const concurrency = { ...settings.concurrency, ...withoutUndefined(options.concurrency ?? {}) }
  const merged = { ...settings, ...withoutUndefined(options), concurrency }
  const throttleBytesPerSecond = merged.throttleBytesPerSecond ?? 1
  for (const [name, value] of Object.entries({ ...concurrency, throttleBytesPerSecond })) {
    if (!(value >= 1)) throw new ExecutionError(`${name} must be at least 1, but is ${value}.`)
  }
  return merged
}

type Defined<Values> = { [Key in keyof Values]?: Exclude<Values[Key], undefined> }

function withoutUndefined<Values extends object>(values: Values): Defined<Values> {
  const entries = Object.entries(values).filter(([, value]) => value !== undefined)
  return Object.fromEntries(entries) as Defined<Values>
}
