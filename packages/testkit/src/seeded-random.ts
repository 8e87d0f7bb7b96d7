import { assert, type Random, uuid, type Uuid, v4UuidText } from '@samsa/base'
import { Prng } from './doors/prng.ts'

/** A deterministic seeded `Random` for use outside a simulation. Not cryptographically secure. */
export class SeededRandom implements Random {
  readonly #prng: Prng

  constructor(seed: number) {
    this.#prng = new Prng(seed)
  }

  bytes(count: number): Uint8Array {
    return this.#prng.fill(new Uint8Array(count))
  }

  integer(below: number): number {
    assert(Number.isInteger(below) && below >= 1 && below <= 2 ** 32, `integer below ${below}`)
    return this.#prng.integer(below)
  }

  fraction(): number {
    return this.#prng.fraction()
  }

  uuid(): Uuid {
    for (;;) {
      const text = v4UuidText(this.bytes(16))
      if (text !== undefined) return uuid(text)
    }
  }
}
