import type { ComponentChildren } from 'preact'
import { access } from '../frame/api.ts'
import type { Column } from './table.tsx'

/** Adds a last column with the buttons that change a row, unless the console is read-only. */
export function withActions<Row, Sort extends string>(
  columns: readonly Column<Row, Sort>[],
  buttons: (row: Row) => ComponentChildren,
): readonly Column<Row, Sort>[] {
  if (access.value.isReadOnly) return columns
  return [...columns, { label: 'Actions', isNumeric: true, cell: buttons }]
}
