import { BoundedCache } from './bounded-cache.ts'

export type Awaitable<T> = T | Promise<T>

/** Like `Promise.then`, but synchronous for a plain value, so that a cached schema costs no promise per record. */
export function whenReady<T, U>(
  value: Awaitable<T>,
  next: (value: T) => Awaitable<U>,
): Awaitable<U> {
  return value instanceof Promise ? value.then(next) : next(value)
}

/** A cache in which concurrent callers share one load of each key. A failed load is not cached. */
export class AsyncCache<Key, Item> {
  readonly #entries: BoundedCache<Key, { item: Awaitable<Item>; readonly expiresAtMs: number }>
  readonly #ageMsMax: number

  constructor(countMax: number, ageMsMax: number = Infinity) {
    this.#entries = new BoundedCache(countMax)
    this.#ageMsMax = ageMsMax
  }

  get(key: Key, load: () => Promise<Item>): Awaitable<Item> {
    const nowMs = this.#ageMsMax === Infinity ? 0 : performance.now()
    const known = this.#entries.get(key)
    if (known !== undefined && nowMs < known.expiresAtMs) return known.item
    const loading = load()
    const entry = this.#entries.set(key, { item: loading, expiresAtMs: nowMs + this.#ageMsMax })
    loading.then(
      (item) => (entry.item = item),
      () => this.#entries.delete(key),
    )
    return loading
  }
}
