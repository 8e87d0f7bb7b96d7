import type { BatchView } from '@samsa/protocol'
import type { AbortedTransaction } from '../index/aborted-transaction.ts'
import type { EpochEntry } from '../epoch/leader-epoch-cache.ts'
import type { OffsetIndexEntry, TimeIndexEntry } from './index-entries.ts'

/**
 * Checks an index or checkpoint against a log's batches, in order. `fault` describes the first problem found, and
 * is empty while there is none.
 */
export interface BatchCheck {
  readonly fault: string
  take(batch: BatchView, position: number): void
  /** Skips an unreadable byte range of the segment. Index entries that point into it cannot be verified. */
  skip(from: number, to: number): void
  /** Completes the file's verification. Call it after the last batch. */
  finish(): void
}

/** Checks that every `.index` entry has the last offset and the start position of a batch. */
export class OffsetIndexCheck implements BatchCheck {
  fault = ''
  readonly #entries: readonly OffsetIndexEntry[]
  #next = 0

  constructor(entries: readonly OffsetIndexEntry[]) {
    this.#entries = entries
  }

  take(batch: BatchView, position: number): void {
    const entry = this.#entries[this.#next]
    if (entry === undefined || entry.position > position) return
    if (entry.position < position || entry.offset !== batch.lastOffset) this.#reportMismatch(entry)
    this.#next += 1
  }

  skip(_from: number, to: number): void {
    while ((this.#entries[this.#next]?.position ?? to) < to) this.#next += 1
  }

  finish(): void {
    const entry = this.#entries[this.#next]
    if (entry !== undefined) this.#reportMismatch(entry)
  }

  #reportMismatch({ offset, position }: OffsetIndexEntry): void {
    this.fault ||= `no batch with last offset ${offset} starts at byte ${position}`
    this.#next = this.#entries.length
  }
}

/** Checks that every `.timeindex` entry has the largest timestamp up to the batch that contains its offset. */
export class TimeIndexCheck implements BatchCheck {
  fault = ''
  readonly #entries: readonly TimeIndexEntry[]
  #next = 0
  #largest = -1
  #isSure = true

  constructor(entries: readonly TimeIndexEntry[]) {
    this.#entries = entries
  }

  take(batch: BatchView): void {
    this.#largest = Math.max(this.#largest, batch.maxTimestamp)
    for (;;) {
      const entry = this.#entries[this.#next]
      if (entry === undefined || entry.offset > batch.lastOffset) return
      const isTrue = entry.offset >= batch.baseOffset && entry.timestamp === this.#largest
      if (!isTrue && this.#isSure) this.#reportMismatch(entry)
      this.#next += 1
    }
  }

  /**
   * Records that part of the segment is unreadable. That part may have held the largest timestamp, so later time
   * index entries cannot be verified.
   */
  skip(): void {
    this.#isSure = false
  }

  finish(): void {
    const entry = this.#entries[this.#next]
    if (entry !== undefined && this.#isSure) this.#reportMismatch(entry)
  }

  #reportMismatch({ timestamp, offset }: TimeIndexEntry): void {
    this.fault ||= `the largest timestamp up to offset ${offset} is not ${timestamp}`
  }
}

/** Checks that every batch has the leader epoch that `leader-epoch-checkpoint` gives for its offset. */
export class EpochCheck implements BatchCheck {
  fault = ''
  readonly #entries: readonly EpochEntry[]
  #at = -1

  constructor(entries: readonly EpochEntry[]) {
    this.#entries = entries
  }

  take({ baseOffset, leaderEpoch }: BatchView): void {
    while ((this.#entries[this.#at + 1]?.startOffset ?? Infinity) <= baseOffset) this.#at += 1
    const entry = this.#entries[this.#at]
    if (entry === undefined || entry.epoch === leaderEpoch) return
    this.fault ||= `offset ${baseOffset} has leader epoch ${leaderEpoch}, not ${entry.epoch}`
  }

  skip(): void {}
  finish(): void {}
}

/**
 * Checks that every `.txnindex` entry refers to an abort marker, and that every aborted transaction with records in
 * the log has an entry. Without the entry, read_committed consumers would see aborted records.
 */
export class TransactionIndexCheck implements BatchCheck {
  fault = ''
  readonly #entries: readonly AbortedTransaction[]
  readonly #isAbort: (batch: BatchView) => boolean
  /** Producers that have records of an open transaction in this segment or an earlier one. */
  readonly #open: Set<number>
  #hasSkipped = false
  #next = 0

  constructor(
    entries: readonly AbortedTransaction[],
    isAbort: (batch: BatchView) => boolean,
    open: Set<number>,
  ) {
    this.#entries = entries
    this.#isAbort = isAbort
    this.#open = open
  }

  take(batch: BatchView): void {
    if (!batch.isTransactional) return
    const { producerId, lastOffset } = batch
    if (!batch.isControl) return void this.#open.add(producerId)
    const hadRecords = this.#open.delete(producerId)
    if (this.#hasSkipped || !this.#isAbort(batch)) return
    const entry = this.#entries[this.#next]
    if (entry?.lastOffset === lastOffset && entry.producerId === producerId) this.#next += 1
    else if (entry !== undefined && entry.lastOffset <= lastOffset) this.#reportMismatch(entry)
    else if (hadRecords) this.fault ||= `the transaction aborted at offset ${lastOffset} is missing`
  }

  skip(): void {
    this.#next = this.#entries.length
    this.#open.clear()
    this.#hasSkipped = true
  }

  finish(): void {
    const entry = this.#entries[this.#next]
    if (entry !== undefined) this.#reportMismatch(entry)
  }

  #reportMismatch({ lastOffset, producerId }: AbortedTransaction): void {
    this.fault ||= `producer ${producerId} has no abort marker at offset ${lastOffset}`
    this.#next = this.#entries.length
  }
}
