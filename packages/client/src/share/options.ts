import type { BatchTools } from '@samsa/protocol'
import type { ClusterOptions } from '../cluster/options.ts'
import { ClientError } from '../errors.ts'

/**
 * Kafka's `share.acquire.mode` (KIP-1206). With `batch_optimized`, each leader acquires whole batches, and the
 * consumer buffers the records that exceed the limit of a poll. With `record_limit`, all leaders together acquire
 * no more than that limit.
 */
export type AcquireMode = 'batch_optimized' | 'record_limit'

export interface ShareConsumerOptions extends ClusterOptions {
  readonly tools: BatchTools
  /** The share group's ID. */
  readonly groupId: string
  /** Defaults to `batch_optimized`. `record_limit` needs Kafka 4.2 or later. */
  readonly acquireMode?: AcquireMode
  /**
   * Whether the member fetches from every partition of its topics, whatever its assignment, so that no record waits
   * for a member that is busy or hangs. Leaders do not check assignments. This takes a share session on each leader.
   */
  readonly fetchesAllPartitions?: boolean
  /** Kafka's `client.rack`. */
  readonly rack?: string
  /** The most records that one `poll` returns, unless the call has its own limit. */
  readonly pollRecordsMax?: number
  readonly fetchWaitMsMax?: number
  /**
   * The wait of a ShareFetch that can hold up other work: acknowledgements of records from the same leader, or, with
   * `record_limit`, fetches from other leaders. Defaults to 100 ms.
   */
  readonly shortFetchWaitMsMax?: number
  readonly fetchBytesMin?: number
  readonly fetchBytesMax?: number
  /** Whether to verify the CRCs of fetched batches. Defaults to true. */
  readonly checksCrcs?: boolean
}

export type ShareConsumerSettings = Required<Omit<ShareConsumerOptions, keyof ClusterOptions>>

const INT32_MAX = 0x7fffffff

export function shareConsumerSettings(options: ShareConsumerOptions): ShareConsumerSettings {
  if (options.groupId === '') {
    throw new ClientError('CLIENT_UNSUPPORTED', 'a share consumer needs a non-empty groupId.')
  }
  const fetchWaitMsMax = options.fetchWaitMsMax ?? 500
  return {
    tools: options.tools,
    groupId: options.groupId,
    acquireMode: options.acquireMode ?? 'batch_optimized',
    fetchesAllPartitions: options.fetchesAllPartitions ?? false,
    rack: options.rack ?? '',
    pollRecordsMax: validateRecordsMax(options.pollRecordsMax ?? 500),
    fetchWaitMsMax,
    shortFetchWaitMsMax: Math.min(options.shortFetchWaitMsMax ?? 100, fetchWaitMsMax),
    fetchBytesMin: options.fetchBytesMin ?? 1,
    fetchBytesMax: options.fetchBytesMax ?? 52_428_800,
    checksCrcs: options.checksCrcs ?? true,
  }
}

export function validateRecordsMax(recordsMax: number): number {
  if (Number.isInteger(recordsMax) && recordsMax >= 1 && recordsMax <= INT32_MAX) return recordsMax
  throw new ClientError(
    'CLIENT_REFUSED',
    `invalid maximum of ${recordsMax} records per poll: it must be an integer from 1 to ${INT32_MAX}.`,
  )
}
