/**
 * A worker has one entry for each record that it has acquired and not yet acknowledged. The entry's phase and its lock
 * change independently: a handler keeps running while its lock is lost, and a new delivery only replaces the lock.
 */
import type { Timer } from '@samsa/base'
import type { ClientError } from '../errors.ts'
import type { ShareRecord } from '../share/acquired-records.ts'
import type { DeliveredJob } from './job.ts'

export interface Entry {
  readonly key: string
  /** The first delivery to this worker. Later ones cost the job no attempt. */
  readonly delivered: DeliveredJob
  /** A `settling` job has ended, and is being written and acknowledged. Only a job that cannot be stored is `delayed`. */
  phase: 'waiting' | 'running' | 'settling' | 'delayed'
  lock: Lock
  /** False once the queue's topics have refused the job. */
  canStore: boolean
  /** Ends the phase `delayed`. */
  timer: Timer | undefined
}

/** One delivery of a record. A `reclaiming` lock has been lost, but the partition's new leader may give it back. */
export interface Lock {
  readonly record: ShareRecord
  state: 'held' | 'renewing' | 'unrenewable' | 'acknowledging' | 'reclaiming' | 'lost'
  /** When the lock ends, or would have ended with its leader, on the monotonic clock. */
  endMs: number
  /** The error of the last request for this lock, if it has failed. */
  error: ClientError | undefined
}

export type JobTable = Map<string, Entry>

/** The timestamp and epoch distinguish a record from one that has replaced it after a truncation. */
export function keyOf({ topicId, partition, offset, timestamp, leaderEpoch }: ShareRecord): string {
  return `${offset} ${partition} ${timestamp} ${leaderEpoch} ${topicId}`
}

export function isHeld({ lock: { state } }: Pick<Entry, 'lock'>): boolean {
  return state !== 'reclaiming' && state !== 'lost'
}
