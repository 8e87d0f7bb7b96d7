/**
 * SHOW CREATE TABLE and information_schema print `?` for characters that utf8mb3 lacks, such as emoji. The binlog has
 * only the numbers of the members of an ENUM or SET, so their real text must come from a query.
 */
import { type Connection, quoteName, ServerError } from './connection.ts'
import { quote } from './ddl/format-table.ts'
import type { TableName } from './ddl/table-definition.ts'

const COLUMN = /^ {2}((?:`[^`]*`)+) (enum|set)\(((?:x?'[^']*',?)+)\)/gm
const MEMBER = /x?(?:'[^']*')+/g

export interface RestoredTable {
  readonly ddl: string
  /** Why the ENUM or SET members in the table's DDL could not be corrected, and may still be garbled. */
  readonly problem?: string
}

/** Corrects the ENUM and SET members in which SHOW CREATE TABLE has printed `?` for a character such as an emoji. */
export async function restoreMembers(
  connection: Pick<Connection, 'query'>,
  table: TableName,
  shown: string,
): Promise<RestoredTable> {
  let ddl = shown
  for (const [line, column, type, list] of shown.matchAll(COLUMN)) {
    const members = list!.match(MEMBER)!
    const wanted = members.flatMap((member, at) =>
      member.includes('?') ? `SELECT ${at} i, ${type === 'set' ? 1n << BigInt(at) : at + 1} n` : [],
    )
    if (wanted.length === 0) continue
    const name = quoteName(table.database, table.name)
    try {
      // Makes MySQL convert the numbers of ENUM or SET members to their text. A recursive query casts all rows to the
      // types of its first SELECT, so that one selects the ENUM or SET column, and the second one the numbers.
      const rows = await connection.query(`WITH RECURSIVE samsa_members (i, v) AS (
        SELECT -100000, ${name}.${column} FROM (SELECT 1) samsa_row LEFT JOIN ${name} ON FALSE
        UNION ALL SELECT w.i, w.n FROM samsa_members m, (${wanted.join(' UNION ALL ')}) w WHERE m.i < 0
      ) SELECT i, v FROM samsa_members WHERE i >= 0`)
      for (const [at, text] of rows) members[Number(at)] = quote(text!)
    } catch (error) {
      if (!(error instanceof ServerError)) throw error
      const problem = `a question mark in the members of ${column} may stand for an emoji, and reading them failed with error ${error.errno}`
      return { ddl: shown, problem }
    }
    ddl = ddl.replace(line, () => `  ${column} ${type}(${members.join()})`)
  }
  return { ddl }
}
