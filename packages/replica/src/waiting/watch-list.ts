import { assert } from '@samsa/base'

/**
 * Waits for a partition's next change: its high watermark, last stable offset, log start offset, leader or epoch, its
 * deletion, or the failure of its directory. A watcher is notified once and must then be added again, so an idle fetch
 * session does not slow down later appends.
 */
export abstract class Watcher {
  list: WatchList | undefined
  previous: Watcher | undefined
  next: Watcher | undefined

  /**
   * Called in the middle of a change to the watched partition. Its state is not consistent yet, so an
   * implementation must defer its work.
   */
  abstract onChange(): void

  unwatch(): void {
    this.list?.remove(this)
  }
}

/** The watchers of one partition, in arrival order, as an intrusive linked list. */
export class WatchList {
  #head: Watcher | undefined
  #tail: Watcher | undefined
  #size = 0

  get size(): number {
    return this.#size
  }

  /** Adds a watcher, unless it is already in this list. It must not be in another one. */
  add(watcher: Watcher): void {
    if (watcher.list === this) return
    assert(watcher.list === undefined, 'a partition watcher cannot be on two watch lists at once')
    watcher.list = this
    watcher.previous = this.#tail
    watcher.next = undefined
    if (this.#tail === undefined) this.#head = watcher
    else this.#tail.next = watcher
    this.#tail = watcher
    this.#size++
  }

  remove(watcher: Watcher): void {
    assert(
      watcher.list === this,
      'a partition watcher can be removed only from the watch list that it is on',
    )
    const { previous, next } = watcher
    if (previous === undefined) this.#head = next
    else previous.next = next
    if (next === undefined) this.#tail = previous
    else next.previous = previous
    this.#forget(watcher)
  }

  /** Empties the list, then notifies each watcher. */
  wakeAll(): void {
    let watcher = this.#head
    this.#head = undefined
    this.#tail = undefined
    while (watcher !== undefined) {
      const { next } = watcher
      this.#forget(watcher)
      watcher.onChange()
      watcher = next
    }
  }

  #forget(watcher: Watcher): void {
    watcher.list = undefined
    watcher.previous = undefined
    watcher.next = undefined
    this.#size--
  }
}
