import { messageOf, partitionNameOf, type TopicPartition, type Uuid } from '@samsa/base'
import {
  BatchWalker,
  ensureValid,
  openRecords,
  RecordCursor,
  type RecordHeader,
  type Records,
  type ShareFetchResponseTopicPartition,
} from '@samsa/protocol'
import type { ConsumedRecord } from '../consumer/fetched-records.ts'
import { convertOldFormats, ensureConverted } from '../consumer/old-formats.ts'
import { ClientError } from '../errors.ts'
import type { ShareConsumerSettings } from './options.ts'

export interface SharePartitionId extends TopicPartition {
  readonly topicId: Uuid
}

/** A record that the consumer has acquired. Key, value and headers are views of the ShareFetch response. */
export interface ShareRecord extends Omit<ConsumedRecord, 'highWatermark'> {
  readonly topicId: Uuid
  /** How often the record has been delivered, including this time. A new leader may count fewer. */
  readonly deliveryCount: number
  /** The duration of the record's acquisition lock, which starts again with each renewal. */
  readonly lockMs: number
}

/** Both offsets are inclusive. */
export interface OffsetRange {
  readonly firstOffset: number
  readonly lastOffset: number
}

/** The acquired offsets of one partition in a ShareFetch response. Each is in exactly one of the three lists. */
export interface AcquiredRecords {
  readonly records: readonly ShareRecord[]
  /** Offsets without a record: those of control batches, and those that compaction has removed. */
  readonly gaps: readonly OffsetRange[]
  /** Offsets from an unreadable batch on, or after the last batch. They may have records, so they are no gaps. */
  readonly unread: readonly OffsetRange[]
  /** Why a batch could not be read. */
  readonly error: ClientError | undefined
}

const NO_HEADERS: readonly RecordHeader[] = []

export const partitionKey = (topicId: Uuid, partition: number): string => `${topicId} ${partition}`

/** Decodes the acquired records. The batches may also contain records that other members hold. */
export function readAcquiredRecords(
  { topic, topicId, partition }: SharePartitionId,
  result: { readonly records: Records | null; readonly acquiredRecords: readonly AcquiredRange[] },
  lockMs: number,
  { tools, checksCrcs }: Pick<ShareConsumerSettings, 'tools' | 'checksCrcs'>,
): AcquiredRecords {
  const acquired = new AcquiredOffsets(result.acquiredRecords)
  const records: ShareRecord[] = []
  const gaps: OffsetRange[] = []
  const walker = new BatchWalker(
    convertOldFormats(result.records?.pieces[0] ?? new Uint8Array(), tools),
  )
  const cursor = new RecordCursor()
  let error: ClientError | undefined
  try {
    while (acquired.next < Infinity && walker.next()) {
      const { batch } = walker
      ensureConverted(batch.magic)
      if (batch.nextOffset <= acquired.next) continue
      if (checksCrcs) ensureValid(batch, tools.checksum)
      const { leaderEpoch, isLogAppendTime, isControl } = batch
      if (!isControl) openRecords(batch, tools.compression, cursor)
      while (acquired.next < batch.nextOffset) {
        if (isControl || !cursor.next()) break
        const { offset } = cursor
        acquired.skipTo(offset, gaps)
        if (offset !== acquired.next) continue
        records.push({
          topic,
          topicId,
          partition,
          offset,
          timestamp: cursor.timestamp,
          exactTimestamp: cursor.exactTimestamp,
          isLogAppendTime,
          key: cursor.key,
          value: cursor.value,
          headers: cursor.headersCount === 0 ? NO_HEADERS : cursor.headers,
          leaderEpoch,
          deliveryCount: acquired.deliveryCount,
          lockMs,
        })
        acquired.skipTo(offset + 1)
      }
      acquired.skipTo(batch.nextOffset, gaps)
    }
  } catch (cause) {
    const what = `ShareFetch for ${partitionNameOf({ topic, partition })} at offset ${acquired.next}`
    const message = `${what}: released records that cannot be read; ${messageOf(cause)}`
    error = new ClientError('CLIENT_BAD_RESPONSE', message, 0, { cause })
  }
  const unread: OffsetRange[] = []
  acquired.skipTo(Infinity, unread)
  return { records, gaps, unread, error }
}

type AcquiredRange = ShareFetchResponseTopicPartition['acquiredRecords'][number]

/** Walks through acquired ranges in offset order, without one step per offset, because a gap can be very large. */
class AcquiredOffsets {
  /** The lowest acquired offset that has not been passed; Infinity at the end. */
  next: number
  readonly #ranges: readonly AcquiredRange[]
  #index = 0

  constructor(ranges: readonly AcquiredRange[]) {
    this.#ranges = ranges.toSorted((one, other) => one.firstOffset - other.firstOffset)
    this.next = this.#ranges[0]?.firstOffset ?? Infinity
  }

  get deliveryCount(): number {
    return this.#ranges[this.#index]!.deliveryCount
  }

  /** Passes all acquired offsets below `offset`, and adds them to `skipped`. */
  skipTo(offset: number, skipped?: OffsetRange[]): void {
    while (this.next < offset) {
      const range = this.#ranges[this.#index]!
      const lastOffset = Math.min(range.lastOffset, offset - 1)
      if (lastOffset >= this.next) {
        skipped?.push({ firstOffset: this.next, lastOffset })
        this.next = lastOffset + 1
      }
      if (lastOffset < range.lastOffset) return
      this.next = Math.max(this.next, this.#ranges[++this.#index]?.firstOffset ?? Infinity)
    }
  }
}
