/** An append's place in a partition's append order, reserved before its bytes are ready for the log. */
export interface AppendSlot {
  /** False while the bytes are still being validated. */
  readonly isReady: boolean
  readonly bytes: Uint8Array
  /**
   * Passes the append's bytes to the log, or completes it with an error. Called when it reaches the front of the
   * queue.
   */
  enter(): void
}

interface Waiting {
  readonly slot: AppendSlot
  /** Size at submission. The bytes may have been replaced by the time the append enters the log. */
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

  /** Size of the appends that wait here and are not in the log's queue yet. */
  get waitingBytes(): number {
    return this.#waitingBytes
  }

  submit(slot: AppendSlot): void {
    if (this.#waiting.length === 0 && slot.isReady) return slot.enter()
    const sizeBytes = slot.bytes.length
    this.#waiting.push({ slot, sizeBytes })
    this.#waitingBytes += sizeBytes
  }

  /** Passes all ready appends at the front of the queue to the log. */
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
