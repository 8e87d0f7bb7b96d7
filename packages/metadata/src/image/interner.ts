/** Maximum number of interned lists. The cache is cleared at this size, which only costs memory. */
const LISTS_MAX = 65_536

/**
 * Deduplicates equal arrays, because a cluster has far fewer distinct replica and directory lists than partitions.
 * Returned arrays are shared and must not be modified.
 */
export class ListInterner {
  readonly #lists: Map<string, readonly (number | string)[]>

  constructor() {
    this.#lists = new Map()
  }

  /** Returns the shared array that equals `list`. */
  intern<Item extends number | string>(list: readonly Item[]): readonly Item[] {
    // Directory ids have 22 characters and broker ids fewer, so their keys never collide.
    const key = list.join(',')
    const known = this.#lists.get(key)
    if (known !== undefined) return known as readonly Item[]
    if (this.#lists.size >= LISTS_MAX) this.#lists.clear()
    this.#lists.set(key, list)
    return list
  }
}
