/**
 * The locks that one share session holds in one partition, and the acknowledgements that wait to be sent for them.
 *
 * A leader applies all of a request's acknowledgements for a partition, or none. Two rules keep one lost lock from
 * failing the others:
 * - An acknowledgement whose lock is known to be lost fails here, without being sent.
 * - After INVALID_RECORD_STATE, acknowledgements are repeated separately for each time at which locks end.
 */
import { partitionNameOf } from '@samsa/base'
import {
  ErrorCode,
  type ShareAcknowledgeRequestTopicPartitionAcknowledgementBatch as AcknowledgementBatch,
} from '@samsa/protocol'
import { ClientError } from '../errors.ts'
import type {
  AcquiredRecords,
  OffsetRange,
  SharePartitionId,
  ShareRecord,
} from './acquired-records.ts'
import { type Instant, leftMsOf, type LockTerm } from './lock-term.ts'

/**
 * `accept` completes a record. `release` makes it available for another delivery, and `reject` ends its deliveries.
 * `gap` ends them too, but without a dead letter, as if the offset had no record. `renew` starts the record's lock
 * again (KIP-1222), and needs Kafka 4.2 or later.
 */
export type AcknowledgeType = 'accept' | 'release' | 'reject' | 'gap' | 'renew'

export const typeCodes = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const

interface Lock extends OffsetRange {
  /** Undefined for offsets that the consumer acknowledges by itself. */
  readonly record: ShareRecord | undefined
  term: LockTerm
  /**
   * `acknowledged` once an acknowledgement other than a renewal is queued. A reclaimed lock is `unverified` until the
   * log has been compared with the record.
   */
  state: 'held' | 'unverified' | 'acknowledged'
}

export interface Acknowledgement {
  readonly lock: Lock
  readonly type: AcknowledgeType
  readonly settle: (error: ClientError | undefined) => void
  /** Whether the acknowledgement has failed together with others that may have been the cause. */
  isSeparate: boolean
}

export class HeldPartition {
  readonly id: SharePartitionId
  /** By offset, in the order in which they were acquired or renewed, which is the order in which they end. */
  readonly #locks = new Map<number, Lock>()
  #pending: Acknowledgement[] = []

  constructor(id: SharePartitionId) {
    this.id = id
  }

  get isEmpty(): boolean {
    return this.#locks.size === 0 && this.#pending.length === 0
  }

  get hasPending(): boolean {
    return this.#pending.length > 0
  }

  get hasPendingRenewal(): boolean {
    return this.#pending.some(({ type }) => type === 'renew')
  }

  /** Adds locks. A new delivery of an offset replaces the earlier one, which can no longer be acknowledged. */
  add({ records, gaps, unread }: AcquiredRecords, term: LockTerm): void {
    for (const record of records) {
      const { offset } = record
      this.#append({ firstOffset: offset, lastOffset: offset, record, term, state: 'held' })
    }
    for (const range of gaps) this.#acknowledgeRange(range, 'gap', term)
    for (const range of unread) this.#acknowledgeRange(range, 'release', term)
  }

  /** Undefined if this delivery of the record is not held, or has been acknowledged. */
  termOf(record: ShareRecord): LockTerm | undefined {
    const lock = this.#locks.get(record.offset)
    return lock?.record === record && lock.state === 'held' ? lock.term : undefined
  }

  /** False if the offset has another delivery, or an acknowledgement that is not complete. */
  mayReclaim(record: ShareRecord): boolean {
    const lock = this.#locks.get(record.offset)
    return lock === undefined || (lock.record === record && lock.state !== 'acknowledged')
  }

  /** Adds a lost lock that the leader has renewed. It cannot be used until `markVerified`. */
  addReclaimed(record: ShareRecord, term: LockTerm): void {
    if (!this.mayReclaim(record)) return
    const { offset } = record
    this.#append({ firstOffset: offset, lastOffset: offset, record, term, state: 'unverified' })
  }

  /** Returns false if the reclaimed lock has been lost again. */
  markVerified(record: ShareRecord): boolean {
    const lock = this.#unverifiedLockOf(record)
    if (lock !== undefined) lock.state = 'held'
    return lock !== undefined
  }

