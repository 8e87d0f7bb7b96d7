import { anomalies } from './findings.ts'
import type { HistoryReport } from './history-checker.ts'
import { lineOf, type Operation } from './operation.ts'

/** Returns the indexes of the client operations that prove the consistency violations in a report. */
export function anomalyIndexes({ anomalies: reported }: HistoryReport): ReadonlySet<number> {
  return new Set(reported.flatMap(({ operations }) => operations))
}

/**
 * Formats a consistency report as text: up to `eachMax` anomalies of each kind, with the client operations that
 * prove them. Empty if there are no anomalies.
 */
export function describe(
  { anomalies: reported, counts }: HistoryReport,
  operationAt: (index: number) => Operation | undefined,
  eachMax: number = Infinity,
): readonly string[] {
  const lines: string[] = []
  for (const [name, count] of counts) {
    lines.push(`${count} times ${name}: ${anomalies[name]}`)
    const ofKind = reported.filter((anomaly) => anomaly.name === name).slice(0, eachMax)
    for (const { operations, what } of ofKind) {
      lines.push(`  ${what}`)
      for (const index of operations) {
        const operation = operationAt(index)
        lines.push(
          `    ${index + 1}: ${operation === undefined ? '' : lineOf(operation).trimEnd()}`,
        )
      }
    }
  }
  return lines
}
