import { type ClientIdentity, NO_OFFSET, type Offset, offset, type ProducerId } from '@samsa/base'
import { type SummaryFields, BatchView } from '@samsa/protocol'
import type { AbortedTransaction } from '../index/aborted-transaction.ts'
import type { ActiveProducer, TransactionWrite } from '../types.ts'
import { endTransactionMarkerOf } from './control-marker.ts'
import {
  canRetry,
  decodeBounds,
  encodeBounds,
  type EvictedProducers,
  getBounds,
  isBoundsEntry,
  mayBeRetry,
  mergeBounds,
} from './evicted-producers.ts'
import { ENTRY_BYTES, ProducerEntry } from './producer-entry.ts'
import { type ProducerHolder, type ProducerMemory, RecentIds } from '../cache/producer-memory.ts'
import { Transactions } from './transactions.ts'

/** The default `request.timeout.ms`, after which a producer has no more batches in flight behind a refused one. */
const IN_FLIGHT_MS_MAX = 30_000

/** The producers of one partition and their transactions, as of `endOffset`. */
export class ProducerState implements ProducerHolder {
  readonly name: string
  readonly transactions: Transactions = new Transactions()
  /** The producer state reflects every batch below this offset. */
  endOffset: Offset
  /** Offset of the newest producer snapshot on disk. */
  snapshotOffset: Offset
  readonly #producers = new Map<ProducerId, ProducerEntry>()
  #memory: ProducerMemory | undefined
  /** Producers whose first batch was refused. Their later batches must not overtake its retry. */
  #refused: RecentIds | undefined = undefined
  /** The same for refused retries, whose IDs are much older. One range for both would cover most idle producers. */
  #retrying: RecentIds | undefined = undefined
  /** It is also in `producers`, as two entries. */
  #evicted: EvictedProducers | undefined = undefined

  constructor(startOffset: Offset = offset(0), memory?: ProducerMemory, name: string = '') {
    this.name = name
    this.#memory = memory
    this.endOffset = startOffset
    this.snapshotOffset = startOffset
  }

  get producers(): ReadonlyMap<ProducerId, ProducerEntry> {
    return this.#producers
  }

  get producerCount(): number {
    return this.#producers.size - (this.#evicted === undefined ? 0 : 2)
  }

  get evictableCount(): number {
    return this.producerCount - this.transactions.openCount
  }

  /** Whether the producer state has advanced since the newest producer snapshot. */
  get needsSnapshot(): boolean {
    return this.endOffset > this.snapshotOffset
  }

