import type { CapturedTable } from '../cdc/captured-table.ts'
import type { IncompleteTables } from '../cdc/incomplete-tables.ts'
import type { Row } from '../cdc/table.ts'

const KEYS_CHARS_MAX = 4 << 20

/**
 * Warns if two rows may have shared a DEFERRABLE key within a transaction. When one of them gives the key up, its
 * delete event also removes the other from a sink's copy of the table. The events cannot be corrected, because the WAL
 * can look the same for a single row that takes a key and gives it up again.
 */
export class DeferredKeys {
  readonly #incomplete: IncompleteTables
  /**
   * The DEFERRABLE key values that inserts and updates have assigned in the current database transaction. Undefined if
   * there were too many to keep, or if the task restarted in the middle of the transaction.
   */
  #taken: Set<string> | undefined
  #chars = 0

  /** `isResumed` is true if the task restarted inside the database transaction, and has not seen its first changes. */
  constructor(incomplete: IncompleteTables, isResumed: boolean) {
    this.#incomplete = incomplete
    this.#taken = isResumed ? undefined : new Set()
  }

  recordChange(table: CapturedTable, old: Row | undefined, row: Row | undefined): void {
    const [from, to] = [old, row].map((each) => each && serializeKey(table, each))
    if (from === to) return
    if (from !== undefined && (this.#taken?.has(from) ?? true))
      this.#incomplete.addMissed(
        table.name,
        'two rows may have shared a DEFERRABLE key in a transaction, so that the delete event of one removed the other',
      )
    if (to === undefined) return
    this.#taken?.add(to)
    this.#chars += to.length
    if (this.#chars > KEYS_CHARS_MAX) this.#taken = undefined
  }
}

function serializeKey({ name, key }: CapturedTable, row: Row): string {
  return JSON.stringify([name, key?.build(row)], (_, each: unknown) =>
    typeof each === 'bigint' ? String(each) : each,
  )
}
