import type { Revertible, SnapshotRegistry } from './snapshot-registry.ts'

/** An undo entry: a key's value before its first change in a given version, or `undefined` if the key was absent. */
interface Past<Value> {
  readonly epoch: number
  readonly before: Value | undefined
}

/**
 * A versioned map. Writes and plain reads use the latest state; the `…At` methods read an older version. Values
 * must be immutable, because an older version may still refer to them. Reading the latest state costs the same as a
 * Map, and a key has history only while it has uncommitted changes.
 */
export class TimelineMap<
  Key,
  Value extends object | string | number | boolean,
> implements Revertible {
  readonly #registry: SnapshotRegistry
  readonly #latest = new Map<Key, Value>()
  readonly #past = new Map<Key, Past<Value>[]>()

  constructor(registry: SnapshotRegistry) {
    this.#registry = registry
  }

  get size(): number {
    return this.#latest.size
  }

  get(key: Key): Value | undefined {
    return this.#latest.get(key)
  }

  has(key: Key): boolean {
    return this.#latest.has(key)
  }

  set(key: Key, value: Value): void {
    this.#remember(key)
    this.#latest.set(key, value)
  }

  delete(key: Key): boolean {
    if (!this.#latest.has(key)) return false
    this.#remember(key)
    return this.#latest.delete(key)
  }

  entries(): MapIterator<[Key, Value]> {
    return this.#latest.entries()
  }

  keys(): MapIterator<Key> {
    return this.#latest.keys()
  }

  values(): MapIterator<Value> {
    return this.#latest.values()
  }

  /** Returns a key's value in the given version of the map. Versions before the last committed one cannot be read. */
  getAt(key: Key, epoch: number): Value | undefined {
    const past = this.#past.get(key)?.find((entry) => entry.epoch > epoch)
    return past === undefined ? this.#latest.get(key) : past.before
  }

  /** Iterates over the entries in the given version of the map, including those deleted since. */
  *entriesAt(epoch: number): IterableIterator<[Key, Value]> {
    for (const key of this.#latest.keys()) {
      const value = this.getAt(key, epoch)
      if (value !== undefined) yield [key, value]
    }
    for (const key of this.#past.keys()) {
      if (this.#latest.has(key)) continue
      const value = this.getAt(key, epoch)
      if (value !== undefined) yield [key, value]
    }
  }

  revertKey(key: unknown, epoch: number): void {
    const past = this.#past.get(key as Key)
    const first = past?.findIndex((entry) => entry.epoch > epoch) ?? -1
    if (past === undefined || first < 0) return
    const { before } = past[first] as Past<Value>
    if (before === undefined) this.#latest.delete(key as Key)
    else this.#latest.set(key as Key, before)
    this.#keep(key as Key, past.slice(0, first))
  }

  forgetKey(key: unknown, epoch: number): void {
    const past = this.#past.get(key as Key)
    if (past === undefined) return
    // Fast path: a key's undo history is in version order, so if its last entry is committed, all of it can be
    // dropped.
    if ((past.at(-1) as Past<Value>).epoch <= epoch) this.#past.delete(key as Key)
    else
      this.#keep(
        key as Key,
        past.filter((entry) => entry.epoch > epoch),
      )
  }

  #remember(key: Key): void {
    const { writingEpoch, committedEpoch } = this.#registry
    // Records replayed while a coordinator loads its partition are already committed, so the old value need not be
    // kept.
    if (writingEpoch <= committedEpoch) return
    const past = this.#past.get(key)
    if (past?.at(-1)?.epoch === writingEpoch) return
    const entry = { epoch: writingEpoch, before: this.#latest.get(key) }
    if (past === undefined) this.#past.set(key, [entry])
    else past.push(entry)
    this.#registry.touch(this, key)
  }

  #keep(key: Key, past: Past<Value>[]): void {
    if (past.length === 0) this.#past.delete(key)
    else this.#past.set(key, past)
  }
}

/** Holds one immutable value and its earlier versions, like a `TimelineMap` with a single key. */
export class TimelineValue<Value extends object> {
  readonly #initial: Value
  readonly #map: TimelineMap<0, Value>

  constructor(registry: SnapshotRegistry, initial: Value) {
    this.#initial = initial
    this.#map = new TimelineMap(registry)
  }

  get(): Value {
    return this.#map.get(0) ?? this.#initial
  }

  getAt(epoch: number): Value {
    return this.#map.getAt(0, epoch) ?? this.#initial
  }

  set(value: Value): void {
    this.#map.set(0, value)
  }
}
