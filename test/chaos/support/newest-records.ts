import type { NumberedBatch, StoredBatch } from './numbered-records.ts'
import type { ProduceStream } from './produce-stream.ts'
import { keyOf } from './record-content.ts'

/** The latest record written for a key. */
export interface NewestRecord {
  readonly offset: number
  readonly number: number
  readonly timestamp: number
}

/** The records that a compacted partition must contain, as far as its producer knows. */
export class NewestRecords {
  readonly byKey: Map<number, NewestRecord>
  readonly #stream: ProduceStream
  /** Number of acknowledged batches already applied to the map of each key's latest record. */
  #appliedBatches: number
  #endOffset: number

  constructor(stream: ProduceStream) {
    this.byKey = new Map()
    this.#stream = stream
    this.#appliedBatches = 0
    this.#endOffset = 0
  }

  /**
   * Updates the expected records to match a recovered log's end offset. Applies the acknowledged batches, then
   * unacknowledged ones in send order until that offset is reached. Throws if the batches do not end exactly there.
   */
  advanceTo(logEndOffset: number): void {
    const { acknowledged, unacknowledged, name } = this.#stream
    for (; this.#appliedBatches < acknowledged.length; this.#appliedBatches++)
      this.#apply(acknowledged[this.#appliedBatches]!)
    for (const batch of unacknowledged) {
      if (this.#endOffset < logEndOffset) this.#apply({ ...batch, baseOffset: this.#endOffset })
    }
    if (this.#endOffset !== logEndOffset) {
      throw new Error(`${name} ends at offset ${logEndOffset}, expected ${this.#endOffset}`)
    }
  }

  #apply(batch: StoredBatch): void {
    // Skip a batch that has already been applied. An idempotent producer's retry is acknowledged with the original
    // offset.
    if (batch.baseOffset < this.#endOffset) return
    if (batch.baseOffset > this.#endOffset) {
      throw new Error(`${this.#stream.name}: no known batch accounts for offset ${this.#endOffset}`)
    }
    this.#record(batch, batch.baseOffset)
    this.#endOffset += batch.count
  }

  #record({ firstNumber, count, timestamp }: NumberedBatch, baseOffset: number): void {
    for (let at = 0; at < count; at++) {
      const number = firstNumber + at
      this.byKey.set(keyOf(number), { offset: baseOffset + at, number, timestamp })
    }
  }
}
