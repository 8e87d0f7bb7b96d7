/** Formats rows as a plain-text table. The first `leftColumns` columns are left-aligned, and the rest right-aligned. */
export function tableText(
  rows: readonly (readonly (string | number)[])[],
  leftColumns = 1,
): string {
  const cells = rows.map((row) =>
    row.map((cell) =>
      typeof cell === 'number' && !Number.isInteger(cell) ? cell.toFixed(2) : String(cell),
    ),
  )
  const widths: number[] = []
  for (const row of cells)
    row.forEach((cell, at) => (widths[at] = Math.max(widths[at] ?? 0, cell.length)))
  const pad = (cell: string, at: number): string =>
    at < leftColumns ? cell.padEnd(widths[at]!) : cell.padStart(widths[at]!)
  return cells.map((row) => `${row.map(pad).join('  ').trimEnd()}\n`).join('')
}

/** Writes JSON data as indented `name: value` lines. */
export function outlineText(data: object, indent = ''): string {
  const isNested = (value: unknown): value is object => typeof value === 'object' && value !== null
  return Object.entries(data)
    .map(([name, value]: [string, unknown]) => {
      if (value === undefined) return ''
      if (Array.isArray(value) && !value.some(isNested))
        return `${indent}${name}: [${value.join(', ')}]\n`
      if (isNested(value)) return `${indent}${name}:\n${outlineText(value, `${indent}  `)}`
      return `${indent}${name}: ${typeof value === 'string' ? value : JSON.stringify(value)}\n`
    })
    .join('')
}

/** An endpoint's result, which can be rendered as JSON or as plain text. */
export interface View {
  json(): object
  text(): string
}

export function outlineView(data: object): View {
  return { json: () => ({ ...data, version: 1 }), text: () => outlineText(data) }
}

export function messageView(message: string): View {
  return { json: () => ({ version: 1, message }), text: () => `${message}\n` }
}
