/**
 * Assigns a number to each distinct log prefix, so that logs can be compared without reading them. Two logs have
 * the same number at an offset exactly if they are identical up to that offset.
 */
export class Prefixes {
  readonly #numbers: Map<string, number>
  /** Maps an offset and epoch to the number that identifies the log prefix ending there. */
  readonly #endings: Map<string, number>

  constructor() {
    this.#numbers = new Map()
    this.#endings = new Map()
  }

  /**
   * Given the number that identifies a log prefix, returns the number for that prefix plus one more entry. Throws
   * if Raft's log matching property is violated, that is, if two different prefixes end at the same offset in the
   * same epoch.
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
