import type { Offset, Uuid } from '@samsa/base'

/** What a crash test has written to the topic since its creation, and which of it must survive a crash. */
export class LogGuarantees {
  readonly topicId: Uuid
  /** The producer ID. It changes when the topic is recreated, so that old and new batches cannot be confused. */
  readonly producerId: number
  /** Every batch passed to `append`, as the log would store it, by base offset. */
  readonly attempted: Map<number, Uint8Array[]>
  /** Base offsets of the batches that are currently in the log. */
  bases: number[]
  sequence: number
  /** Offset after the last acknowledged batch. */
  acknowledgedEnd: number
  /** Records below this offset were flushed and must survive. */
  durableEnd: number
  /** Offset up to which a deletion of records has been acknowledged. */
  deletedTo: number
  /** The highest log start offset so far. */
  startMax: number
  /**
   * True while the topic is being deleted or its directory is being renamed to `-stray`. The log may then be
   * missing after a crash.
   */
  isBeingRemoved: boolean
  readonly #holes: Set<string>

  constructor(topicId: Uuid, producerId: number) {
    this.topicId = topicId
    this.producerId = producerId
    this.attempted = new Map()
    this.bases = []
    this.sequence = 0
    this.acknowledgedEnd = 0
    this.durableEnd = 0
    this.deletedTo = 0
    this.startMax = 0
    this.isBeingRemoved = false
    this.#holes = new Set()
  }

  /**
   * Records that the log is truncated to this offset. The removed batches no longer have to survive a crash,
   * although a power loss may bring them back.
   */
  truncate(at: Offset): void {
    this.durableEnd = Math.min(this.durableEnd, at)
    this.acknowledgedEnd = Math.min(this.acknowledgedEnd, at)
    this.bases = this.bases.filter((base) => base < at)
  }

  /** Sets the test producer's next sequence number to follow the last one in the log. */
  continueAfter(lastSequence: number | undefined): void {
    if (lastSequence !== undefined) this.sequence = lastSequence + 1
  }

  recordAttempt(baseOffset: number, bytes: Uint8Array): void {
    this.attempted.set(baseOffset, [...(this.attempted.get(baseOffset) ?? []), bytes])
  }

  isAttempted(baseOffset: number, bytes: Uint8Array): boolean {
    const attempts = this.attempted.get(baseOffset) ?? []
    return attempts.some((attempt) => Buffer.compare(bytes, attempt) === 0)
  }

  /**
   * Whether a gap in the log's offsets is acceptable. A power loss may leave a gap above the flushed offset. Once
   * accepted, the same gap is also accepted in later checks.
   */
  allowsHole(from: number, to: number, mayBeNew: boolean): boolean {
    const hole = `${from} ${to}`
    if (this.#holes.has(hole)) return true
    if (!mayBeNew || from < this.durableEnd) return false
    this.#holes.add(hole)
    return true
  }
}
