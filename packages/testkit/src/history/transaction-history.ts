import type { Findings } from './findings.ts'
import type { GroupOffset } from './group-offset.ts'

interface SentOffset {
  readonly register: GroupOffset
  readonly offset: number
  readonly at: number
}

/**
 * Checks that one transaction is atomic, as seen by its producer and the consumers. If any of its records or
 * offsets is visible, all must be, even if the producer never learned the outcome.
 */
export class TransactionHistory {
  readonly #name: string
  readonly #findings: Findings
  readonly #offsets: SentOffset[] = []
  #outcome: 'unknown' | 'committed' | 'aborted' = 'unknown'
  /**
   * Positions in the history of client operations; −1 if there is none. The three fields locate the transaction's
   * commit request, its outcome, and the first read of one of its records or offsets.
   */
  #requestedAt = -1
  #endedAt = -1
  #effectAt = -1

  constructor(name: string, findings: Findings) {
    this.#name = name
    this.#findings = findings
  }

  get mustHaveCommitted(): boolean {
    return this.#outcome === 'committed' || (this.#outcome === 'unknown' && this.#effectAt >= 0)
  }

  sendOffset(register: GroupOffset, offset: number, at: number): void {
    this.#offsets.push({ register, offset, at })
    register.sendInTransaction(offset, at)
  }

  requestCommit(at: number): void {
    if (this.#requestedAt >= 0) return
    this.#requestedAt = at
    for (const sent of this.#offsets) sent.register.commit(this.#name, sent.offset, sent.at)
  }

  committed(at: number): void {
    this.#commitOffsets(at)
    this.#outcome = 'committed'
    this.#endedAt = at
  }

  aborted(at: number): void {
    this.#outcome = 'aborted'
    this.#endedAt = at
    for (const { offset, register } of this.#offsets) register.commitFailed(this.#name, offset)
    if (this.#effectAt < 0 || this.#offsets.length === 0) return
    const what = `${this.#name} was visible with its offsets, and then aborted`
    this.#findings.add('uncommitted-offset', what, this.#effectAt, at)
  }

  /** Records that a client has read one of the transaction's records or fetched one of its offsets. */
  tookEffect(at: number): void {
    if (this.#requestedAt < 0 || this.#effectAt >= 0) return
    this.#commitOffsets(at)
    this.#effectAt = at
  }

  /**
   * Reports a record that was read although its transaction was aborted or had not begun to commit. Call this after
   * all client operations have been added.
   */
  checkRead(record: string, sentAt: number, readAt: number): void {
    const what = `${record}, of ${this.#name}`
    if (this.#outcome === 'aborted' || this.#requestedAt < 0) {
      this.#findings.add('aborted-read', what, sentAt, this.#endedAt, readAt)
    } else if (readAt < this.#requestedAt) {
      this.#findings.add('early-read', what, sentAt, readAt, this.#requestedAt)
    }
  }

  /** Reports a record that consumers did not receive although the transaction must have committed. */
  reportMissing(name: 'lost-write' | 'unseen', record: string, ...proof: readonly number[]): void {
    const what = `${record}, of ${this.#name}`
    if (this.#outcome === 'committed') this.#findings.add(name, what, this.#endedAt, ...proof)
    else this.#findings.add('torn-transaction', what, this.#effectAt, ...proof)
  }

  /**
   * Marks the transaction's consumer offsets as committed. Takes effect only for the first client operation that
   * proves that the transaction committed.
   */
  #commitOffsets(at: number): void {
    if (this.#outcome !== 'unknown' || this.#effectAt >= 0) return
    for (const { offset, register } of this.#offsets) register.committed(this.#name, offset, at)
  }
}
