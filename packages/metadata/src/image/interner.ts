/**
 * Maximum number of distinct lists in the deduplication cache. A full cache is cleared, which is harmless: some
 * equal lists are then no longer shared.
 */
const LISTS_MAX = 65_536

/**
 * Deduplicates equal arrays, because a cluster has far fewer distinct replica and directory lists than partitions.
 * Returned arrays are shared and must not be modified.
 */
export class ListInterner {
  readonly #lists = new Map<string, readonly (number | string)[]>()

  /** Returns a shared array with the same items as `list`, so that equal lists are stored only once. */
  intern<Item extends number | string>(list: readonly Item[]): readonly Item[] {
    // One cache serves lists of directory ids and of broker ids. Their keys never collide, because a directory id
    // has 22 characters and a broker id has fewer.
    const key = list.join(',')
    const known = this.#lists.get(key)
    if (known !== undefined) return known as readonly Item[]
    if (this.#lists.size >= LISTS_MAX) this.#lists.clear()
    this.#lists.set(key, list)
    return list
  }
}
