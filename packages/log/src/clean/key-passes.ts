import type { RecordSelector, RecordScan } from '@samsa/protocol'
import { HASHED_MAX, type OffsetMap } from './offset-map.ts'

/** First cleaner pass: records the newest offset of each key from `startOffset` on, until the offset map is full. */
export class KeyCollector implements RecordSelector {
  /** Set once a record does not fit in the offset map. No later record is added either. */
  isFull = false
  /** Last offset that was added to the offset map. */
  latestOffset = -1
  readonly #map: OffsetMap
  readonly #startOffset: number

  constructor(map: OffsetMap, startOffset: number) {
    this.#map = map
    this.#startOffset = startOffset
  }

  select(scan: RecordScan): void {
    for (let from = 0; from < scan.count && !this.isFull; from += HASHED_MAX) {
      hashKeys(this.#map, scan, from)
      this.#addRange(scan, from, Math.min(scan.count, from + HASHED_MAX))
    }
  }

  #addRange({ offsets, keyBytes }: RecordScan, from: number, to: number): void {
    const map = this.#map
    for (let index = from; index < to; index++) {
      const offset = offsets[index]!
      if (keyBytes[index]! < 0 || offset < this.#startOffset) continue
      if (map.isFullFor(offset)) {
        this.isFull = true
        return
      }
      map.put(index - from, offset)
      this.latestOffset = offset
    }
  }
}

/** Which records of a batch the cleaner keeps. */
export type RecordRetention = 'keep all' | 'keep none' | 'keep the newest'

/**
 * Second cleaner pass: keeps a record unless the offset map has a newer offset for its key. Tombstones are kept
 * only until their delete horizon.
 */
export class NewestRecordFilter implements RecordSelector {
  retention: RecordRetention = 'keep the newest'
  /** Whether the current batch's delete horizon has passed. */
  dropsTombstones = false
  /** Number of records without a key, which a compacted topic cannot keep. */
  keylessCount = 0
  readonly #map: OffsetMap
  readonly #latestOffset: number

  /**
   * Takes the cleaner's offset map and the last offset that the map covers. Records after that offset are always
   * kept.
   */
  constructor(map: OffsetMap, latestOffset: number) {
    this.#map = map
    this.#latestOffset = latestOffset
  }

  select(scan: RecordScan): void {
    if (this.retention !== 'keep the newest') {
      scan.isRetained.fill(this.retention === 'keep all' ? 1 : 0, 0, scan.count)
      return
    }
    for (let from = 0; from < scan.count; from += HASHED_MAX) {
      hashKeys(this.#map, scan, from)
      this.#filterRange(scan, from, Math.min(scan.count, from + HASHED_MAX))
    }
  }

  #filterRange(
    { offsets, keyBytes, hasValue, isRetained }: RecordScan,
    from: number,
    to: number,
  ): void {
    const map = this.#map
    for (let index = from; index < to; index++) {
      const offset = offsets[index]!
      if (offset > this.#latestOffset) isRetained[index] = 1
      else if (keyBytes[index]! < 0) {
        this.keylessCount++
        isRetained[index] = 0
      } else if (this.dropsTombstones && hasValue[index] === 0) isRetained[index] = 0
      else isRetained[index] = offset >= map.get(index - from) ? 1 : 0
    }
  }
}

function hashKeys(map: OffsetMap, scan: RecordScan, from: number): void {
  const { bytes, keyAt, keyBytes } = scan
  const to = Math.min(scan.count, from + HASHED_MAX)
  for (let index = from; index < to; index++) {
    const length = keyBytes[index]!
    if (length >= 0) map.hash(index - from, bytes, keyAt[index]!, length)
  }
}
