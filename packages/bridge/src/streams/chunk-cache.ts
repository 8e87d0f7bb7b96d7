/** A record as one line of JSON, or the reason why some offsets cannot be delivered. */
export interface Entry {
  readonly offset: number
  readonly nextOffset: number
  readonly text: string
  readonly isRecord: boolean
}

/** A cached range of a partition's records, formatted for streaming, from `offset` up to `nextOffset`. */
export interface Chunk {
  readonly offset: number
  readonly nextOffset: number
  readonly entries: readonly Entry[]
  readonly sizeBytes: number
}

/** Finds the index of the first item that passes the test, by binary search. All later items must pass too. */
export function findFirst<Item>(items: readonly Item[], test: (item: Item) => boolean): number {
  let low = 0
  for (let high = items.length; low < high;) {
    const middle = (low + high) >>> 1
    if (test(items[middle]!)) high = middle
    else low = middle + 1
  }
  return low
}

/** Limits the memory of the fetched records that are cached for HTTP streaming responses. Evicts the oldest first. */
export class ChunkCache {
  readonly #bytesMax: number
  /** All cached ranges of records, oldest first, each with the per-partition list that eviction removes it from. */
  readonly #lists = new Map<Chunk, Chunk[]>()
  #bytes = 0

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  /** Caches a chunk of records in its partition's offset-sorted list, and evicts old chunks if the cache is full. */
  add(list: Chunk[], chunk: Chunk): void {
    this.#bytes += chunk.sizeBytes
    for (const [oldest, itsList] of this.#lists) {
      if (this.#bytes <= this.#bytesMax) break
      itsList.splice(itsList.indexOf(oldest), 1)
      this.#forget(oldest)
    }
    list.splice(
      findFirst(list, ({ offset }) => offset > chunk.offset),
      0,
      chunk,
    )
    this.#lists.set(chunk, list)
  }

  /** Evicts the first `count` cached chunks of a partition's records. */
  drop(list: Chunk[], count: number = list.length): void {
    for (const chunk of list.splice(0, count)) this.#forget(chunk)
  }

  #forget(chunk: Chunk): void {
    this.#lists.delete(chunk)
    this.#bytes -= chunk.sizeBytes
  }
}
