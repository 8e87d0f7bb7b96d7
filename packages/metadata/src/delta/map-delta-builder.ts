/** An immutable part of the metadata image whose modified copy costs as much as its changes, whatever its size. */
interface ImageMap<Key, Value, Self> {
  with(changes: ReadonlyMap<Key, Value | undefined>): Self
}

/** Collects the changes to one map of the metadata image. Returns the original map if no record changed it. */
export class MapDeltaBuilder<Key, Value, Part extends ImageMap<Key, Value, Part>> {
  readonly #before: Part
  readonly #changes = new Map<Key, Value | undefined>()

  constructor(before: Part) {
    this.#before = before
  }

  put(key: Key, value: Value): void {
    this.#changes.set(key, value)
  }

  remove(key: Key): void {
    this.#changes.set(key, undefined)
  }

  build(): Part {
    return this.#changes.size === 0 ? this.#before : this.#before.with(this.#changes)
  }
}
