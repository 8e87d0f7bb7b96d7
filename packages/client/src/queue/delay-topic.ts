/**
 * A delay topic keeps jobs until they are due. Each of its first partitions is a *level* with a fixed wait, so the
 * records of a level become ready in offset order, and a long delay never holds up a short one. After its wait, a job
 * that is not yet due is written to the level that fits the rest of its delay. The last partition stores how far each
 * level has been moved (`delay-progress.ts`).
 */
import { partitionNameOf } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import type { KnownTopic } from '../cluster/cluster-metadata.ts'
import type { ConsumedRecord } from '../consumer/fetched-records.ts'
import type { PartitionReader } from '../consumer/partition-reader.ts'
import { ClientError } from '../errors.ts'
import type { ProducerRecord } from '../producer/producer-record.ts'
import { type StoredJob, toJobRecord } from './job-record.ts'

/** From 250 ms to 3 days. */
export const LEVEL_WAITS_MS: readonly number[] = Array.from(
  { length: 11 },
  (_, level) => 250 * 4 ** level,
)
export const PROGRESS_PARTITION: number = LEVEL_WAITS_MS.length
/** A year. A longer delay is most likely a time in the wrong unit. */
export const DELAY_MS_MAX: number = 366 * 24 * 3600 * 1000
const PAGE_BYTES_MAX = 64 * 1024

export type DelayTopic = Pick<KnownTopic, 'name' | 'topicId'>

export function isDelayMs(value: unknown): value is number {
  return typeof value === 'number' && value >= 0 && value <= DELAY_MS_MAX
}

/**
 * A short wait may exceed the delay by 250 ms, which saves moves, and is the most that the job can be late. A long wait
 * leaves a fifth of the delay, in which workers can move a burst of earlier jobs.
 */
export function chooseLevel(delayMs: number): number {
  const fits = (waitMs: number): boolean =>
    waitMs < 10_000 ? waitMs <= delayMs + LEVEL_WAITS_MS[0]! : waitMs <= delayMs * 0.8
  return Math.max(0, LEVEL_WAITS_MS.findLastIndex(fits))
}

export function toDelayedRecord(
  topic: string,
  job: StoredJob,
  dueMs: number,
  nowMs: number,
): ProducerRecord {
  const { key, value, headers } = toJobRecord(topic, { ...job, state: { ...job.state, dueMs } })
  return { topic, partition: chooseLevel(dueMs - nowMs), timestamp: nowMs, key, value, headers }
}

export interface DelayPage {
  readonly records: ConsumedRecord[]
  readonly nextOffset: number
  readonly lastEpoch: number
  readonly endOffset: number
}

/** Sends one Fetch. After an error, the caller must describe the topic again. */
export async function fetchPage(
  reader: PartitionReader,
  { name: topic, topicId }: DelayTopic,
  partition: number,
  offset: number,
  {
    partitionBytesMax = PAGE_BYTES_MAX,
    lastEpoch = -1,
  }: { partitionBytesMax?: number; lastEpoch?: number } = {},
): Promise<DelayPage> {
  const target = { topic, topicId, partition, offset, lastEpoch }
  const [result] = await reader.fetch(reader.leaderOf(target), [target], 0, { partitionBytesMax })
  const name = partitionNameOf(target)
  if (result === undefined)
    throw new ClientError('CLIENT_TIMED_OUT', `Fetch for ${name} was throttled.`)
  if (result.error !== undefined) throw result.error
  if (result.divergingOffset !== undefined) throw truncatedError(name)
  const records: ConsumedRecord[] = []
  const next = result.visit({
    onRecord: (record) => records.push(record) > 0,
    onCorruptBatch: (at, _, reason) => {
      const message = `${name} has a corrupt batch at offset ${at}: ${reason}`
      throw new ClientError('CLIENT_BAD_RESPONSE', message)
    },
  })
  return {
    records,
    nextOffset: next.offset,
    lastEpoch: next.lastEpoch,
    endOffset: result.endOffset,
  }
}

export function truncatedError(name: string): ClientError {
  return new ClientError('CLIENT_REFUSED', `${name} was truncated.`, ErrorCode.OFFSET_OUT_OF_RANGE)
}
