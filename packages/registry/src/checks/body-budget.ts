import { RegistryError } from '../registry-error.ts'

/** Limits the total size of the request bodies that wait for a check or a write. */
export class BodyBudget {
  readonly #bytesMax: number
  readonly #bytesByCaller = new Map<unknown, number>()
  #bytes = 0

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  /** Returns the function that releases the bytes. Throws `RegistryError` if there is no room. */
  reserve(caller: unknown, bytes: number): () => void {
    // A caller's own bodies count twice, so that it leaves about half of the room to others.
    if (this.#bytes + (this.#bytesByCaller.get(caller) ?? 0) + bytes > this.#bytesMax)
      throw new RegistryError('overloaded', 'Too many requests are waiting. Retry later.')
    this.#add(caller, bytes)
    return () => this.#add(caller, -bytes)
  }

  #add(caller: unknown, bytes: number): void {
    this.#bytes += bytes
    const own = (this.#bytesByCaller.get(caller) ?? 0) + bytes
    if (own === 0) this.#bytesByCaller.delete(caller)
    else this.#bytesByCaller.set(caller, own)
  }
}
