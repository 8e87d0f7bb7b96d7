/** An append's place in a partition's append order, reserved before its bytes are ready for the log. */
export interface AppendSlot {
  /** False while the append's batch is still being validated. */
  readonly isReady: boolean
  readonly bytes: Uint8Array
  /** Called when this append reaches the front of the queue. Passes its bytes to the log, or fails the append. */
  enter(): void
}

interface Waiting {
  readonly slot: AppendSlot
  /** Size of the append when it was queued. Validation may replace its bytes before it reaches the log. */
  readonly sizeBytes: number
}

/**
 * Keeps a partition's appends in arrival order while one of them is still being validated in another thread. At
 * other times this queue is empty, and appends go straight to the log's own queue.
 */
export class AppendQueue {
  #waiting: Waiting[]
  #waitingBytes: number

  constructor() {
    this.#waiting = []
    this.#waitingBytes = 0
  }

  /** Total size of the appends that are waiting to be passed to the log. */
  get waitingBytes(): number {
    return this.#waitingBytes
  }

  submit(slot: AppendSlot): void {
    if (this.#waiting.length === 0 && slot.isReady) return slot.enter()
    const sizeBytes = slot.bytes.length
    this.#waiting.push({ slot, sizeBytes })
    this.#waitingBytes += sizeBytes
  }

  /** Passes the appends at the front of the queue to the log, stopping at the first that is still being validated. */
  drain(): void {
    for (;;) {
      const first = this.#waiting[0]
      if (first === undefined || !first.slot.isReady) return
      this.#waiting.shift()
      this.#waitingBytes -= first.sizeBytes
      first.slot.enter()
    }
  }
}
