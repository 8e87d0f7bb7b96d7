/**
 * The records of `TOPIC.queue.cancelled`, which all groups share. These formats are stored data.
 *
 * | partition | key | written by | read by |
 * | --- | --- | --- | --- |
 * | 0, cancellations | the job's ID | `cancel` | workers, counts and listings |
 * | 1, ends | the group and the job | a worker that ends a cancelled job, and `discard` | totals |
 *
 * A cancellation does not show whether it came in time, so only an end is counted. Writing an end again changes nothing.
 */
import { tryParseObject } from '@samsa/base'
import type { ConsumedRecord } from '../consumer/fetched-records.ts'
import type { ProducerRecord } from '../producer/producer-record.ts'
import { parsePosition } from './job-id.ts'
import { type JobState, textOf } from './job-record.ts'

/** The only partition that workers need to read. */
export const CANCELLATIONS_PARTITION = 0
export const ENDS_PARTITION = 1

/** After a truncation, or in a recreated topic, a later job gets the same PARTITION-OFFSET. A UUID needs neither field. */
export interface Cancellation {
  /** The timestamp of the job's record in the main topic. */
  readonly timestamp?: number
  /** If that record was already deleted, the time of the cancellation. The job may still wait for a retry. */
  readonly beforeMs?: number
}

/** The end of a job that the broker does not count. */
export interface JobEnd {
  readonly type: 'cancelled' | 'discarded'
  readonly groupId: string
  /** Identifies the job among the group's ends of this type. For a cancelled job with a UUID, it is the ID. */
  readonly job: string
}

const ANY_TIMESTAMP: Cancellation = {}

/** The cancellations that have been read. */
export class CancelledJobs {
  /** A number is a `timestamp`, which saves an object for each job. */
  readonly #byId = new Map<string, number | Cancellation>()

  get size(): number {
    return this.#byId.size
  }

  /** Returns the ID that the record cancels, if any. `has` decides whether a job with that ID is the cancelled one. */
  apply({ partition, key, value }: ConsumedRecord): string | undefined {
    if (partition !== CANCELLATIONS_PARTITION || key === null || value === null) return undefined
    const fields = tryParseObject(textOf(value))
    if (fields === undefined) return undefined
    const [id, { timestamp, beforeMs }] = [textOf(key), fields]
    if (typeof timestamp === 'number') this.#byId.set(id, timestamp)
    else this.#byId.set(id, typeof beforeMs === 'number' ? { beforeMs } : ANY_TIMESTAMP)
    return id
  }

  has({ id, origin }: JobState): boolean {
    const found = this.#byId.size === 0 ? undefined : this.#byId.get(id)
    if (found === undefined) return false
    if (typeof found === 'number') return origin?.timestamp === found
    return found.beforeMs === undefined || (origin?.timestamp ?? Infinity) < found.beforeMs
  }

  clear(): void {
    this.#byId.clear()
  }
}

/** In this file, `topic` is the name of the topic of cancellations. */
export function toCancellationRecord(
  topic: string,
  id: string,
  cancellation: Cancellation,
): ProducerRecord {
  return { topic, partition: CANCELLATIONS_PARTITION, key: id, value: JSON.stringify(cancellation) }
}

export function toCancelledEndRecord(
  topic: string,
  groupId: string,
  { id, origin }: JobState,
  nowMs: number,
): ProducerRecord {
  const job = parsePosition(id) === undefined ? id : `${id} ${origin?.timestamp}`
  return toEndRecord(topic, { type: 'cancelled', groupId, job }, nowMs)
}

export function toEndRecord(topic: string, end: JobEnd, nowMs: number): ProducerRecord {
  const key = JSON.stringify({ type: end.type, groupId: end.groupId, job: end.job })
  return { topic, partition: ENDS_PARTITION, timestamp: nowMs, key, value: '' }
}

export function readEnd({ key, value }: ConsumedRecord): JobEnd | undefined {
  const { type, groupId, job } = (key && value && tryParseObject(textOf(key))) ?? {}
  if (type !== 'cancelled' && type !== 'discarded') return undefined
  return typeof groupId === 'string' && typeof job === 'string' ? { type, groupId, job } : undefined
}
