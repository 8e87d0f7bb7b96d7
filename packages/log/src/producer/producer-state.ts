import { type ClientIdentity, NO_OFFSET, type Offset, offset, type ProducerId } from '@samsa/base'
import { type HeaderFields, BatchView, RECORD_BATCH_OVERHEAD } from '@samsa/protocol'
import type { AbortedTransaction } from '../index/aborted-transaction.ts'
import type { ActiveProducer } from '../types.ts'
import { endTransactionMarkerOf } from './control-marker.ts'
import { NEW_ENTRY_BYTES, ProducerEntry } from './producer-entry.ts'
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
  #sizeBytes = 0
  /** Producers whose first batch was refused. Their later batches must not overtake its retry. */
  #refused: RecentIds | undefined = undefined
  /** Producers that were evicted while they may still retry. Their duplicates could not be recognized. */
  #evicted: RecentIds | undefined = undefined

  constructor(startOffset: Offset = offset(0), memory?: ProducerMemory, name: string = '') {
    this.name = name
    this.#memory = memory
    this.endOffset = startOffset
    this.snapshotOffset = startOffset
  }

  get producers(): ReadonlyMap<ProducerId, ProducerEntry> {
    return this.#producers
  }

  get evictableCount(): number {
    return this.#producers.size - this.transactions.openCount
  }

  /** Whether the producer state has advanced since the newest producer snapshot. */
  get needsSnapshot(): boolean {
    return this.endOffset > this.snapshotOffset
  }

  /** The timestamp of the latest batch of the oldest open transaction; −1 if no transaction is open. */
  get oldestTransactionTimestamp(): number {
    const producerId = this.transactions.oldestProducerId
    return producerId === undefined ? -1 : (this.producers.get(producerId)?.lastTimestamp ?? -1)
  }

  /** Whether `admit` would accept any batch. */
  get admitsAll(): boolean {
    return (
      this.#memory?.isNearLimit !== true &&
      this.#refused === undefined &&
      this.#evicted === undefined
    )
  }

  /** See `PartitionLog.admitProducer`. */
  admit(bytes: Uint8Array, client: ClientIdentity, topic: string): boolean {
    const memory = this.#memory
    if (memory === undefined || bytes.length < RECORD_BATCH_OVERHEAD) return true
    const { baseSequence, hasProducerId, isTransactional, producerId } = new BatchView(bytes)
    if (!hasProducerId) return true
    const entry = this.#producers.get(producerId)
    if (entry !== undefined) {
      // A duplicate appends nothing, but shows that the producer is still retrying.
      entry.seenSeconds = memory.nowSeconds()
      return true
    }
    memory.makeRoom()
    const nowMs = memory.clock.monotonicMs()
    // A transactional batch can only repeat one of an open transaction, whose entry is never evicted.
    const wasEvicted = !isTransactional && this.#evicted?.mayHave(producerId, nowMs) === true
    // Any other producer that starts at a later sequence is not new: its entry expired while it was idle.
    if (baseSequence > 0) return !wasEvicted && this.#refused?.mayHave(producerId, nowMs) !== true
    if (!wasEvicted && memory.growth.admit(NEW_ENTRY_BYTES, client, topic)) return true
    this.#refused ??= new RecentIds(IN_FLIGHT_MS_MAX)
    this.#refused.add(producerId, nowMs)
    return false
  }

  remove(entry: ProducerEntry): void {
    this.#producers.delete(entry.producerId)
    this.#resize(-entry.sizeBytes)
  }

  /** Evicts the quarter of the entries whose last batches are oldest. */
  evictOldest(): void {
    const { clock, retryMsMax } = this.#memory!
    const nowMs = clock.monotonicMs()
    const entries = [...this.#producers.values()].filter((it) => !it.hasOpenTransaction)
    const lastOffset = new Float64Array(entries.map((it) => it.lastOffset)).sort()[
      entries.length >> 2
    ]!
    this.#evicted ??= new RecentIds(retryMsMax)
    for (const entry of entries) {
      if (entry.lastOffset > lastOffset) continue
      if (nowMs - entry.seenSeconds * 1000 < retryMsMax) this.#evicted.add(entry.producerId, nowMs)
      this.remove(entry)
    }
  }

  /** Stops counting the entries against the node's memory. Call it when the log is closed. */
  release(): void {
    this.#resize(-this.#sizeBytes)
    this.#memory = undefined
  }

  #onChanged(entry: ProducerEntry, bytesBefore: number, nowSeconds?: number): void {
    const memory = this.#memory
    if (memory === undefined) return
    entry.seenSeconds = nowSeconds ?? memory.nowSeconds()
    const growthBytes = entry.sizeBytes - bytesBefore
    if (growthBytes === 0) return
    this.#resize(growthBytes)
    memory.makeRoom()
  }

  #resize(bytes: number): void {
    const memory = this.#memory
    if (memory === undefined) return
    this.#sizeBytes += bytes
    memory.account.add(bytes)
    if (this.#sizeBytes === 0) memory.holders.delete(this)
    else memory.holders.add(this)
  }

  /** Loads the producer entries from a producer snapshot. */
  load(producers: readonly ProducerEntry[]): void {
    this.transactions.load(producers)
    for (const entry of producers) {
      const bytesBefore = this.#producers.get(entry.producerId)?.sizeBytes ?? 0
      this.#producers.set(entry.producerId, entry)
      this.#onChanged(entry, bytesBefore)
    }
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
  addData(batch: HeaderFields, nowSeconds?: number): void {
    const known = this.#producers.get(batch.producerId)
    const bytesBefore = known?.sizeBytes ?? 0
    const entry = known ?? this.#create(batch.producerId)
    entry.moveToEpoch(batch.producerEpoch)
    entry.addBatch(batch.lastSequence, batch.lastOffset, batch.lastOffsetDelta, batch.maxTimestamp)
    entry.lastTimestamp = batch.maxTimestamp
    if (batch.isTransactional && !entry.hasOpenTransaction) {
      entry.currentTransactionFirstOffset = batch.baseOffset
      this.transactions.begin(batch.producerId, batch.baseOffset)
    }
    this.#onChanged(entry, bytesBefore, nowSeconds)
  }

  #addMarker(batch: BatchView): AbortedTransaction | undefined {
    const marker = endTransactionMarkerOf(batch)
    if (marker === undefined) return undefined
    const known = this.#producers.get(batch.producerId)
    const bytesBefore = known?.sizeBytes ?? 0
    const entry = known ?? this.#create(batch.producerId)
    const firstOffset = entry.currentTransactionFirstOffset
    const aborted = entry.hasOpenTransaction
      ? this.transactions.end(batch.producerId, firstOffset, batch.baseOffset, !marker.isCommit)
      : undefined
    entry.moveToEpoch(batch.producerEpoch)
    entry.coordinatorEpoch = marker.coordinatorEpoch
    entry.lastTimestamp = marker.timestamp
    entry.currentTransactionFirstOffset = NO_OFFSET
    this.#onChanged(entry, bytesBefore)
    return aborted
  }

  #create(producerId: ProducerId): ProducerEntry {
    const entry = new ProducerEntry(producerId)
    this.#producers.set(producerId, entry)
    return entry
  }

  removeExpired(nowMs: number, expirationMs: number): void {
    for (const entry of this.#producers.values()) {
      if (entry.isExpired(nowMs, expirationMs)) this.remove(entry)
    }
  }

  /**
   * Resets the producer state to that of an empty log with the given start offset. Transactions that ended below
   * the given end offset are kept, because a producer snapshot would not restore them.
   */
  reset(startOffset: Offset, endOffset: Offset = offset(0)): void {
    this.#producers.clear()
    this.#resize(-this.#sizeBytes)
    this.transactions.truncateTo(endOffset)
    this.endOffset = startOffset
    this.snapshotOffset = startOffset
  }

  list(): ActiveProducer[] {
    return [...this.producers.values()].map((entry) => ({
      producerId: entry.producerId,
      producerEpoch: entry.producerEpoch,
      lastSequence: entry.lastSequence,
      lastTimestamp: entry.lastTimestamp,
      coordinatorEpoch: entry.coordinatorEpoch,
      currentTransactionFirstOffset: entry.currentTransactionFirstOffset,
    }))
  }
}