  get oldestTransactionWrite(): TransactionWrite | undefined {
    const producerId = this.transactions.oldestProducerId
    const entry = producerId === undefined ? undefined : this.producers.get(producerId)
    if (entry === undefined || this.#memory === undefined) return undefined
    const ageMs = Math.max(0, this.#memory.nowSeconds() - entry.seenSeconds) * 1000
    return { offset: entry.lastOffset, timestamp: entry.lastTimestamp, ageMs }
  }

  /** Whether `admit` would accept any batch. */
  get admitsAll(): boolean {
    return (
      this.#memory?.isNearLimit !== true &&
      this.#refused === undefined &&
      this.#evicted === undefined
    )
  }

  /** See `PartitionLog.admitProducer`. The batch must have a producer ID. */
  admit(batch: SummaryFields, client: ClientIdentity, topic: string): boolean {
    const memory = this.#memory
    if (memory === undefined) return true
    const { baseSequence, producerId } = batch
    const entry = this.#producers.get(producerId)
    const nowMs = memory.clock.monotonicMs()
    if (this.#refuseIfRetry(batch, entry)) {
      memory.refuseRetry(client, topic)
      return false
    }
    if (entry !== undefined) {
      // The entry must still exist when the batch reaches the log, and no entry with a time in the future is evicted.
      entry.seenSeconds = memory.nowSeconds(nowMs + IN_FLIGHT_MS_MAX)
      return true
    }
    // Any other producer that starts at a later sequence is not new: its entry expired while it was idle.
    if (baseSequence > 0)
      return ![this.#refused, this.#retrying].some((ids) => ids?.mayHave(producerId, nowMs))
    if (memory.growth.admit(ENTRY_BYTES, client, topic)) return true
    this.#refused ??= new RecentIds(IN_FLIGHT_MS_MAX)
    this.#refused.add(producerId, nowMs)
    return false
  }

  get hasEvicted(): boolean {
    return this.#evicted !== undefined
  }

  /**
   * Whether a client's batch may be the retry of an evicted producer, or must not overtake one. The batch was admitted
   * before it was queued, but its producer may have been evicted since.
   */
  refusesAfterEviction(batch: SummaryFields): boolean {
    if (this.#evicted === undefined || this.#memory === undefined) return false
    const { baseSequence, producerId } = batch
    const entry = this.#producers.get(producerId)
    if (this.#refuseIfRetry(batch, entry)) return true
    const followsRetry = entry === undefined && baseSequence > 0
    return (
      followsRetry && this.#retrying?.mayHave(producerId, this.#memory.clock.monotonicMs()) === true
    )
  }

  #refuseIfRetry(batch: SummaryFields, entry: ProducerEntry | undefined): boolean {
    if (this.#evicted === undefined || !mayBeRetry(this.#evicted, batch, entry)) return false
    this.#retrying ??= new RecentIds(IN_FLIGHT_MS_MAX)
    this.#retrying.add(batch.producerId, this.#memory!.clock.monotonicMs())
    return true
  }

  isEvictable(entry: ProducerEntry, seenUpToSeconds: number): boolean {
    return (
      entry.seenSeconds <= seenUpToSeconds && !entry.hasOpenTransaction && !isBoundsEntry(entry)
    )
  }

  canRetry(entry: ProducerEntry): boolean {
    return canRetry(entry)
  }

  evict(entry: ProducerEntry): void {
    this.#addEvicted(getBounds(entry))
    this.#remove(entry)
  }

  #addEvicted(added: EvictedProducers | undefined): void {
    if (added === undefined) return
    this.#evicted = mergeBounds(this.#evicted ?? added, added)
    for (const entry of encodeBounds(this.#evicted)) this.#put(entry)
  }

  /** Evicts the oldest of the entries with low sequences, which is up to a quarter of all. */
  evictOldest(): void {
    const nowSeconds = this.#memory!.nowSeconds()
    const all = [...this.#producers.values()].filter((it) => this.isEvictable(it, nowSeconds))
    const median = new Int32Array(all.map((it) => it.maxBaseSequence)).sort()[all.length >> 1]!
    const entries = all.filter((it) => it.maxBaseSequence <= median)
    const offsets = new Float64Array(entries.map((it) => it.lastOffset)).sort()
    const lastOffset = offsets[entries.length >> 2]!
    for (const entry of entries) if (entry.lastOffset <= lastOffset) this.evict(entry)
  }

  /** Stops counting the entries against the node's memory. Call it when the log is closed. */
  release(): void {
    this.#count(-this.#producers.size)
    this.#memory?.holders.delete(this)
    this.#memory = undefined
  }

  #put(entry: ProducerEntry): void {
    const { size } = this.#producers
    this.#producers.set(entry.producerId, entry)
    this.#count(this.#producers.size - size)
  }

  #remove(entry: ProducerEntry): void {
    if (isBoundsEntry(entry)) this.#evicted = undefined
    if (this.#producers.delete(entry.producerId)) this.#count(-1)
  }

  #count(addedCount: number): void {
    const memory = this.#memory
    if (memory === undefined) return
    if (this.#producers.size === 0) memory.holders.delete(this)
    else memory.holders.add(this)
    memory.account.add(addedCount * ENTRY_BYTES)
  }

  /** Call it once the entry is complete, because a new one may cause an eviction. */
  #onChanged(entry: ProducerEntry, isNew: boolean, nowSeconds?: number): void {
    const memory = this.#memory
    if (memory === undefined) return
    entry.seenSeconds = Math.max(entry.seenSeconds, nowSeconds ?? memory.nowSeconds())
    if (isNew) memory.evictIfFull()
  }

  /** Loads the producer entries from a producer snapshot. */
  load(producers: readonly ProducerEntry[]): void {
    this.transactions.load(producers)
    this.#addEvicted(decodeBounds(producers))
    for (const entry of producers) {
      if (isBoundsEntry(entry)) continue
      this.#put(entry)
      this.#onChanged(entry, true)
    }
  }

  /** Adds the producers of a snapshot from before this state's first batch, unless they have written since. */
  loadEarlier(producers: readonly ProducerEntry[]): void {
    const unknown = producers.filter((it) => !this.#producers.has(it.producerId))
    if (this.#evicted === undefined) return this.load(unknown)
    // An unknown producer may have written and been evicted since, so its earlier entry may be outdated.
    for (const entry of unknown) this.#addEvicted(getBounds(entry))
    this.#addEvicted(decodeBounds(producers))
  }

  /**
   * Adds a snapshot's open transactions whose producers have none here, because their first batches are lost. It takes
   * no sequences, which would hide that loss from the producer.
   */
  addTransactions(producers: readonly ProducerEntry[]): void {
    const added: ProducerEntry[] = []
    for (const later of producers) {
      const known = this.producers.get(later.producerId)
      const isOpen = (known?.currentTransactionFirstOffset ?? NO_OFFSET) !== NO_OFFSET
      if (isOpen || later.currentTransactionFirstOffset === NO_OFFSET) continue
      const batches = known?.producerEpoch === later.producerEpoch ? known.batches : []
      added.push(Object.assign(new ProducerEntry(later.producerId), later, { batches }))
    }
    this.load(added)
  }

  /** Updates the state from a batch that is in the log. Returns the transaction that the batch aborts, if any. */
  replay(batch: BatchView): AbortedTransaction | undefined {
    this.endOffset = batch.nextOffset
    if (!batch.hasProducerId) return undefined
    if (batch.isControl) return this.#addMarker(batch)
    this.addData(batch)
    return undefined
  }

  /** Like `replay`, for a data batch with a producer ID. The caller advances `endOffset`. */
  addData(batch: SummaryFields, nowSeconds?: number): void {
    const known = this.#producers.get(batch.producerId)
    const entry = known ?? this.#create(batch.producerId)
    entry.moveToEpoch(batch.producerEpoch)
    entry.addBatch(batch.lastSequence, batch.lastOffset, batch.lastOffsetDelta, batch.maxTimestamp)
    entry.lastTimestamp = batch.maxTimestamp
    if (batch.isTransactional && !entry.hasOpenTransaction) {
      entry.currentTransactionFirstOffset = batch.baseOffset
      this.transactions.begin(batch.producerId, batch.baseOffset)
    }
    this.#onChanged(entry, known === undefined, nowSeconds)
  }

  #addMarker(batch: BatchView): AbortedTransaction | undefined {
    const marker = endTransactionMarkerOf(batch)
    if (marker === undefined) return undefined
    const known = this.#producers.get(batch.producerId)
    const entry = known ?? this.#create(batch.producerId)
    const firstOffset = entry.currentTransactionFirstOffset
    const aborted = entry.hasOpenTransaction
      ? this.transactions.end(batch.producerId, firstOffset, batch.baseOffset, !marker.isCommit)
      : undefined
    entry.moveToEpoch(batch.producerEpoch)
    entry.coordinatorEpoch = marker.coordinatorEpoch
    entry.lastTimestamp = marker.timestamp
    entry.currentTransactionFirstOffset = NO_OFFSET
    this.#onChanged(entry, known === undefined)
    return aborted
  }

  #create(producerId: ProducerId): ProducerEntry {
    const entry = new ProducerEntry(producerId)
    this.#put(entry)
    return entry
  }

  removeExpired(nowMs: number, expirationMs: number): void {
    for (const entry of this.#producers.values()) {
      if (entry.isExpired(nowMs, expirationMs)) this.#remove(entry)
    }
  }

  /**
   * Resets the producer state to that of an empty log with the given start offset. Transactions that ended below
   * the given end offset are kept, because a producer snapshot would not restore them.
   */
  reset(startOffset: Offset, endOffset: Offset = offset(0)): void {
    const { size } = this.#producers
    this.#producers.clear()
    this.#evicted = undefined
    this.#count(-size)
    this.transactions.truncateTo(endOffset)
    this.endOffset = startOffset
    this.snapshotOffset = startOffset
  }

  list(): ActiveProducer[] {
    const entries = [...this.producers.values()].filter((it) => !isBoundsEntry(it))
    return entries.map((entry) => ({
      producerId: entry.producerId,
      producerEpoch: entry.producerEpoch,
      lastSequence: entry.lastSequence,
      lastTimestamp: entry.lastTimestamp,
      coordinatorEpoch: entry.coordinatorEpoch,
      currentTransactionFirstOffset: entry.currentTransactionFirstOffset,
    }))
  }
}
