import {
  type BatchView,
  type Compression,
  CONTROL_ABORT,
  CONTROL_COMMIT,
  controlTypeOf,
  records,
} from '@samsa/protocol'
import { floorIndex } from '../metadata/partition-segments.ts'

/** One producer's transaction, up to but not including `endOffset`. */
interface Transaction {
  readonly startOffset: number
  readonly endOffset: number
}

/** Finds the outcomes of a partition's transactions from their markers. It must see the batches in order. */
export class Transactions {
  abortedCount = 0
  /** The first offset of each producer's open transaction. */
  #open = new Map<bigint, number>()
  readonly #excluded = new Map<bigint, Transaction[]>()

  /** The first offset whose outcome is unknown; Infinity if there is none. */
  get firstOpenOffset(): number {
    return this.#open.values().next().value ?? Infinity
  }

  add(batch: BatchView, compression: Compression): void {
    if (!batch.isTransactional || batch.recordsCount === 0) return
    const id = batch.producerIdWide
    const startOffset = this.#open.get(id)
    if (!batch.isControl) return void this.#open.set(id, startOffset ?? batch.baseOffset)
    const [marker] = records(batch, compression)
    const type = controlTypeOf(marker?.key ?? null)
    if (startOffset === undefined || (type !== CONTROL_COMMIT && type !== CONTROL_ABORT)) return
    this.#open.delete(id)
    if (type === CONTROL_COMMIT) return
    this.abortedCount++
    this.#exclude(id, startOffset, batch.baseOffset)
  }

  /** Excludes the open transactions, whose markers may be among lost records. Returns their number. */
  excludeOpen(endOffset: number): number {
    const { size } = this.#open
    for (const [id, startOffset] of this.#open) this.#exclude(id, startOffset, endOffset)
    this.#open.clear()
    return size
  }

  /** Ends the open transactions that began before `knownEnd`, whose markers only the leader had. */
  decideOpen(knownEnd: number, abortedProducerIds: readonly string[]): void {
    const aborted = new Set(abortedProducerIds)
    for (const [id, startOffset] of this.#open) {
      if (startOffset >= knownEnd) continue
      this.#open.delete(id)
      if (!aborted.has(String(id))) continue
      this.abortedCount++
      this.#exclude(id, startOffset, Infinity)
    }
  }

  isExcluded(batch: BatchView): boolean {
    const ofProducer = batch.isTransactional ? this.#excluded.get(batch.producerIdWide) : undefined
    const { baseOffset } = batch
    return baseOffset < (ofProducer?.[floorIndex(ofProducer, baseOffset)]?.endOffset ?? -1)
  }

  /** Returns a function that forgets all that is added from now on, which must be at or above `from`. */
  save(from: number): () => void {
    const { abortedCount } = this
    const open = new Map(this.#open)
    return () => {
      this.abortedCount = abortedCount
      this.#open = open
      for (const ofProducer of this.#excluded.values())
        while ((ofProducer.at(-1)?.endOffset ?? -1) >= from) ofProducer.pop()
    }
  }

  #exclude(id: bigint, startOffset: number, endOffset: number): void {
    if (!this.#excluded.has(id)) this.#excluded.set(id, [])
    this.#excluded.get(id)!.push({ startOffset, endOffset })
  }
}
