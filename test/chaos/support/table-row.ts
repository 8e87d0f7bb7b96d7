/** Name and width of each column. A width of 0 leaves the last column unpadded. */
export type Columns = readonly (readonly [name: string, width: number])[]

export function tableRow(columns: Columns, cells: readonly (string | number)[]): string {
  return cells
    .map((cell, at) => String(cell).padStart(columns[at]?.[1] ?? 0))
    .join('  ')
    .trimEnd()
}

export const tableHead = (columns: Columns): string =>
  tableRow(
    columns,
    columns.map(([name]) => name),
  )
