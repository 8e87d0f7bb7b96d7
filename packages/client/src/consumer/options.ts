import type { BatchTools } from '@samsa/protocol'
import type { ClusterOptions } from '../cluster/options.ts'
import { ClientError } from '../errors.ts'

/** Where to start in a partition whose committed offset is missing or out of range. With `none`, `poll` rejects. */
export type OffsetReset = 'earliest' | 'latest' | 'none'

/** `read_committed` skips records of open and aborted transactions. */
export type IsolationLevel = 'read_uncommitted' | 'read_committed'

/**
 * `classic` rebalances eagerly with the range assignor. With `consumer` (KIP-848), the coordinator assigns the
 * partitions, and only those that move are revoked.
 */
export type GroupProtocol = 'classic' | 'consumer'

export const isolationCode = (level: IsolationLevel): number => (level === 'read_committed' ? 1 : 0)

export interface ConsumerOptions extends ClusterOptions {
  readonly tools: BatchTools
  /** The consumer group's ID. Required for `subscribe`, `commit` and `committed`. */
  readonly groupId?: string
  /** Kafka's `group.instance.id`, for static membership (KIP-345). */
  readonly groupInstanceId?: string
  /** Kafka's `group.protocol`. Defaults to `classic`. */
  readonly groupProtocol?: GroupProtocol
  /** Kafka's `group.remote.assignor`, such as `uniform` or `range`. Requires the `consumer` protocol. */
  readonly remoteAssignor?: string
  /** Kafka's `auto.offset.reset`. Defaults to `latest`. */
  readonly offsetReset?: OffsetReset
  /** Kafka's `isolation.level`. Defaults to `read_uncommitted`. */
  readonly isolationLevel?: IsolationLevel
  /**
   * Kafka's `client.rack`. Leaders with a `replica.selector.class` redirect fetches to a replica in this rack
   * (KIP-392).
   */
  readonly rack?: string
  readonly fetchWaitMsMax?: number
  readonly fetchBytesMin?: number
  readonly fetchBytesMax?: number
  readonly partitionFetchBytesMax?: number
  /** The most records that one `poll` returns. */
  readonly pollRecordsMax?: number
  /** Fetching pauses while this many bytes are fetched but not yet polled. */
  readonly bufferedBytesMax?: number
  /**
   * The session timeout. With the `consumer` protocol the broker sets its own, and this is only how long the member
   * keeps its partitions without a successful heartbeat. It should not exceed the group's
   * `consumer.session.timeout.ms`.
   */
  readonly sessionTimeoutMs?: number
  /**
   * The heartbeat interval with the `classic` group protocol. With the `consumer` protocol, the coordinator sets
   * it.
   */
  readonly heartbeatIntervalMs?: number
  /**
   * The longest time between two calls of `poll` (`max.poll.interval.ms`). In a rebalance the group waits this long
   * for the member, and then continues without it.
   */
  readonly rebalanceTimeoutMs?: number
  /** Whether to verify the CRCs of fetched batches. Defaults to true. */
  readonly checksCrcs?: boolean
}

export type ConsumerSettings = Required<
  Omit<ConsumerOptions, keyof ClusterOptions | 'groupId' | 'groupInstanceId' | 'remoteAssignor'>
> & {
  readonly groupId: string | undefined
  readonly groupInstanceId: string | null
  readonly remoteAssignor: string | null
}

export function consumerSettings(options: ConsumerOptions): ConsumerSettings {
  if (options.remoteAssignor !== undefined && options.groupProtocol !== 'consumer') {
    throw new ClientError('CLIENT_UNSUPPORTED', "remoteAssignor requires groupProtocol 'consumer'.")
  }
  return {
    tools: options.tools,
    groupId: options.groupId,
    groupInstanceId: options.groupInstanceId ?? null,
    groupProtocol: options.groupProtocol ?? 'classic',
    remoteAssignor: options.remoteAssignor ?? null,
    offsetReset: options.offsetReset ?? 'latest',
    isolationLevel: options.isolationLevel ?? 'read_uncommitted',
    rack: options.rack ?? '',
    fetchWaitMsMax: options.fetchWaitMsMax ?? 500,
    fetchBytesMin: options.fetchBytesMin ?? 1,
    fetchBytesMax: options.fetchBytesMax ?? 52_428_800,
    partitionFetchBytesMax: options.partitionFetchBytesMax ?? 1_048_576,
    pollRecordsMax: options.pollRecordsMax ?? 500,
    bufferedBytesMax: options.bufferedBytesMax ?? 67_108_864,
    sessionTimeoutMs: options.sessionTimeoutMs ?? 45_000,
    heartbeatIntervalMs: options.heartbeatIntervalMs ?? 3_000,
    rebalanceTimeoutMs: options.rebalanceTimeoutMs ?? 300_000,
    checksCrcs: options.checksCrcs ?? true,
  }
}
