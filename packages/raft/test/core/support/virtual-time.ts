interface Happening {
  readonly atMs: number
  readonly seq: number
  readonly run: () => void
}

/**
 * Limits on the number of simulated events, to catch endless loops. They allow twice the event rate of a busy,
 * healthy quorum, plus extra events for startup.
 */
const HAPPENINGS_PER_MS_MAX = 3
const HAPPENINGS_MIN = 20_000

const isBefore = (one: Happening, other: Happening): boolean =>
  one.atMs < other.atMs || (one.atMs === other.atMs && one.seq < other.seq)

/** Virtual time that jumps from event to event. Events due at the same time keep their order. */
export class VirtualTime {
  #count: number
  /** A binary min-heap of the scheduled events. */
  readonly #heap: Happening[]
  #nowMs: number
  #seq: number

  constructor() {
    this.#heap = []
    this.#nowMs = 0
    this.#seq = 0
    this.#count = 0
  }

  get nowMs(): number {
    return this.#nowMs
  }

  after(delayMs: number, run: () => void): void {
    const heap = this.#heap
    const added: Happening = { atMs: this.#nowMs + delayMs, seq: this.#seq++, run }
    let at = heap.length
    while (at > 0) {
      const parent = (at - 1) >> 1
      if (!isBefore(added, heap[parent]!)) break
      heap[at] = heap[parent]!
      at = parent
    }
    heap[at] = added
  }

  /** Advances virtual time until the predicate is true or the time is up. Returns whether the predicate became true. */
  run(forMs: number, isDone: () => boolean): boolean {
    const untilMs = this.#nowMs + forMs
    while (!isDone()) {
      const next = this.#heap[0]
      if (next === undefined || next.atMs > untilMs) {
        this.#nowMs = untilMs
        return isDone()
      }
      this.#count += 1
      if (this.#count > HAPPENINGS_MIN + this.#nowMs * HAPPENINGS_PER_MS_MAX) {
        throw new Error(`endless loop: ${this.#count} events in ${this.#nowMs} ms`)
      }
      this.#removeFirst()
      this.#nowMs = next.atMs
      next.run()
    }
    return true
  }

  #removeFirst(): void {
    const heap = this.#heap
    const last = heap.pop()!
    if (heap.length === 0) return
    let at = 0
    for (;;) {
      let child = 2 * at + 1
      if (child >= heap.length) break
      if (child + 1 < heap.length && isBefore(heap[child + 1]!, heap[child]!)) child += 1
      if (!isBefore(heap[child]!, last)) break
      heap[at] = heap[child]!
      at = child
    }
    heap[at] = last
  }
}
