/**
 * The network paths blocked by one fault. Several faults may block the same path, which works again only after all
 * of them are healed.
 */
export class SimCuts {
  readonly #paths = new Set<string>()
  readonly #hostNames: () => readonly string[]
  readonly #onHealed: () => void

  constructor(hostNames: () => readonly string[], onHealed: () => void) {
    this.#hostNames = hostNames
    this.#onHealed = onHealed
  }

  has(path: string): boolean {
    return this.#paths.has(path)
  }

  /** Blocks traffic from the first host to the second. The reverse direction is not affected. */
  cut(from: string, to: string): void {
    if (from !== to) this.#paths.add(pathOf(from, to))
  }

  /** Blocks traffic in both directions between one host and all others. Connection attempts get no response. */
  isolate(name: string): void {
    this.split([name])
  }

  /** Blocks both directions between these hosts and all others. */
  split(names: readonly string[]): void {
    const others = this.#hostNames().filter((name) => !names.includes(name))
    for (const name of names) {
      for (const other of others) {
        this.cut(name, other)
        this.cut(other, name)
      }
    }
  }

  /** Unblocks the network paths that this fault blocked, and immediately retransmits undelivered data. */
  heal(): void {
    this.#paths.clear()
    this.#onHealed()
  }
}

export function pathOf(from: string, to: string): string {
  return `${from}>${to}`
}
