/**
 * Keeps retries from repeating the rows that a MySQL trigger writes to a table without transactions, which stay if the
 * connection is lost. MySQL hides triggers from a user without the TRIGGER privilege, so the sink *checks* open
 * transactions for such writes. A table is *unsafe* once a check has found one in a transaction that wrote to it.
 *
 * - A lost write to an unsafe table is not retried.
 * - Any other lost write is retried with checks, and the first check that finds such a write fails the task.
 * - Retries that are lost before their last check are limited, unless the tables are known to have no triggers.
 */
import type { SinkRecord } from '@samsa/connect/api'
import type { Session, TableName } from '../database/session.ts'
import { listOffsets, type PendingWrite } from './lost-writes.ts'
import type { Row } from './row-mapper.ts'

const UNCHECKED_LOSSES_MAX = 5
const TRIGGER_ROWS = 'rows in tables without transactions, such as MyISAM or Aria tables'
const ADVICE =
  'Remove the rows that triggers wrote there for these records, convert those tables with ALTER TABLE … ENGINE=InnoDB, and restart the task.'

/** A write lost its connection, and writing its records again could repeat the rows of a trigger. */
export class LostTriggerWriteError extends Error {}

export interface TargetTable {
  readonly name: TableName
  /** False if a rollback may undo nothing, as in a MyISAM table or a view. */
  readonly isTransactional: boolean
}

export class TriggerGuard {
  readonly #targets: ReadonlyMap<string, TargetTable>
  readonly #warn: (message: string) => void
  readonly #unsafeTables = new Set<string>()
  /** How often each record was in a transaction that was lost before it passed a check. */
  readonly #lossCounts = new WeakMap<SinkRecord, number>()
  #isSupported = true

  constructor(targets: ReadonlyMap<string, TargetTable>, warn: (message: string) => void) {
    this.#targets = targets
    this.#warn = warn
  }

  /** Turns checks off for a new session whose server or proxy rejects them. */
  async detectSupport(session: Session): Promise<void> {
    this.#isSupported = (await session.canCheckWrites?.()) ?? true
  }

  isRetry(rows: readonly Row[]): boolean {
    return rows.some(({ record }) => this.#lossCounts.has(record))
  }

  /** Records a transaction that lost its connection. Returns an error if it must not be retried. */
  recordLoss({ rows, isReversible }: PendingWrite, cause: Error): Error | undefined {
    if (!isReversible && rows.some(({ statement }) => this.#unsafeTables.has(statement.table)))
      return new LostTriggerWriteError(
        `${describeLoss(rows)} ${ADVICE} The failure: ${cause.message}`,
        { cause },
      )
    for (const { record } of rows)
      if (isReversible) this.#lossCounts.delete(record)
      else this.#lossCounts.set(record, (this.#lossCounts.get(record) ?? 0) + 1)
    return undefined
  }

  /** Throws if the batch has rows of a lost transaction that must not be written again. */
  async validateRetry(session: Session, batch: readonly Row[]): Promise<void> {
    const rows = batch.filter(({ record }) => this.#lossCounts.has(record))
    const count = rows.reduce((max, { record }) => Math.max(max, this.#lossCounts.get(record)!), 0)
    for (const table of listTables(rows)) {
      const { name, isTransactional } = this.#targets.get(table)!
      const triggers = await session.findTriggers?.(name)
      if (triggers === 'none') continue
      const canCheck = isTransactional || triggers === 'view'
      if (!canCheck && triggers === 'some')
        throw new LostTriggerWriteError(`${describeLoss(rows)} ${ADVICE}`)
      const message = `The connection was lost while writing ${listOffsets(rows)}, and the sink could not check whether triggers on ${table} left ${TRIGGER_ROWS}. Each retry would repeat such rows.`
      if (count >= UNCHECKED_LOSSES_MAX)
        throw new LostTriggerWriteError(
          `${message} This happened ${count} times. Check that the rows fit in the max_allowed_packet of any proxy. ${ADVICE} If there are no such triggers, only restart it.${triggers === 'hidden' ? ' With the TRIGGER privilege, the sink retries a table without triggers indefinitely.' : ''}`,
        )
      // The first retry needs no warning if its check will show whether rows were repeated.
      if (count > 1 || !canCheck || !this.#isSupported) this.#warn(message)
    }
  }

  /** Checks the open transaction of `rows`. Returns true if it is known to have written only to transactional tables. */
  async check(session: Session, rows: readonly Row[]): Promise<boolean> {
    if (session.dialect !== 'mysql' || !this.#isSupported) return false
    const tables = listTables(rows)
    const isRetry = this.isRetry(rows)
    if (!isRetry && tables.every((table) => this.#unsafeTables.has(table))) return false
    if (!(await session.hasIrreversibleWrites?.())) return true
    for (const table of tables) {
      const { name, isTransactional } = this.#targets.get(table)!
      // In a MyISAM table the check finds the sink's own write, which is no evidence of a trigger.
      if (!isTransactional && (await session.findTriggers?.(name)) !== 'view') return false
      this.#unsafeTables.add(table)
    }
    if (!isRetry) return false
    throw new LostTriggerWriteError(
      `${describeLoss(rows)} The retry that found this may have repeated some of them. ${ADVICE}`,
    )
  }
}

function listTables(rows: readonly Row[]): string[] {
  return [...new Set(rows.map(({ statement }) => statement.table))]
}

function describeLoss(rows: readonly Row[]): string {
  return `The connection was lost while writing ${listOffsets(rows)}, and triggers on ${listTables(rows).join(', ')} may have left ${TRIGGER_ROWS}.`
}
