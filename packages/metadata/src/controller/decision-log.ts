import { assert, type LeaderEpoch, offset, type Offset } from '@samsa/base'
import {
  abortTransactionRecord,
  abortTransactionRecordSchema,
  beginTransactionRecord,
  beginTransactionRecordSchema,
  endTransactionRecord,
  endTransactionRecordSchema,
  kRaftVersionRecord,
} from '@samsa/protocol'
import {
  type MetadataRecord,
  metadataRecord,
  RaftBatchTooLargeError,
  type RaftClient,
  type VoterEndpoint,
} from '@samsa/raft'
import type { MetadataImage } from '../image/image.ts'
import type { ListInterner } from '../image/interner.ts'
import { hasMetadataTransactions } from '../image/metadata-version.ts'
import { MetadataReplay } from '../image/replay.ts'
import type { Decision, PartialDecision } from './controller.ts'

/** Maximum records per batch when a controller operation is not atomic. */
const BATCH_RECORDS_MAX = 10_000

export interface DecisionLogOptions {
  readonly raft: RaftClient
  readonly interner: ListInterner
  /** The epoch in which this node leads the quorum. */
  readonly epoch: LeaderEpoch
  /** The metadata image with all previously committed records, except those of an open metadata transaction. */
  readonly image: MetadataImage
  /** True if an earlier KRaft leader left a metadata transaction open. This controller's first write aborts it. */
  readonly isInTransaction: boolean
}

/**
 * Appends the records that the active controller writes in one epoch to the metadata log, and applies them to its
 * latest metadata image.
 */
export class DecisionLog {
  readonly epoch: LeaderEpoch
  readonly #raft: RaftClient
  readonly #interner: ListInterner
  #image: MetadataImage
  #isInTransaction: boolean

  constructor({ raft, interner, epoch, image, isInTransaction }: DecisionLogOptions) {
    this.epoch = epoch
    this.#raft = raft
    this.#interner = interner
    this.#image = image
    this.#isInTransaction = isInTransaction
  }

  /** The latest metadata image, including uncommitted records. */
  get image(): MetadataImage {
    return this.#image
  }

  /**
   * Writes a controller operation's records and returns the offset of the last one. Records are replayed before
   * they are appended, so records that contradict the metadata image never reach the log. An atomic write that is
   * too large for one batch becomes a metadata transaction (KIP-868) if `metadata.version` allows it. Throws the
   * errors of `RaftClient.append`, leaving the image unchanged.
   */
  write({
    records,
    isAtomic = true,
    finalizedVoter,
  }: Decision<unknown> | PartialDecision<unknown>): Offset {
    if (finalizedVoter !== undefined) this.#finalizeVoters(finalizedVoter)
    if (isAtomic) return this.#writeAtOnce(records)
    let lastOffset = offset(-1)
    for (let start = 0; start < records.length; start += BATCH_RECORDS_MAX) {
      lastOffset = this.#writeBatch(records.slice(start, start + BATCH_RECORDS_MAX))
    }
    return lastOffset
  }

  #writeAtOnce(records: readonly MetadataRecord[]): Offset {
    try {
      return this.#writeBatch(records)
    } catch (error) {
      const level = this.#image.features.metadataVersion
      const isTooLarge = error instanceof RaftBatchTooLargeError
      if (!isTooLarge || !hasMetadataTransactions(level) || this.#isInTransaction) throw error
      return this.#writeTransaction(records)
    }
  }

  #writeBatch(records: readonly MetadataRecord[]): Offset {
    const next = this.#replayed(records)
    const lastOffset = this.#raft.append(this.epoch, records)
    this.#image = next
    this.#isInTransaction = false
    return lastOffset
  }

  #writeTransaction(records: readonly MetadataRecord[]): Offset {
    const begin = beginTransactionRecord({ name: 'A decision of several batches' })
    const first = metadataRecord(beginTransactionRecordSchema, begin)
    const last = metadataRecord(endTransactionRecordSchema, endTransactionRecord())
    const next = this.#replayed([first, ...records, last])
    this.#raft.append(this.epoch, [first])
    try {
      this.#appendHalves(records)
    } catch (error) {
      if (error instanceof RaftBatchTooLargeError) this.#abort(error)
      throw error
    }
    const lastOffset = this.#raft.append(this.epoch, [last])
    this.#image = next
    return lastOffset
  }

  /** Appends the records, halving them recursively until each batch fits. */
  #appendHalves(records: readonly MetadataRecord[]): void {
    const half = records.length >>> 1
    try {
      this.#raft.append(this.epoch, records)
    } catch (error) {
      if (!(error instanceof RaftBatchTooLargeError) || half === 0) throw error
      this.#appendHalves(records.slice(0, half))
      this.#appendHalves(records.slice(half))
    }
  }

  #abort({ message: reason }: RaftBatchTooLargeError): void {
    const abort = abortTransactionRecord({ reason })
    this.#raft.append(this.epoch, [metadataRecord(abortTransactionRecordSchema, abort)])
  }

  #finalizeVoters(endpoints: readonly VoterEndpoint[]): void {
    const replay = new MetadataReplay(this.#image, this.#interner, this.#isInTransaction)
    const lastOffset = this.#raft.finalizeVoters(this.epoch, endpoints)
    const message = kRaftVersionRecord({ kRaftVersion: 1 })
    replay.control({ kind: 'kraftVersion', message }, lastOffset, this.epoch)
    replay.steps()
    this.#image = replay.image
  }

  #replayed(records: readonly MetadataRecord[]): MetadataImage {
    const replay = new MetadataReplay(this.#image, this.#interner, this.#isInTransaction)
    let next = this.#raft.nextOffset()
    for (const record of records) {
      replay.record(record, next, this.epoch)
      next = offset(next + 1)
    }
    replay.steps()
    assert(
      !replay.isInTransaction,
      'the records of one controller operation must not leave a metadata transaction open',
    )
    return replay.image
  }
}
