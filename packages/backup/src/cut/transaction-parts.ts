/** Finds the transactions in a range of one partition. */
import { partitionNameOf, type TopicPartition } from '@samsa/base'
import {
  type BatchTools,
  type BatchView,
  CONSUMER_OFFSETS,
  CONTROL_COMMIT,
  controlTypeOf,
  openRecords,
} from '@samsa/protocol'
import { type OpenTransaction } from '../format/manifest.ts'
import { decodeCommits, type ReplayedOffsets, type OffsetCommit } from './group-offsets.ts'

export interface CommitMarker {
  readonly epoch: number
  /** By the clock of the broker that wrote it, which a producer cannot influence. */
  readonly timeMs: number
  /** Whether the marker is before the cut, so that its transaction must be included. */
  readonly isDue: boolean
}

/** The batches of one transaction in one partition. */
export interface TransactionPart extends OpenTransaction {
  readonly partitionName: string
  /** The epoch of the batches; undefined if only the marker was seen. */
  readonly epoch: number | undefined
  /** The offset after its last record that was seen. */
  endOffset: number
  /** Whether it says how far the transaction's input was read. It must then never be ahead of the other parts. */
  readonly isProgress: boolean
  /** Only in `__consumer_offsets`, where the broker sets the timestamps. */
  readonly offsets: { readonly timeMs: number; readonly commits: OffsetCommit[] } | undefined
  /** Undefined if the transaction was still open. */
  marker: CommitMarker | undefined
  /** Whether it has committed, but the backup ends before its marker, which an open transaction has hidden. */
  lacksMarker: boolean
  isIncluded: boolean
}

export interface PartsQuery {
  readonly tools: BatchTools
  readonly groupOffsets: ReplayedOffsets
  isDue(marker: BatchView, timeMs: number): boolean
  /** Of each producer's parts after this time only the first is remembered, and where the second begins. */
  readonly untilMs: number
}

export class PartCollector {
  isProgress = false
  readonly #query: PartsQuery
  readonly #partitionName: string
  readonly #hasOffsets: boolean
  /** By producer ID. Of the parts that are due, only the last remains. */
  readonly #parts = new Map<number, TransactionPart[]>()

  constructor(partition: TopicPartition, query: PartsQuery) {
    this.#query = query
    this.#partitionName = partitionNameOf(partition)
    this.#hasOffsets = partition.topic === CONSUMER_OFFSETS
  }

  get parts(): TransactionPart[] {
    return [...this.#parts.values()].flat()
  }

  /** Adds a transaction that began before the range. */
  addOpen({ producerId, firstOffset }: OpenTransaction, epoch: number): void {
    this.#parts.set(producerId, [this.#createPart(producerId, firstOffset, epoch)])
  }

  add(batch: BatchView): void {
    if (!batch.isTransactional) return
    const { producerId, producerEpoch, baseOffset, isControl } = batch
    const { tools, groupOffsets, untilMs } = this.#query
    const parts = this.#parts.get(producerId) ?? []
    this.#parts.set(producerId, parts)
    const part =
      parts.length > 0 && parts.at(-1)!.marker === undefined
        ? parts.pop()!
        : this.#createPart(producerId, baseOffset, isControl ? undefined : producerEpoch, batch)
    const previous = parts.at(-1)?.marker
    if ((previous?.timeMs ?? -Infinity) > untilMs) return void parts.push(part)
    if (isControl) return this.#finish(parts, part, batch)
    parts.push(part)
    part.endOffset = batch.nextOffset
    if (part.offsets === undefined) return
    const commits = decodeCommits(batch, tools)
    groupOffsets.addProducer(producerId, commits)
    for (const commit of commits) part.offsets.commits.push(commit)
  }

  /** Call it at the end of a backup's partition, which has committed every transaction that it does not list as open. */
  endBackup(openTransactions: readonly OpenTransaction[] = []): void {
    for (const [producerId, parts] of this.#parts) {
      const last = parts.at(-1)
      if (last === undefined || last.marker !== undefined) continue
      const isOpen = openTransactions.some(
        (it) => it.producerId === producerId && it.firstOffset < last.endOffset,
      )
      const isTooLate = (parts.at(-2)?.marker?.timeMs ?? -Infinity) > this.#query.untilMs
      last.lacksMarker = !isOpen && !isTooLate
    }
  }

  #finish(parts: TransactionPart[], part: TransactionPart, batch: BatchView): void {
    const cursor = openRecords(batch, this.#query.tools.compression)
    // Compaction leaves an empty marker only of a transaction that has no records any more.
    if (!cursor.next() || controlTypeOf(cursor.key) !== CONTROL_COMMIT) return
    // After a failover, the new leader's clock can be behind.
    const timeMs = Math.max(batch.maxTimestamp, parts.at(-1)?.marker!.timeMs ?? -Infinity)
    const isDue = this.#query.isDue(batch, timeMs)
    part.marker = { epoch: batch.producerEpoch, timeMs, isDue }
    for (const due of isDue ? [...parts.splice(0), part] : []) {
      include(due, this.#query.groupOffsets)
      part.endOffset = Math.max(part.endOffset, due.endOffset)
    }
    parts.push(part)
  }

  #createPart(
    producerId: number,
    firstOffset: number,
    epoch: number | undefined,
    batch?: BatchView,
  ): TransactionPart {
    const hasCommits = this.#hasOffsets && batch?.isControl === false
    return {
      partitionName: this.#partitionName,
      producerId,
      firstOffset,
      epoch,
      endOffset: 0,
      isProgress: this.isProgress || this.#hasOffsets,
      offsets: hasCommits ? { timeMs: batch.maxTimestamp, commits: [] } : undefined,
      marker: undefined,
      lacksMarker: false,
      isIncluded: false,
    }
  }
}

export function include(part: TransactionPart, groupOffsets: ReplayedOffsets): void {
  if (!part.isIncluded && part.offsets !== undefined)
    groupOffsets.replay(part.offsets.commits, part.marker?.timeMs)
  part.isIncluded = true
}

/** Returns how a partition ends once the transactions are chosen. `parts` are in the order of `PartCollector`. */
export function applyChoice(
  parts: readonly TransactionPart[],
  endOffsetMin: number,
): { readonly endOffset: number; readonly openTransactions: OpenTransaction[] } {
  let endOffset = endOffsetMin
  const omitted = new Map<number, OpenTransaction>()
  for (const { isIncluded, producerId, firstOffset, ...part } of parts) {
    if (isIncluded) endOffset = Math.max(endOffset, part.endOffset)
    else if (!omitted.has(producerId)) omitted.set(producerId, { producerId, firstOffset })
  }
  const openTransactions = [...omitted.values()].filter((it) => it.firstOffset < endOffset)
  return { endOffset, openTransactions }
}
