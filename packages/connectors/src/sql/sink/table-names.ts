// Different names can lead to one table: dots in a topic become underscores, case may be folded, and PostgreSQL
// truncates. Their rows would overwrite each other, so a table belongs to the first name that is used for it. That name
// is kept in the table's comment, where other tasks, other connectors and restarted tasks find it.
import { RetriableError, type Value } from '@samsa/connect/api'
import type { Session, TableName } from '../database/session.ts'
import type { SinkSettings } from './settings.ts'

/** PostgreSQL silently truncates table and column names to this many bytes. */
export const POSTGRES_NAME_BYTES_MAX = 63
const TABLE_COUNT_MAX = 10_000
const COMMENT_START = 'Samsa Connect writes to this table as '
const COMMENT_LINE = new RegExp(`^${COMMENT_START}(\\S+)$`, 'gm')
const ADVICE = 'Give each its own table, for example with the RegexRouter transform.'

/**
 * Thrown if a table of the JDBC sink was dropped, or if another topic already writes to it. The task must not restart
 * automatically, because it could then recreate the table empty or mix two topics in it.
 */
export class TableConflictError extends Error {}

export interface ChosenTable {
  readonly requested: TableName
  /** The table's actual name in the database, after any case folding and truncation. */
  readonly stored: TableName
}

function truncateName(name: string): string {
  return name.slice(
    0,
    new TextEncoder().encodeInto(name, new Uint8Array(POSTGRES_NAME_BYTES_MAX)).read,
  )
}

/** Compares two table names, ignoring the schema if only one of them has it. */
function isSameName(a: TableName, b: TableName): boolean {
  return a.toReversed().every((part, index) => part === (b.at(-1 - index) ?? part))
}

/**
 * Fails the JDBC sink's task because two topics map to one table. The error is not a `DataError`, because with
 * `errors.tolerance=all` every record of the second topic would then be skipped.
 */
function failCollision(
  session: Session,
  table: ChosenTable,
  other: TableName,
  advice: string,
): never {
  throw new TableConflictError(
    `${other.join('.')} and ${table.requested.join('.')} would share the table ${session.quote(...table.stored)}. ${advice}`,
  )
}

export class TableNames {
  readonly #settings: SinkSettings
  /** The tables that this sink task has used, by the JSON of their name in the database. */
  readonly #chosen = new Map<string, ChosenTable>()
  readonly #claimed = new WeakSet<ChosenTable>()

  constructor(settings: SinkSettings) {
    this.#settings = settings
  }

  /**
   * Returns the table that a record is written to. Throws if two different names, such as those of the topics `a.b` and
   * `a_b`, have resolved to the same table in this sink task.
   */
  choose(session: Session, topic: string, source: Value | undefined): ChosenTable {
    const stored = this.#settings
      .tableOf(topic, source)
      .map((part) => this.#toStored(session, part))
    const table = { stored, requested: this.#settings.requestedNameOf(topic, source) }
    const known = this.#chosen.get(JSON.stringify(stored)) ?? table
    if (!isSameName(known.requested, table.requested))
      failCollision(session, table, known.requested, ADVICE)
    if (this.#chosen.size >= TABLE_COUNT_MAX) this.#chosen.clear()
    this.#chosen.set(JSON.stringify(stored), known)
    return known
  }

  /**
   * Reserves a table against topics with similar names, such as `a.b` and `a_b`, by storing the unmodified name in the
   * table's SQL comment. That is done only if the sink may create tables, or if the name was truncated or lower-cased.
   * Throws if the comment already reserves the table for another name.
   */
  async claim(session: Session, table: ChosenTable): Promise<void> {
    if (this.#claimed.has(table)) return
    const { requested, stored } = table
    const isTruncated = requested.some((part, index) => part.length > stored[index]!.length)
    if (this.#settings.hasFixedTable && !isTruncated) return
    const isFolded = requested.some(
      (part, index) => /\p{Lu}/u.test(part) && !/\p{Lu}/u.test(stored[index]!),
    )
    let owner = this.#findOwner(session, table, await session.readComment(stored))
    if (owner === undefined && (isTruncated || isFolded || this.#settings.createsTables)) {
      const line =
        COMMENT_START + requested.map((part) => encodeURIComponent(part.toWellFormed())).join('/')
      const addLine = (comment: string) => {
        owner = this.#findOwner(session, table, comment)
        return owner === undefined ? [comment, line].filter(Boolean).join('\n') : comment
      }
      await session.updateComment(stored, addLine).catch((error: Error) => {
        if (error instanceof RetriableError) throw error
        // The database user may lack the right to write the SQL comment that reserves a table for one topic. That is
        // tolerated unless PostgreSQL truncated the table's name, which other long topic names could then share.
        if (isTruncated)
          throw new Error(
            `PostgreSQL truncates ${requested.join('.')} to ${session.quote(...stored)}, which other topics could share. Have the table's owner add the line '${line}' to its comment. ${error.message}`,
            { cause: error },
          )
      })
    }
    if (owner !== undefined && !isSameName(owner, requested))
      failCollision(
        session,
        table,
        owner,
        `${ADVICE} If the second replaces the first, remove Samsa's line from the table's comment.`,
      )
    this.#claimed.add(table)
  }

  #toStored({ dialect, mySql }: Session, part: string): string {
    const folded = (mySql?.foldsTableNames ?? this.#settings.foldsCase) ? part.toLowerCase() : part
    return dialect === 'postgres' ? truncateName(folded) : folded
  }

  /**
   * Returns the name, usually a topic's, for which a JDBC sink has reserved the table in its SQL comment. A name that
   * does not resolve to this table is ignored, because the comment survives when a table is renamed or copied.
   */
  #findOwner(session: Session, { stored }: ChosenTable, comment: string): TableName | undefined {
    const simplify = (name: TableName) =>
      name.map((part) => this.#toStored(session, part.toLowerCase().replaceAll('.', '_')))
    return [...comment.matchAll(COMMENT_LINE)]
      .map(([, name]) => name!.split('/').map(decodeNamePart))
      .find((name) => isSameName(simplify(name), simplify(stored)))
  }
}

/** A table's comment can be edited by hand, so a part with an invalid escape is taken literally. */
function decodeNamePart(part: string): string {
  try {
    return decodeURIComponent(part)
  } catch {
    return part
  }
}
