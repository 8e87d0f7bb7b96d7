import { type Clock, type TurnJob, TurnQueue } from '@samsa/base'

/**
 * Batches the writes of all partitions until the end of the event loop turn, when every request received so far has
 * been processed. Once so much is pending that larger writes gain nothing, they are written before more sockets are
 * read, so that clients get responses while the remaining requests are processed (docs/adr/0006-appends-gather.md).
 */
export class AppendGathering {
  readonly #turns: TurnQueue
  readonly #bytesMax: number
  #bytes: number

  constructor(clock: Clock, bytesMax: number) {
    this.#turns = new TurnQueue((run) => clock.endOfTurn(run))
    this.#bytesMax = bytesMax
    this.#bytes = 0
  }

  /** Runs `job` once, when the appends collected in this event loop turn are due to be written. */
  add(job: TurnJob): void {
    this.#turns.add(job)
  }

  /**
   * Counts the bytes of a buffered append, and starts the pending writes early once the total reaches the size
   * limit. The total carries over between event loop turns.
   */
  count(bytes: number): void {
    this.#bytes += bytes
    if (this.#bytes < this.#bytesMax) return
    this.#bytes = 0
    this.#turns.hurry()
  }
}
