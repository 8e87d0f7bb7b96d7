/** An immutable part of the metadata image whose modified copy costs as much as its changes, whatever its size. */
interface ImageMap<Key, Value, Self> {
  with(changes: ReadonlyMap<Key, Value | undefined>): Self
}

/** A snapshot is replayed in time slices, but `build` runs in one turn, so it must not be left with all the changes. */
const PENDING_CHANGES_MAX = 2048

/** Collects the changes to one map of the metadata image. Returns the original map if no record changed it. */
export class MapDeltaBuilder<Key, Value, Part extends ImageMap<Key, Value, Part>> {
  #part: Part
  #changes = new Map<Key, Value | undefined>()

  constructor(before: Part) {
    this.#part = before
  }

  put(key: Key, value: Value): void {
    this.#change(key, value)
  }

  remove(key: Key): void {
    this.#change(key, undefined)
  }

  build(): Part {
    if (this.#changes.size > 0) {
      this.#part = this.#part.with(this.#changes)
      this.#changes = new Map()
    }
    return this.#part
  }

  #change(key: Key, value: Value | undefined): void {
    this.#changes.set(key, value)
    if (this.#changes.size === PENDING_CHANGES_MAX) this.build()
  }
}
