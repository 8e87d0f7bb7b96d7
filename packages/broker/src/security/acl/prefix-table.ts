/**
 * For any name, the merged values of all prefixes that it begins with. The names with one prefix are a range
 * in string order, and such ranges nest, so one binary search finds the answer however deep they nest.
 */
export class PrefixTable<Given, Merged> {
  /** Ascending: `#values[i]` holds from `#starts[i]` to the next start. */
  readonly #starts: string[]
  readonly #values: (Merged | undefined)[]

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
    const starts = this.#starts
    let low = 0
    let high = starts.length
    while (high - low > 1) {
      const middle = (low + high) >>> 1
      if (starts[middle]! <= name) low = middle
      else high = middle
    }
    return this.#values[low]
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
