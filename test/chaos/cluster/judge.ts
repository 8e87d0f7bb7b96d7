import { describe, HistoryChecker, type HistoryReport } from '@samsa/testkit/history'
import { mergedHistory } from '../../history/history-files.ts'

/** Checks the history files together, as `pnpm check:history` does, and prints the findings. */
export async function judge(
  histories: readonly string[],
  say: (line: string) => void,
): Promise<HistoryReport> {
  const checker = new HistoryChecker({ gaps: {} })
  for await (const operation of mergedHistory(histories)) checker.add(operation)
  const report = checker.finish()
  for (const line of describe(report, () => undefined)) say(line)
  const { keptRecords, operations } = report.figures
  const anomalies = [...report.counts.values()].reduce((sum, each) => sum + each, 0)
  say(`\n${operations} operations, ${keptRecords} kept records read, ${anomalies} anomalies`)
  return report
}
