import { anomalies } from './findings.ts'
import type { HistoryReport } from './history-checker.ts'
import { lineOf, type Operation } from './operation.ts'

/** Returns the history indexes of the operations that `describe` prints. */
export function placesIn({ anomalies: told }: HistoryReport): ReadonlySet<number> {
  return new Set(told.flatMap(({ operations }) => operations))
}

/**
 * Formats a report as text: up to `eachMax` anomalies of each kind, with the operations that prove them. Empty if
 * there are no anomalies.
 */
export function describe(
  { anomalies: told, counts }: HistoryReport,
  operationAt: (place: number) => Operation | undefined,
  eachMax: number = Infinity,
): readonly string[] {
  const lines: string[] = []
  for (const [name, count] of counts) {
    lines.push(`${count} times ${name}: ${anomalies[name]}`)
    const ofKind = told.filter((anomaly) => anomaly.name === name).slice(0, eachMax)
    for (const { operations, what } of ofKind) {
      lines.push(`  ${what}`)
      for (const place of operations) {
        const operation = operationAt(place)
        lines.push(
          `    ${place + 1}: ${operation === undefined ? '' : lineOf(operation).trimEnd()}`,
        )
      }
    }
  }
  return lines
}
