import { Completion } from '@samsa/base'
import type { PartitionLog } from '@samsa/log'

/** Passes an append to the log, or fails it. */
type Enter = () => void

interface Waiting {
  readonly sizeBytes: number
  /** Undefined while the append is being validated. */
  enter: Enter | undefined
}

interface AppendedPartition {
  readonly log: PartitionLog
  readonly isStopped: boolean
}

/**
 * A partition's appends that are not written yet. Keeps them in arrival order while one of them is still being
 * validated, and applies backpressure when there are too many. If none is being validated, an append goes straight to
 * the log's queue.
 */
export class PendingAppends {
  readonly #partition: AppendedPartition
  /** The appends that have not been passed to the log, and their total size. */
  readonly #waiting: Waiting[] = []
  #waitingBytes = 0
  /** Producers that wait for the pending appends to drop below the limit. */
  #waitingForRoom: Completion<void>[] = []

  constructor(partition: AppendedPartition) {
    this.#partition = partition
  }

  /** Whether an append may go straight to the log. */
  get isEmpty(): boolean {
    return this.#waiting.length === 0
  }

  /** Calls `enter` once all earlier appends have been passed to the log, which may be immediately. */
  submit(sizeBytes: number, enter: Enter): void {
    if (this.isEmpty) enter()
    else this.#add({ sizeBytes, enter })
  }

  /** Like `submit`, for an append that is still being validated. Call the returned function when it is ready. */
  reserve(sizeBytes: number): (enter: Enter) => void {
    const reserved: Waiting = { sizeBytes, enter: undefined }
    this.#add(reserved)
    return (enter) => {
      reserved.enter = enter
      for (let first = this.#waiting[0]; first?.enter !== undefined; first = this.#waiting[0]) {
        this.#waiting.shift()
        this.#waitingBytes -= first.sizeBytes
        first.enter()
      }
      this.resumeIfRoom()
    }
  }

  #add(append: Waiting): void {
    this.#waiting.push(append)
    this.#waitingBytes += append.sizeBytes
  }

  /**
   * Applies backpressure to producers. If the appends that wait for validation or for the disk exceed the log's
   * queue limit, returns a completion that settles once there is room; otherwise returns undefined.
   */
  waitForRoom(): Completion<void> | undefined {
    if (!this.#isFull()) return undefined
    const room = new Completion<void>()
    this.#waitingForRoom.push(room)
    return room
  }

  /** Resumes all producers that wait for room, even if the first one fills the queue again immediately. */
  resumeIfRoom(): void {
    if (this.#waitingForRoom.length === 0 || this.#isFull()) return
    const waiting = this.#waitingForRoom
    this.#waitingForRoom = []
    for (const room of waiting) room.resolve()
  }

  #isFull(): boolean {
    const { isStopped, log } = this.#partition
    return !isStopped && log.appendQueueBytes + this.#waitingBytes > log.appendQueueBytesMax
  }
}
