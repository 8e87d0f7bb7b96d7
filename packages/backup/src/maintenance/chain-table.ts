const ENTRIES_MAX = 50_000

/**
 * Entries by the folder of their chain, in bounded memory. Thousands of backups can name millions of chains, so a table
 * covers only a range of folders, which it narrows when it is full. The caller fills it from all manifests, works on
 * the folders that it still covers, and repeats that with `next()`.
 */
export class ChainTable<Entry> {
  readonly entries: Map<string, Entry[]> = new Map()
  readonly #entriesMax: number
  readonly #firstFolder: string
  #endFolder: string | undefined
  #count = 0

  constructor(entriesMax: number = ENTRIES_MAX, firstFolder = '') {
    this.#entriesMax = entriesMax
    this.#firstFolder = firstFolder
  }

  /** Whether the table has every entry that was added for the folder. */
  covers(folder: string): boolean {
    return (
      folder >= this.#firstFolder && (this.#endFolder === undefined || folder < this.#endFolder)
    )
  }

  add(folder: string, entry: Entry): void {
    if (!this.covers(folder)) return
    const entries = this.entries.get(folder)
    if (entries === undefined) this.entries.set(folder, [entry])
    else entries.push(entry)
    this.#count += 1
    if (this.#count > this.#entriesMax && this.entries.size > 1) this.#narrow()
  }

  /** Returns an empty table for the remaining folders, if there are any. */
  next(): ChainTable<Entry> | undefined {
    return this.#endFolder === undefined
      ? undefined
      : new ChainTable(this.#entriesMax, this.#endFolder)
  }

  #narrow(): void {
    const dropped = [...this.entries.keys()].sort().slice(Math.floor(this.entries.size * 0.75))
    this.#endFolder = dropped[0]
    for (const folder of dropped) {
      this.#count -= this.entries.get(folder)!.length
      this.entries.delete(folder)
    }
  }
}
