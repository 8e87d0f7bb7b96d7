import type { ConnectRecord, Struct } from '@samsa/connect/api'
import type { CapturedTable } from './captured-table.ts'
import type { ChangeEvents } from './events.ts'
import type { Row } from './table.ts'

/**
 * Builds the events of an initial snapshot. `source.snapshot` marks the first and last row of each table and of the
 * whole snapshot, so one row is held back until the next one is known.
 */
export class SnapshotEvents {
  readonly #events: ChangeEvents
  readonly #buildSource: (table: CapturedTable, mark: string) => Struct
  #table: CapturedTable | undefined
  #row: Row = []
  #isFirstTable = true
  #isFirstRow = false
  #source: Struct = {}
  #middleSource: Struct = {}

  constructor(events: ChangeEvents, buildSource: (table: CapturedTable, mark: string) => Struct) {
    this.#events = events
    this.#buildSource = buildSource
  }

  /**
   * Adds a row to the initial snapshot. Its event is emitted only once it is known whether it is the table's last row,
   * so the caller must not modify or reuse `row`.
   */
  add(out: ConnectRecord[], table: CapturedTable, row: Row): void {
    if (table === this.#table) {
      this.#events.read(out, table, this.#row, this.#source)
      this.#source = this.#middleSource
      this.#isFirstRow = false
    } else {
      this.#release(out, this.#isFirstRow ? 'first' : 'last_in_data_collection')
      this.#isFirstRow = this.#isFirstTable
      this.#isFirstTable = false
      this.#source = this.#buildSource(
        table,
        this.#isFirstRow ? 'first' : 'first_in_data_collection',
      )
      this.#middleSource = this.#buildSource(table, 'true')
      this.#table = table
    }
    this.#row = row
  }

  /** Ends a table's snapshot. As in Debezium, no row gets `source.snapshot=first` if the first table is empty. */
  endTable(): void {
    this.#isFirstTable = false
  }

  finish(out: ConnectRecord[]): void {
    this.#release(out, 'last')
  }

  #release(out: ConnectRecord[], mark: string): void {
    if (this.#table !== undefined)
      this.#events.read(out, this.#table, this.#row, this.#buildSource(this.#table, mark))
  }
}
