/**
 * `pnpm check:history FILE… [--transactional TOPIC] [--compacted TOPIC]`: checks that the results that clients
 * received are consistent with each other. Each file holds the operations of one process as JSON lines, in the
 * format defined by @samsa/testkit/history.
 *
 * Prints each anomaly with the operations that prove it, then `N operations, N kept records read, N not read, N
 * anomalies`. Exits with 1 if there are anomalies.
 */
import { parseArgs } from 'node:util'
import {
  describe,
  type GapRule,
  HistoryChecker,
  type HistoryReport,
  type Operation,
  anomalyIndexes,
} from '@samsa/testkit/history'
import { BadHistoryError, mergeHistories } from './history-files.ts'

const { positionals: paths, values } = parseArgs({
  args: process.argv.slice(2).filter((word) => word !== '--'),
  allowPositionals: true,
  options: {
    transactional: { type: 'string', multiple: true, default: [] },
    compacted: { type: 'string', multiple: true, default: [] },
  },
})

async function check(): Promise<HistoryReport> {
  const gaps: Record<string, GapRule> = {}
  for (const topic of values.transactional) gaps[topic] = 'control'
  for (const topic of values.compacted) gaps[topic] = 'compaction'
  const checker = new HistoryChecker({ gaps })
  for await (const operation of mergeHistories(paths)) checker.add(operation)
  return checker.finish()
}

/**
 * Rereads the history files to collect the operations that prove the anomalies. The first read does not keep them,
 * because a history may not fit in memory.
 */
async function readEvidence(report: HistoryReport): Promise<ReadonlyMap<number, Operation>> {
  const positions = anomalyIndexes(report)
  const found = new Map<number, Operation>()
  if (positions.size === 0) return found
  let position = 0
  for await (const operation of mergeHistories(paths)) {
    if (positions.has(position)) found.set(position, operation)
    position++
  }
  return found
}

async function main(): Promise<number> {
  if (paths.length === 0) {
    process.stderr.write('Missing history files. Usage: pnpm check:history FILE…\n')
    return 2
  }
  try {
    const report = await check()
    const evidence = await readEvidence(report)
    const lines = describe(report, (position) => evidence.get(position))
    for (const line of lines) process.stdout.write(`${line}\n`)
    const { keptRecords, operations, unreadRecords } = report.figures
    const count = [...report.counts.values()].reduce((sum, each) => sum + each, 0)
    process.stdout.write(
      `${operations} operations, ${keptRecords} kept records read, ${unreadRecords} not read, ` +
        `${count} anomalies\n`,
    )
    return count === 0 ? 0 : 1
  } catch (error) {
    const isFileSystemError = typeof (error as { code?: unknown }).code === 'string'
    if (!isFileSystemError && !(error instanceof BadHistoryError)) throw error
    process.stderr.write(`${(error as Error).message}\n`)
    return 2
  }
}

process.exitCode = await main()
