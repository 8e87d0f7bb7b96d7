/** The increase of each counter over the last `ms` milliseconds. */
export interface Growth<Name extends string> {
  readonly ms: number
  readonly by: Readonly<Record<Name, number>>
}

type Sample<Name extends string> = readonly [atMs: number, values: Readonly<Record<Name, number>>]

/**
 * Computes how much counters have increased recently, without a timer. The current values are compared with a saved
 * reading that is at least 30 seconds old, or with the initial values if there is none yet.
 */
export class CounterWindow<Name extends string> {
  readonly #spanMs: number
  #older: Sample<Name>
  #newer: Sample<Name>

  constructor(nowMs: number, beginning: Readonly<Record<Name, number>>, spanMs: number = 30_000) {
    this.#spanMs = spanMs
    this.#older = [nowMs, beginning]
    this.#newer = this.#older
  }

  sample(nowMs: number, values: Readonly<Record<Name, number>>): Growth<Name> {
    if (nowMs - this.#newer[0] >= this.#spanMs) {
      this.#older = this.#newer
      this.#newer = [nowMs, values]
    }
    const [thenMs, then] = this.#older
    const by = Object.fromEntries(
      Object.entries<number>(values).map(([name, value]) => [
        name,
        value - (then[name as Name] ?? 0),
      ]),
    ) as Record<Name, number>
    return { ms: nowMs - thenMs, by }
  }
}
