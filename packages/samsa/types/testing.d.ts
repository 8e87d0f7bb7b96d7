/// <reference lib="esnext.disposable" />
import type { Configs, Logger, LogLevel } from './index.js'

export type { Configs, LogEntry, Logger, LogLevel } from './index.js'

export interface TopicOptions {
  /** Default 1. */
  readonly partitions?: number | undefined
  /** On how many nodes each record lies. Default 3, or as many nodes as there are. */
  readonly replicas?: number | undefined
  /** Keys that Kafka has for topics: `{ 'cleanup.policy': 'compact' }`. */
  readonly configs?: Configs | undefined
}

export interface KafkaOptions {
  /**
   * How many nodes the cluster has, 1 to 9; default 1. Of three, any one may be stopped or killed, and the
   * others go on.
   */
  readonly brokers?: number | undefined
  /** Topics that are there from the start, by name: how many partitions, or more about them. */
  readonly topics?: Readonly<Record<string, number | TopicOptions>> | undefined
  /** Keys of Kafka's `server.properties`. A key that nobody knows is refused. */
  readonly configs?: Configs | undefined
  /** Clients need TLS, with certificates made for the test. With `'mutual'` each user shows one too. */
  readonly tls?: boolean | 'mutual' | undefined
  /**
   * Users log in. Nodes take all three mechanisms, and `clientConfig` gives this one. For `true` it gives
   * SCRAM-SHA-512, and PLAIN to librdkafka, whose SCRAM fails before 2.6.1.
   */
  readonly sasl?: boolean | 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512' | undefined
  /** Names, or passwords by name; default `['admin']`. Implies `sasl`, unless they are names with `tls: 'mutual'`. */
  readonly users?: readonly string[] | Readonly<Record<string, string>> | undefined
  /** The first user may do everything, others what ACLs allow. The principal of alice is `User:alice`. */
  readonly acls?: boolean | undefined
  /**
   * Where records lie. `'disk'`, the default, is a temporary folder. With `'memory'` no file is made; a topic
   * is then lost with the object that `startKafka` gave.
   */
  readonly storage?: 'disk' | 'memory' | undefined
  /** How much `'memory'` may take on each node before writes fail as on a full disk. Default 256 MiB. */
  readonly memoryBytesMax?: number | undefined
  /**
   * A folder of yours instead of a temporary one. It is made where it is missing, and stays. Each node of
   * several has a folder in it.
   */
  readonly directory?: string | undefined
  /** For clients of the first node; others have the ports after it. Default: free ones. */
  readonly port?: number | undefined
  /** Makes what the node draws by chance (ids, for the most part) the same in each run. */
  readonly seed?: number | undefined
  /** Who takes the node's log; a level sends it to stderr. Default: nobody. */
  readonly logger?: Logger | LogLevel | undefined
  /**
   * How long each call on the node may take until it gives up. Default 4,000 ms: less than the 5 s that
   * vitest and Jest give a test, so that the error says what was missing.
   */
  readonly timeoutMs?: number | undefined
}

interface Login<Mechanism> {
  readonly mechanism: Mechanism
  readonly username: string
  readonly password: string
}

/** Addresses, certificates and login of one user, as each family of clients takes them. No files are needed. */
export interface ClientConfig {
  /** For `new Kafka(…)`. `ssl` holds PEM, as options of `node:tls`. */
  readonly kafkajs: {
    readonly brokers: string[]
    readonly ssl?: { readonly ca: string; readonly key?: string; readonly cert?: string }
    readonly sasl?: Login<'plain'> | Login<'scram-sha-256'> | Login<'scram-sha-512'>
  }
  /** For clients built on librdkafka, and `kcat -X`. */
  readonly librdkafka: Record<string, string>
  /** For Kafka's Java client. */
  readonly java: Record<string, string>
  /** `java` as the text of a file for `--command-config`. */
  readonly properties: string
}

/** A record to be written. A plain string is a value without a key. */
export interface Message {
  /** Decides the partition where `partition` does not. */
  readonly key?: string | Uint8Array | null | undefined
  /** Null is a tombstone. */
  readonly value: string | Uint8Array | null
  readonly headers?: Readonly<Record<string, string | Uint8Array>> | undefined
  readonly partition?: number | undefined
  /** Milliseconds since 1970; now by default. */
  readonly timestamp?: number | undefined
}

/** Where a record was written. */
export interface Position {
  readonly partition: number
  readonly offset: number
}

/** A record as it lies in a topic. Texts are read as UTF-8. */
export interface KafkaRecord extends Position {
  readonly key: string | null
  readonly value: string | null
  readonly headers: Readonly<Record<string, string>>
  /** Milliseconds since 1970. */
  readonly timestamp: number
  /** The same, as it is. */
  readonly bytes: { readonly key: Uint8Array | null; readonly value: Uint8Array | null }
}

export interface WaitOptions {
  /** Default: that of `startKafka`. */
  readonly timeoutMs?: number | undefined
}

export interface ReadOptions extends WaitOptions {
  /** Waits until there are so many. By default what is there now is read. */
  readonly count?: number | undefined
  /** Default: all of them, one after another. */
  readonly partition?: number | undefined
}

export interface GroupMember {
  readonly clientId: string
  /** Partitions by topic: `{ orders: [0, 2] }`. */
  readonly assignment: Readonly<Record<string, readonly number[]>>
}

