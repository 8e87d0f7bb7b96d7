/**
 * Order of simulation events with the same virtual time. As in the Node.js event loop, overdue timers run first,
 * then I/O, then end-of-turn callbacks.
 */
export const Phase = { timer: 0, io: 1, afterIo: 2 } as const
export type Phase = (typeof Phase)[keyof typeof Phase]

export interface SimEvent {
  /** The virtual time at which the event is due, in microseconds. */
  atUs: number
  readonly phase: Phase
  /** Scheduling order, the final tie-breaker between events. */
  readonly seq: number
  /** The simulated process that owns the event; `undefined` for network events between hosts. */
  readonly owner: EventOwner | undefined
  run: (() => void) | undefined
}

/** A simulated process. Its events are delayed while it is frozen and dropped once it has died. */
export interface EventOwner {
  readonly isAlive: boolean
  readonly frozenUntilUs: number
}

/**
 * The simulation's pending events: a binary heap ordered by virtual time, then event loop phase, then scheduling
 * order.
 */
export class EventQueue {
  readonly #heap: SimEvent[] = []

  get size(): number {
    return this.#heap.length
  }

  peek(): SimEvent | undefined {
    return this.#heap[0]
  }

  push(event: SimEvent): void {
    const heap = this.#heap
    let index = heap.length
    while (index > 0) {
      const parent = (index - 1) >> 1
      const above = heap[parent]
      if (above === undefined || !isBefore(event, above)) break
      heap[index] = above
      index = parent
    }
    heap[index] = event
  }

  pop(): SimEvent | undefined {
    const heap = this.#heap
    const first = heap[0]
    const last = heap.pop()
    if (first === undefined || last === undefined || heap.length === 0) return first
    this.#sink(last)
    return first
  }

  #sink(event: SimEvent): void {
    const heap = this.#heap
    const size = heap.length
    let index = 0
    for (;;) {
      let child = 2 * index + 1
      if (child >= size) break
      const left = heap[child] as SimEvent
      const right = heap[child + 1]
      const smaller = right !== undefined && isBefore(right, left) ? right : left
      if (smaller === right) child++
      if (!isBefore(smaller, event)) break
      heap[index] = smaller
      index = child
    }
    heap[index] = event
  }
}

function isBefore(a: SimEvent, b: SimEvent): boolean {
  if (a.atUs !== b.atUs) return a.atUs < b.atUs
  if (a.phase !== b.phase) return a.phase < b.phase
  return a.seq < b.seq
}
