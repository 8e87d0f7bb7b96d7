/// <reference lib="esnext.disposable" />

/** Log levels, from least to most severe. */
export type LogLevel = 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'fatal'

/** One entry of a node's log. */
export interface LogEntry {
  readonly level: LogLevel
  readonly message: string
  /** Structured context, such as `topic`, `partition` or `error`. */
  readonly fields: Readonly<Record<string, unknown>>
}

/** Receives a node's log entries. */
export interface Logger {
  /** The minimum level to log. Defaults to `'info'`. */
  readonly level?: LogLevel | undefined
  log(entry: LogEntry): void
}

/** Kafka config keys and their values. Write lists comma-separated, as in `server.properties`. */
export type Configs = Readonly<Record<string, string | number | boolean>>

export interface NodeOptions {
  /**
   * The directory that stores topics, groups and configs. It is created if missing, and its data persists across
   * restarts. Defaults to `.samsa` in the current directory. With `propertiesFile`, use `log.dirs` instead.
   */
  readonly dataDirectory?: string | undefined
  /**
   * The client port on localhost; 0 picks a free port. Defaults to 9092. With `propertiesFile`, use `listeners`
   * instead.
   */
  readonly port?: number | undefined
  /** Additional broker configs. They override those in `propertiesFile`. */
  readonly configs?: Configs | undefined
  /** Path of a `server.properties` file in Apache Kafka's format. */
  readonly propertiesFile?: string | undefined
  /**
   * The cluster ID for a new node: any string, the same on all nodes. Required when a node of a multi-node cluster
   * starts for the first time. Defaults to a random ID.
   */
  readonly clusterId?: string | undefined
  /** A logger, or the minimum level to write to stderr. Defaults to `'warn'`. */
  readonly logger?: Logger | LogLevel | undefined
}

/** A Kafka node that is running in this process. */
export interface KafkaNode {
  /** The `host:port` addresses to give to clients: `new Kafka({ brokers: node.brokers })`. */
  readonly brokers: string[]
  readonly clusterId: string
  readonly nodeId: number
  /** Resolves with the error if the node fails and can no longer serve clients. You must still call `stop`. */
  readonly failed: Promise<Error>
  /**
   * Stops the node cleanly: flushes its data and releases its ports and data directory, which is kept. Resolves
   * once all its resources are freed. Safe to call more than once.
   */
  stop(): Promise<void>
  /** Calls `stop` automatically at the end of an `await using` scope. */
  [Symbol.asyncDispose](): Promise<void>
}

/**
 * Starts a combined broker and controller in this process, and resolves once it serves clients. The node keeps the
 * process alive until it is stopped, and installs no signal handlers.
 *
 * ```js
 * const node = await startNode({ dataDirectory: './data', configs: { 'num.partitions': 3 } })
 * console.log(node.brokers) // [ 'localhost:9092' ]
 * ```
 *
 * If the node cannot start (an unknown config key, a port in use, a directory that another node uses), rejects with
 * an `Error` that has a stable `code` and says how to fix the problem.
 */
export declare function startNode(options?: NodeOptions): Promise<KafkaNode>

/** The version of this package, and of the Apache Kafka whose protocol, file formats and behaviour it follows. */
export declare const versions: { readonly samsa: string; readonly kafka: string }
