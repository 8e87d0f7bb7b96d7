/**
 * Numbers log prefixes, so that logs can be compared without reading them. Two logs have the same number at an
 * offset exactly if they are identical up to it.
 */
export class Prefixes {
  readonly #numbers: Map<string, number>
  /** The number of the prefix that ends with a given offset and epoch. */
  readonly #endings: Map<string, number>

  constructor() {
    this.#numbers = new Map()
    this.#endings = new Map()
  }

  /**
   * Returns the number of the prefix that ends with `entry` at `offset`. `before` is the previous prefix's number.
   * Throws if Raft's log matching property is violated: same epoch at an offset, but different prefixes.
   */
  numberOf(
    before: number,
    offset: number,
    { epoch, value }: { readonly epoch: number; readonly value: string },
  ): number {
    const key = `${before}/${epoch}/${value}`
    const known = this.#numbers.get(key)
    if (known !== undefined) return known
    const number = this.#numbers.size + 1
    this.#numbers.set(key, number)
    const ending = `${offset}/${epoch}`
    if (this.#endings.has(ending)) {
      throw new Error(
        `two logs have records of epoch ${epoch} at offset ${offset} but differ before or at that offset`,
      )
    }
    this.#endings.set(ending, number)
    return number
  }
}
