import type { LogEntry, LogLevel } from '@samsa/base'
import type { Properties, SourceOffset } from '../api/index.ts'
import type { ConnectorListener, TaskListener, TaskStart } from '../host/plugin-host.ts'

export interface ThreadData {
  readonly worker: Properties
  readonly variables: Readonly<Record<string, string | undefined>> | undefined
  readonly version: string
  readonly logLevel: LogLevel
  /** A counter in shared memory that a plug-in thread increments on a timer, so the worker sees if it is blocked. */
  readonly heartbeats: Int32Array
}

export const HEARTBEAT_INTERVAL_MS = 250

/** The calls that the worker makes to a plug-in thread. `id` identifies a connector or task in the thread. */
export type ThreadCall =
  | { readonly method: 'listPlugins'; readonly includesExternal: boolean }
  | { readonly method: 'validate'; readonly config: Properties }
  | {
      readonly method: 'checkOffsets'
      readonly config: Properties
      readonly offsets: readonly SourceOffset[]
    }
  | { readonly method: 'startConnector'; readonly id: number; readonly config: Properties }
  | { readonly method: 'startTask'; readonly id: number; readonly start: TaskStart }
  | { readonly method: 'setPaused'; readonly id: number; readonly isPaused: boolean }
  | { readonly method: 'stop'; readonly id: number }

export type ListenerMethod = keyof TaskListener | keyof ConnectorListener

/** The calls that a plug-in thread makes to the Connect worker on the main thread. */
export type WorkerCall =
  | { readonly method: 'log'; readonly entry: LogEntry }
  | { readonly method: 'exiting'; readonly trace: string }
  | { readonly method: ListenerMethod; readonly id: number; readonly values: readonly unknown[] }