  /** Queues the release of a reclaimed lock, and returns whether there is one. */
  releaseUnverified(record: ShareRecord): boolean {
    if (this.#unverifiedLockOf(record) === undefined) return false
    this.acknowledge(record, 'release', () => {})
    return true
  }

  /** Queues the acknowledgement of a held record. */
  acknowledge(record: ShareRecord, type: AcknowledgeType, settle: Acknowledgement['settle']): void {
    const lock = this.#locks.get(record.offset)!
    if (type !== 'renew') lock.state = 'acknowledged'
    this.#pending.push({ lock, type, settle, isSeparate: false })
  }

  /** Forgets the locks that have ended, and fails the pending acknowledgements that have lost their lock. */
  expire(now: Instant): void {
    for (const [offset, { term }] of this.#locks) {
      if (term.latestEndMs > now.monotonicMs) break
      this.#locks.delete(offset)
    }
    this.#pending = this.#pending.filter(({ lock, type, settle }) => {
      const { record, term } = lock
      // A late renewal proves nothing: leaders confirm it for a record that another member has completed meanwhile.
      const isInTime =
        type === 'renew' ? leftMsOf(term, now) > 0 : term.latestEndMs > now.monotonicMs
      if (record === undefined) return isInTime
      const isHeld = isInTime && this.#locks.get(record.offset) === lock
      if (!isHeld) settle(notHeldError(record))
      return isHeld
    })
  }

  /** Removes and returns the acknowledgements for the next request, in offset order. */
  takePending(): readonly Acknowledgement[] {
    const [first] = this.#pending
    // The sort is stable, so of several acknowledgements of an offset, the earliest is taken.
    const taken = this.#pending
      .filter((one) => !first!.isSeparate || (one.isSeparate && failTogether(first!, one)))
      .sort((one, other) => one.lock.firstOffset - other.lock.firstOffset)
      .filter(({ lock }, at, all) => at === 0 || lock.firstOffset !== all[at - 1]!.lock.firstOffset)
    const isAll = taken.length === this.#pending.length
    this.#pending = isAll ? [] : [...new Set(this.#pending).difference(new Set(taken))]
    return taken
  }

  /** Applies a successful response. `renewedTerm` is when the renewed locks end. */
  confirm(sent: readonly Acknowledgement[], renewedTerm: LockTerm): void {
    for (const { lock, type, settle } of sent) {
      this.#remove(lock)
      if (type === 'renew') {
        lock.term = renewedTerm
        this.#locks.set(lock.firstOffset, lock)
      }
      settle(undefined)
    }
  }

  /** Puts acknowledgements back that the leader has not applied. */
  retry(sent: readonly Acknowledgement[]): void {
    this.#pending = [...sent, ...this.#pending]
  }

  fail(sent: readonly Acknowledgement[], error: ClientError): void {
    const mayBeCausedByOthers =
      error.errorCode === ErrorCode.INVALID_RECORD_STATE &&
      sent.some((one) => !failTogether(sent[0]!, one))
    if (mayBeCausedByOthers) {
      for (const one of sent) one.isSeparate = true
      return this.retry(sent)
    }
    for (const { lock, type, settle } of sent) {
      // A group may forbid renewals, so the record can still be held after a renewal has failed.
      if (type !== 'renew') this.#remove(lock)
      settle(error)
    }
  }

  /** Forgets all locks, after the share session or the leader has lost them. */
  clear(error: ClientError): void {
    this.#locks.clear()
    for (const { settle } of this.#pending.splice(0)) settle(error)
  }

  #acknowledgeRange(range: OffsetRange, type: 'gap' | 'release', term: LockTerm): void {
    const lock: Lock = { ...range, record: undefined, term, state: 'acknowledged' }
    this.#pending.push({ lock, type, settle: () => {}, isSeparate: false })
  }

  #unverifiedLockOf(record: ShareRecord): Lock | undefined {
    const lock = this.#locks.get(record.offset)
    return lock?.record === record && lock.state === 'unverified' ? lock : undefined
  }

  #append(lock: Lock): void {
    this.#locks.delete(lock.firstOffset)
    this.#locks.set(lock.firstOffset, lock)
  }

  #remove(lock: Lock): void {
    if (this.#locks.get(lock.firstOffset) === lock) this.#locks.delete(lock.firstOffset)
  }
}

function failTogether(one: Acknowledgement, other: Acknowledgement): boolean {
  return one.lock.term === other.lock.term && (one.type === 'renew') === (other.type === 'renew')
}

/** Merges neighbouring acknowledgements of one type. They must be in offset order. */
export function toAcknowledgementBatches(sent: readonly Acknowledgement[]): AcknowledgementBatch[] {
  const batches: AcknowledgementBatch[] = []
  for (let start = 0, end = 1; start < sent.length; start = end++) {
    const { type, lock } = sent[start]!
    while (
      sent[end]?.type === type &&
      sent[end]!.lock.firstOffset === sent[end - 1]!.lock.lastOffset + 1
    ) {
      end++
    }
    batches.push({
      firstOffset: lock.firstOffset,
      lastOffset: sent[end - 1]!.lock.lastOffset,
      acknowledgeTypes: [typeCodes[type]],
      unknownTaggedFields: null,
    })
  }
  return batches
}

export function notHeldError(record: ShareRecord): ClientError {
  return new ClientError(
    'CLIENT_REFUSED',
    `cannot acknowledge offset ${record.offset} of ${partitionNameOf(record)}: this consumer does not hold the record. It was already acknowledged, its lock expired, or its leader or share session was lost.`,
    ErrorCode.INVALID_RECORD_STATE,
  )
}
