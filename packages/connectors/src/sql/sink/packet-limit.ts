// Keeps statements within MySQL's max_allowed_packet. A larger one looks like a lost connection, which is retried.
import { DataError } from '@samsa/connect/api'
import { measurePacket } from '../database/mysql-statements.ts'
import type { Session } from '../database/session.ts'
import type { Row } from './row-mapper.ts'

/** Returns the row, or throws `DataError` if it is too large even for a statement of its own. */
export function validateRowSize({ mySql }: Session, row: Row): Row {
  if (mySql === undefined) return row
  const bytes = measurePacket(row.values)
  if (bytes <= mySql.packetBytesMax) return row
  throw new DataError(
    `Cannot write to ${row.statement.table}: the row needs ${bytes} bytes, but max_allowed_packet is ${mySql.packetBytesMax}. Raise it on the database server, and restart the task.`,
  )
}

/** Returns an upper bound of the fraction of max_allowed_packet that a row adds to a statement, or 0 for PostgreSQL. */
export function measurePacketShare({ mySql }: Session, { statement, values }: Row): number {
  if (mySql === undefined) return 0
  // The SQL text of a DELETE can repeat the key's column names for each row.
  const textBytes =
    statement.kind === 'delete' ? Buffer.byteLength(statement.columns.join('=? AND ')) : 0
  return (measurePacket(values) + textBytes) / mySql.packetBytesMax
}
