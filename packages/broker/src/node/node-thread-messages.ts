import type { Address, LogEntry, LogLevel, NodeId } from '@samsa/base'
import type { StaticConfig } from '@samsa/config'

/** The `workerData` of a thread that runs a node. */
export interface NodeThreadData {
  readonly config: StaticConfig
  readonly logLevel: LogLevel
  readonly mayLackHttp: boolean
  readonly raisesLevels: boolean
}

/** A command from the parent thread to the node's thread. */
export type NodeThreadCommand = 'abandon' | 'leave' | 'stop'

/** The identity and addresses that a node reports once it is serving. */
export interface ServingNode {
  readonly nodeId: NodeId
  readonly clusterId: string
  readonly addresses: ReadonlyMap<string, Address>
  readonly httpAddress: Address | undefined
  readonly logDirs: readonly string[]
  readonly networkThreadsMax: number
}

/** An error serialized for another thread, which loses its class. */
export interface SerializedError {
  /** True for a `BrokerError`: an operational failure with a message for users, not a bug. */
  readonly isExpected: boolean
  readonly name: string
  readonly message: string
  readonly stack: string | undefined
  readonly code: string | undefined
}

/** A message from the node's thread to the parent thread. */
export type NodeThreadEvent =
  | { readonly kind: 'ended' }
  /** Reports that the node's controlled shutdown has finished. */
  | { readonly kind: 'left' }
  | { readonly kind: 'failed'; readonly error: SerializedError }
  | ({ readonly kind: 'log' } & LogEntry)
  /** The node failed to start. */
  | { readonly kind: 'refused'; readonly error: SerializedError }
  | { readonly kind: 'serving'; readonly node: ServingNode }
