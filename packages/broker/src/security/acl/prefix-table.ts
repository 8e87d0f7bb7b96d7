/**
 * Maps any name to the merged values of all its prefixes. The names with a given prefix form a range in string
 * order, and these ranges nest, so one binary search suffices at any nesting depth.
 */
export class PrefixTable<Given, Merged> {
  /**
   * The table divides all resource names into ranges that have the same matching prefixes. This array holds the
   * first name of each range, sorted. The next one holds each range's value at the same index.
   */
  readonly #starts: string[]
  readonly #values: (Merged | undefined)[]
  /**
   * A cache that speeds up ACL prefix lookups (`getThrough`). Each key is a smaller prefix table, whose prefixes are
   * all in this one. Its value lists the positions in this table at which the smaller table's name ranges start.
   */
  readonly #positions: WeakMap<object, readonly number[]> = new WeakMap()
  /** The resource name from the most recent search and the index of its range, cached for the next lookup. */
  #name = ''
  #position = 0

  constructor(
    prefixes: ReadonlyMap<string, Given>,
    merge: (own: Given, ofShorter: Merged | undefined) => Merged,
  ) {
    this.#starts = ['']
    this.#values = [undefined]
    const open: { readonly prefix: string; readonly value: Merged }[] = []
    const close = (): void => {
      const end = firstAfter(open.pop()!.prefix)
      if (end !== undefined) this.#begin(end, open.at(-1)?.value)
    }
    for (const prefix of [...prefixes.keys()].sort()) {
      while (open.length > 0 && !prefix.startsWith(open.at(-1)!.prefix)) close()
      const value = merge(prefixes.get(prefix)!, open.at(-1)?.value)
      open.push({ prefix, value })
      this.#begin(prefix, value)
    }
    while (open.length > 0) close()
  }

  get(name: string): Merged | undefined {
    return this.#values[this.#positionOf(name)]
  }

  /**
   * Looks up a resource name, using a larger table that has all of this table's prefixes for the string search.
   * Several tables can then share one string search, and each adds only a much cheaper numeric search.
   */
  getThrough(whole: PrefixTable<Given, unknown>, name: string): Merged | undefined {
    let positions = whole.#positions.get(this)
    if (positions === undefined) {
      positions = this.#starts.map((start) => whole.#positionOf(start))
      whole.#positions.set(this, positions)
    }
    const position = whole.#positionOf(name)
    let low = 0
    // This binary search over numbers deliberately duplicates the one over strings below, because V8 optimizes each
    // comparison for a single operand type.
    for (let high = positions.length; high - low > 1;) {
      const middle = (low + high) >>> 1
      if (positions[middle]! <= position) low = middle
      else high = middle
    }
    return this.#values[low]
  }

  #positionOf(name: string): number {
    if (name === this.#name) return this.#position
    const starts = this.#starts
    let low = 0
    for (let high = starts.length; high - low > 1;) {
      const middle = (low + high) >>> 1
      if (starts[middle]! <= name) low = middle
      else high = middle
    }
    this.#name = name
    this.#position = low
    return low
  }

  #begin(start: string, value: Merged | undefined): void {
    if (start !== this.#starts.at(-1)) this.#starts.push(start)
    this.#values[this.#starts.length - 1] = value
  }
}

const CODE_UNIT_MAX = 0xffff

/** The smallest string above all strings that start with `prefix`; undefined if there is none. */
function firstAfter(prefix: string): string | undefined {
  for (let at = prefix.length - 1; at >= 0; at--) {
    const unit = prefix.charCodeAt(at)
    // `join` gives a flat string, which V8 compares faster than one made with `+`.
    if (unit < CODE_UNIT_MAX) return [prefix.slice(0, at), String.fromCharCode(unit + 1)].join('')
  }
  return undefined
}
