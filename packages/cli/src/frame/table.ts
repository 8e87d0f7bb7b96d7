import { escapeUnprintable } from '@samsa/base'

/** A table cell. Text is left-aligned, numbers are right-aligned, and null is printed as `-`. */
export type Cell = string | number | null

/** A column title. A leading `>`, as in `>SIZE`, right-aligns text cells too. */
export type ColumnTitle = string

/** Formats aligned columns, two spaces apart. Control characters in cells are escaped. */
export function table(columns: readonly ColumnTitle[], rows: readonly (readonly Cell[])[]): string {
  const titles = columns.map((title) => title.replace(/^>/, ''))
  const texts = rows.map((row) => row.map(cellText))
  const widths = titles.map((title, column) =>
    Math.max(title.length, ...texts.map((row) => row[column]?.length ?? 0)),
  )
  const isRight = columns.map(
    (title, column) => title.startsWith('>') || rows.some((row) => typeof row[column] === 'number'),
  )
  const line = (cells: readonly string[]): string => {
    const padded = cells.map((cell, column) =>
      isRight[column] === true
        ? cell.padStart(widths[column] ?? 0)
        : cell.padEnd(widths[column] ?? 0),
    )
    return `${padded.join('  ').trimEnd()}\n`
  }
  return [titles, ...texts].map(line).join('')
}

function cellText(cell: Cell): string {
  if (cell === null || cell === '') return '-'
  return typeof cell === 'number' ? String(cell) : escapeUnprintable(cell)
}

/** Formats name-value pairs as aligned lines. */
export function formatPairs(pairs: readonly (readonly [string, string])[]): string {
  const width = Math.max(...pairs.map(([name]) => name.length))
  return pairs.map(([name, fact]) => `${name.padEnd(width)}  ${cellText(fact)}\n`).join('')
}