/** Which requests a fault strikes. Those of this object itself are spared, as are those of nodes to each other. */
export interface FaultOptions {
  /** How many it strikes. By default all, until it is cleared. */
  readonly times?: number | undefined
  /** Only requests about this topic. */
  readonly topic?: string | undefined
  /** Only requests of clients with this `clientId`. */
  readonly clientId?: string | undefined
  /** Only requests to the node with this id. */
  readonly node?: number | undefined
}

export interface DisconnectOptions extends FaultOptions {
  /**
   * `'request'`, the default: the request is lost. `'answer'`: it takes effect, and only the answer is lost, so
   * that the client cannot know.
   */
  readonly lost?: 'request' | 'answer' | undefined
}

/** Something that goes wrong. */
export interface Fault {
  /** Requests that it has struck so far. */
  readonly hits: number
  /** It strikes no more. */
  clear(): void
  /** `clear`, for `using`. */
  [Symbol.dispose](): void
}

/** One node of a `TestKafka`. */
export interface TestNode {
  /** From 1 on. */
  readonly id: number
  /** `host:port`, as in `brokers`. It stays the same. */
  readonly broker: string
  /** Stops the node cleanly: others take its partitions over first. `start` brings it back. */
  stop(): Promise<void>
  /** Ends the node as SIGKILL would: nothing is flushed, nobody is told. */
  kill(): Promise<void>
  /**
   * Starts a stopped or killed node again, with its data. Resolves when it has caught up with the others, so
   * that the next one may go.
   */
  start(): Promise<void>
}

/** Kafka for tests: one node or several. All its calls reject with an `Error` that says what was seen last when time is up. */
export interface TestKafka {
  /** For any client: `new Kafka({ brokers: kafka.brokers })`. */
  readonly brokers: string[]
  readonly clusterId: string
  /** All of them, those too that do not run. */
  readonly nodes: readonly TestNode[]

  /**
   * What a client needs to connect as this user, by default the first one.
   *
   * ```js
   * const kafka = await startKafka({ tls: true, users: ['alice', 'bob'] })
   * const client = new Kafka(kafka.clientConfig('bob').kafkajs)
   * ```
   */
  clientConfig(user?: string): ClientConfig

  /**
   * The node that leads a partition (0 by default): the one that clients write to and read from.
   *
   * ```js
   * const leader = await kafka.leaderOf('orders')
   * await leader.kill()
   * ```
   */
  leaderOf(topic: string, partition?: number): Promise<TestNode>
  /** The node that decides for the cluster: which topics there are, and who leads what. */
  activeController(): Promise<TestNode>

  /** Resolves when it can be written to. */
  createTopic(name: string, topic?: number | TopicOptions): Promise<void>
  deleteTopic(name: string): Promise<void>

  /**
   * Writes records in their order and resolves, once they are stored, with where they are.
   *
   * ```js
   * await kafka.produce('orders', ['one', { key: 'k', value: 'two', headers: { trace: '7' } }])
   * ```
   */
  produce(
    topic: string,
    messages: string | Message | readonly (string | Message)[],
  ): Promise<readonly Position[]>

  /** The records of a topic from its beginning, partition after partition. */
  read(topic: string, options?: ReadOptions): Promise<readonly KafkaRecord[]>

  /** Resolves when the group is stable with this many members (at least one by default). */
  waitForGroup(
    groupId: string,
    options?: WaitOptions & { readonly members?: number | undefined },
  ): Promise<readonly GroupMember[]>

  /** Resolves when the group has committed this offset, or a later one, in a partition (0 by default). */
  waitForOffset(
    groupId: string,
    topic: string,
    offset: number,
    options?: WaitOptions & { readonly partition?: number | undefined },
  ): Promise<void>

  /**
   * Resolves when the group has no lag: it has committed the end of every partition that it reads, or has
   * committed before.
   */
  waitForNoLag(groupId: string, options?: WaitOptions): Promise<void>

  /**
   * Answers requests with an error, and does not carry them out. APIs and errors have Kafka's names.
   *
   * ```js
   * kafka.fail('Produce', 'NOT_LEADER_OR_FOLLOWER', { topic: 'orders', times: 2 })
   * ```
   */
  fail(api: string, error: string, options?: FaultOptions): Fault
  /** Answers requests later. */
  delay(api: string, delayMs: number, options?: FaultOptions): Fault
  /** Ends the connection in place of an answer. */
  disconnect(api: string, options?: DisconnectOptions): Fault
  /** Ends all faults. */
  clearFaults(): void

  /** Stops all nodes cleanly. Nothing of them is left in the process or on the disk; `start` brings them back. */
  stop(): Promise<void>
  /** Ends all nodes as SIGKILL would: nothing is flushed, no client is told. */
  kill(): Promise<void>
  /** Starts all stopped or killed nodes again, on the same ports, with their topics and groups. */
  start(): Promise<void>
  /** `stop`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>
}

/**
 * Starts a node of your own in this process: on a free port of 127.0.0.1, in a temporary folder, silent. When it
 * resolves its topics have leaders and groups form without a delay. Many may run side by side.
 *
 * ```js
 * await using kafka = await startKafka({ topics: { orders: 3 } })
 * ```
 *
 * With `brokers: 3` it is a cluster of three nodes, of which a test may kill one.
 *
 * Where there is no `await using` (Node 22), end with `await kafka.stop()`. A node that is forgotten does not
 * keep the process from ending.
 */
export declare function startKafka(options?: KafkaOptions): Promise<TestKafka>
