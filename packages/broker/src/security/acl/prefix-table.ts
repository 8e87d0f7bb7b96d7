/**
 * For any name, the merged values of all prefixes that it begins with. The names with one prefix are a range
 * in string order, and such ranges nest, so one binary search finds the answer however deep they nest.
 */
export class PrefixTable<Given, Merged> {
  /** Ascending: `#values[i]` holds from `#starts[i]` to the next start. */
  readonly #starts: string[]
  readonly #values: (Merged | undefined)[]
  /** For tables of some of these prefixes: the positions of their starts among `#starts`. */
  readonly #positions: WeakMap<object, readonly number[]> = new WeakMap()
  /** The latest search. */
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
   * The same through a table that has all of these prefixes, and others. Several tables then share one search
   * among strings, which costs much more than one among numbers.
   */
  getThrough(whole: PrefixTable<Given, unknown>, name: string): Merged | undefined {
    let positions = whole.#positions.get(this)
    if (positions === undefined) {
      positions = this.#starts.map((start) => whole.#positionOf(start))
      whole.#positions.set(this, positions)
    }
    const position = whole.#positionOf(name)
    let low = 0
    // Not shared with the search below: V8 compiles a comparison for one type.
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

/** The least string above all that begin with `prefix`; undefined where there is none. */
function firstAfter(prefix: string): string | undefined {
  for (let at = prefix.length - 1; at >= 0; at--) {
    const unit = prefix.charCodeAt(at)
    // `join` gives a flat string, which V8 compares faster than one made with `+`.
    if (unit < CODE_UNIT_MAX) return [prefix.slice(0, at), String.fromCharCode(unit + 1)].join('')
  }
  return undefined
}
