import { partitionNameOf } from '@samsa/base'
import { ErrorCode, shareFetchResponseTopicPartitionAcquiredRecord } from '@samsa/protocol'
import { listOffsetsAt } from '../admin/offsets.ts'
import { valueOf } from '../admin/outcome.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { ensureNoError, errorFromCode } from '../cluster/retry.ts'
import type { ClientConnection } from '../connection/client-connection.ts'
import { ClientError } from '../errors.ts'
import { readAcquiredRecords, type ShareRecord } from './acquired-records.ts'
import type { ShareConsumerSettings } from './options.ts'
import { plainFetch } from './plain-fetch.ts'

const FETCH_LIMITS = { maxWaitMs: 100, maxBytes: 1_048_576 } as const

/**
 * - `same`: the log has the record.
 * - `deleted`: the offset has no record any more, as after retention or compaction.
 * - `truncated`: the offset has another record, or will get one.
 */
export type Comparison = 'same' | 'deleted' | 'truncated'

/**
 * Compares records of one partition, in offset order, with their leader's log. Sends one Fetch, and returns the results
 * for the offsets that it has reached, which are at least one. Rejects with `ClientError`.
 */
export async function compareWithLog(
  cluster: Cluster,
  settings: ShareConsumerSettings,
  nodeId: number,
  records: readonly ShareRecord[],
): Promise<ReadonlyMap<number, Comparison>> {
  const first = records[0]!
  const what = `Fetch for ${partitionNameOf(first)}`
  const connection = await cluster.broker(nodeId)
  const [result] = await plainFetch(connection, [[first.offset, first]], FETCH_LIMITS)
  if (result === undefined) throw new ClientError('CLIENT_BAD_RESPONSE', `${what} has no result.`)
  if (result.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE)
    return compareOutOfRange(connection, records)
  ensureNoError(what, result.errorCode)
  const acquiredRecords = records.map(({ offset }) =>
    shareFetchResponseTopicPartitionAcquiredRecord({ firstOffset: offset, lastOffset: offset }),
  )
  const fetched = { records: result.records, acquiredRecords }
  const read = readAcquiredRecords(first, fetched, first.lockMs, settings)
  const byOffset = new Map(records.map((record) => [record.offset, record]))
  const comparisons = new Map<number, Comparison>()
  for (const { firstOffset } of read.gaps) comparisons.set(firstOffset, 'deleted')
  for (const { offset, leaderEpoch, exactTimestamp } of read.records) {
    const record = byOffset.get(offset)!
    const isSame = leaderEpoch === record.leaderEpoch && exactTimestamp === record.exactTimestamp
    comparisons.set(offset, isSame ? 'same' : 'truncated')
  }
  if (comparisons.size > 0) return comparisons
  // The high watermark of a new leader may still be below the offset.
  throw read.error ?? errorFromCode(what, ErrorCode.OFFSET_NOT_AVAILABLE)
}

/** The first record is outside the log. The Fetch response does not say at which end. */
async function compareOutOfRange(
  connection: ClientConnection,
  records: readonly ShareRecord[],
): Promise<ReadonlyMap<number, Comparison>> {
  const { topic, partition, offset } = records[0]!
  const query = { topic, partition, at: 'earliest' } as const
  const start = valueOf((await listOffsetsAt(connection, [query], 'read_uncommitted'))[0]!)
  if (offset >= start.offset) return new Map(records.map((it) => [it.offset, 'truncated']))
  const deleted = records.filter((it) => it.offset < start.offset)
  return new Map(deleted.map((it) => [it.offset, 'deleted']))
}
