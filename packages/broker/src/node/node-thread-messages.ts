import type { Address, LogEntry, LogLevel, NodeId } from '@samsa/base'
import type { StaticConfig } from '@samsa/config'

/** What a thread that runs a node is started with. */
export interface NodeThreadData {
  readonly config: StaticConfig
  readonly logLevel: LogLevel
  readonly mayLackHttp: boolean
}

/** What it is told. */
export type NodeOrder = 'abandon' | 'leave' | 'stop'

/** What a node that serves tells of itself. */
export interface ServingNode {
  readonly nodeId: NodeId
  readonly clusterId: string
  readonly addresses: ReadonlyMap<string, Address>
  readonly httpAddress: Address | undefined
  readonly logDirs: readonly string[]
}

/** An error as it crosses threads: its class stays behind. */
export interface ToldError {
  /** It was a `BrokerError`: the world is at fault, and its message is for people. */
  readonly isExpected: boolean
  readonly name: string
  readonly message: string
  readonly stack: string | undefined
  readonly code: string | undefined
}

/** What it tells. */
export type NodeNews =
  | { readonly kind: 'ended' }
  /** It has handed its partitions over. */
  | { readonly kind: 'left' }
  | { readonly kind: 'failed'; readonly error: ToldError }
  | ({ readonly kind: 'log' } & LogEntry)
  /** It could not start. */
  | { readonly kind: 'refused'; readonly error: ToldError }
  | { readonly kind: 'serving'; readonly node: ServingNode }
