const UNREADABLE_MAX = 3

type Subject = 'offline' | 'decoding' | 'export' | 'heldBack' | 'mismatch' | 'removed' | 'truncated'

/** Says what a scan's result lacks. */
export class ScanWarnings {
  readonly #messages = new Map<string, string>()
  #unreadableCount = 0

  list(): readonly string[] {
    return [...this.#messages.values()]
  }

  /** Keeps the first warning about each subject. */
  add(subject: Subject, message: string): void {
    if (!this.#messages.has(subject)) this.#messages.set(subject, message)
  }

  remove(subject: Subject): void {
    this.#messages.delete(subject)
  }

  addUnreadable(partition: number, first: number, last: number, reason: string): void {
    const offsets = `${first} to ${last} of partition ${partition}`
    if (this.#messages.has(offsets)) return
    if (++this.#unreadableCount > UNREADABLE_MAX)
      this.#messages.set('unreadable', 'Further offsets cannot be read, and are left out.')
    else
      this.#messages.set(offsets, `Offsets ${offsets} cannot be read, and are left out: ${reason}`)
  }
}
