/**
 * A worker has one entry for each record that it has acquired and not yet acknowledged. The entry's phase and its lock
 * change independently: a handler keeps running while its lock is lost, and a new delivery only continues the lock.
 * Only the worker writes the table, and only the share consumer changes a lock.
 */
import type { Timer } from '@samsa/base'
import type { ShareRecord } from '../share/acquired-records.ts'
import type { Lock } from '../share/lock-state.ts'
import type { DeliveredJob } from './job.ts'

export interface Entry {
  readonly key: string
  /** The first delivery to this worker. Later ones cost the job no attempt. */
  readonly delivered: DeliveredJob
  /** A `settling` job has ended, and is being written and acknowledged. Only a job that cannot be stored is `delayed`. */
  phase: 'waiting' | 'running' | 'settling' | 'delayed'
  readonly lock: Lock
  /** False once the queue's topics have refused the job. */
  canStore: boolean
  /** Ends the phase `delayed`. */
  timer: Timer | undefined
}

export type JobTable = ReadonlyMap<string, Entry>

/** Builds the table's keys. Most of a key is that of the record before, and formatting it again would be slow. */
export class EntryKeys {
  #last: Omit<RecordId, 'offset'> | undefined = undefined
  #suffix = ''

  keyOf({ topicId, partition, offset, timestamp, leaderEpoch }: RecordId): string {
    const last = this.#last
    const isSameLog = last?.topicId === topicId && last.partition === partition
    if (!isSameLog || last.timestamp !== timestamp || last.leaderEpoch !== leaderEpoch) {
      this.#last = { topicId, partition, timestamp, leaderEpoch }
      this.#suffix = ['', partition, timestamp, leaderEpoch, topicId].join(' ')
    }
    return `${offset}${this.#suffix}`
  }
}

/** The timestamp and epoch distinguish a record from one that has replaced it after a truncation. */
type RecordId = Pick<ShareRecord, 'topicId' | 'partition' | 'offset' | 'timestamp' | 'leaderEpoch'>
