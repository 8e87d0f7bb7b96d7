import type { ClientError } from '../errors.ts'
import type { PartitionQueue } from './partition-queue.ts'

interface Waiter {
  readonly enter: () => void
  readonly fail: (error: ClientError) => void
}

/**
 * A FIFO lock that admits one topic's records to their batches in send order, even if some must wait for metadata
 * or buffer space.
 */
export class TopicLane {
  readonly topic: string
  /** Indexed by partition number. */
  readonly queues: PartitionQueue[]
  #waiters: Waiter[]
  /** Index of the next waiter to admit. Earlier waiters have already been admitted. */
  #next: number
  #isTaken: boolean

  constructor(topic: string) {
    this.topic = topic
    this.queues = []
    this.#waiters = []
    this.#next = 0
    this.#isTaken = false
  }

  /** Whether a caller can append without waiting. */
  get isFree(): boolean {
    return !this.#isTaken
  }

  /** Resolves once all earlier callers have left. Rejects with the error passed to `dismiss`. */
  enter(): Promise<void> {
    if (this.#isTaken) {
      return new Promise((resolve, reject) => this.#waiters.push({ enter: resolve, fail: reject }))
    }
    this.#isTaken = true
    return Promise.resolve()
  }

  leave(): void {
    const next = this.#waiters[this.#next++]
    if (next !== undefined) return next.enter()
    this.#waiters = []
    this.#next = 0
    this.#isTaken = false
  }

  /** Rejects all waiters, because an error for the topic applies to them too. */
  dismiss(error: ClientError): void {
    for (const { fail } of this.#waiters.splice(this.#next)) fail(error)
  }
}
