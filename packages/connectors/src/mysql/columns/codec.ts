import type { Schema, Value } from '@samsa/connect/api'
import type { Cursor } from '../binlog/cursor.ts'
import type { StoredColumn } from '../binlog/events.ts'

export type CellReader = (cursor: Cursor) => Value

/** A callback that throws the error for a MySQL value that the column's Connect schema cannot represent. */
export type Fail = (problem: string) => never

/** Converts one MySQL column's values to Connect values, both from query results and from the binlog. */
export interface Codec {
  /** The Connect schema of the column's type, before the column's nullability and default are added. */
  readonly schema: Schema
  /** Converts the column's value in a query result, in which MySQL sends text as UTF-8. */
  readonly fromResult: (bytes: Buffer, start: number, end: number) => Value
  /** Returns a reader of the column's binlog values, or undefined if the binlog's type contradicts its definition. */
  readonly createReader: (stored: StoredColumn) => CellReader | undefined
}
