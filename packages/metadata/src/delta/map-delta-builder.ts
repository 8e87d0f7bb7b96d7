/** Copy-on-write builder for one map of the metadata image. Returns the original map if no record changed it. */
export class MapDeltaBuilder<Key, Value> {
  readonly #before: ReadonlyMap<Key, Value>
  #changed: Map<Key, Value> | undefined = undefined

  constructor(before: ReadonlyMap<Key, Value>) {
    this.#before = before
  }

  put(key: Key, value: Value): void {
    this.#own().set(key, value)
  }

  remove(key: Key): void {
    this.#own().delete(key)
  }

  build(): ReadonlyMap<Key, Value> {
    return this.#changed ?? this.#before
  }

  #own(): Map<Key, Value> {
    return (this.#changed ??= new Map(this.#before))
  }
}
