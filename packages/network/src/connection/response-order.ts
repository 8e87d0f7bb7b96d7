import type { Piece } from '@samsa/base'

/** A request's position in its connection's response queue. */
export interface ResponseSlot {
  /**
   * The state of the request's response. `waiting`: not built yet. `ready`: stored in `pieces`. `silent`: the
   * request gets no response. `dropped`: the connection closes before the response would be sent.
   */
  state: 'waiting' | 'ready' | 'silent' | 'dropped'
  pieces: readonly Piece[]
  sizeBytes: number
  /** When the earlier responses stopped holding this one back, on the monotonic clock; −1 if they never did. */
  sentFromMs: number
  /** Callback that runs once the response has been sent or discarded. */
  onDone: (() => void) | undefined
}

/** Queues a connection's responses and releases them in request order, regardless of when they complete. */
export class ResponseOrder {
  #slots: ResponseSlot[] = []
  #readyBytes = 0

  get length(): number {
    return this.#slots.length
  }

  /** Bytes of responses that are ready but are waiting for an earlier response. */
  get readyBytes(): number {
    return this.#readyBytes
  }

  push(): ResponseSlot {
    const slot: ResponseSlot = {
      state: 'waiting',
      pieces: NONE,
      sizeBytes: 0,
      sentFromMs: -1,
      onDone: undefined,
    }
    // `push` would allocate room for 17, which every minor garbage collection copies while a Fetch is parked.
    if (this.#slots.length === 0) this.#slots = [slot]
    else this.#slots.push(slot)
    return slot
  }

  ready(slot: ResponseSlot, pieces: readonly Piece[], sizeBytes: number, onDone: () => void): void {
    slot.state = 'ready'
    slot.pieces = pieces
    slot.sizeBytes = sizeBytes
    slot.onDone = onDone
    this.#readyBytes += sizeBytes
  }

  silent(slot: ResponseSlot): void {
    slot.state = 'silent'
  }

  /** Removes and returns the completed entries at the head of the response queue. */
  takeReady(): readonly ResponseSlot[] {
    let count = 0
    while (count < this.#slots.length && (this.#slots[count] as ResponseSlot).state !== 'waiting') {
      this.#readyBytes -= (this.#slots[count] as ResponseSlot).sizeBytes
      count++
    }
    if (count === 0) return NONE
    if (count === this.#slots.length) {
      const all = this.#slots
      this.#slots = []
      return all
    }
    return this.#slots.splice(0, count)
  }

  /** Removes the given entry and all later ones from the response queue. */
  endBefore(last: ResponseSlot): void {
    const at = this.#slots.indexOf(last)
    if (at >= 0) this.#drop(this.#slots.splice(at))
  }

  /** Drops all queued responses when the connection closes. */
  discard(): void {
    this.#drop(this.#slots.splice(0))
  }

  #drop(slots: readonly ResponseSlot[]): void {
    for (const slot of slots) {
      if (slot.state === 'ready') this.#readyBytes -= slot.sizeBytes
      slot.state = 'dropped'
      const onDone = slot.onDone
      slot.onDone = undefined
      if (onDone !== undefined) onDone()
    }
  }
}

const NONE: readonly never[] = Object.freeze([])
