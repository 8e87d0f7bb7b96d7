/**
 * `pnpm test:full [--list] [NAME…]`: runs the long suites that this machine can run, and prints one table. The last
 * line is `N passed, N failed, N skipped`, counting suites. Exits with 1 if a suite failed, or if none could run.
 * `pnpm test:full --resume DIRECTORY` continues an interrupted run with the suites that have no result yet.
 */
import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type LongSuite, longSuites } from './test/long-suites.ts'
import { formatSummary } from './test/outcome.ts'
import { formatTable, isSelectedBy, reasonToSkip, runLongSuites } from './test/run-long-suites.ts'
import { describeSources, loadRun, type SavedRun, saveRun } from './test/saved-run.ts'

const USAGE = 'Usage: pnpm test:full [--list] [NAME…], or pnpm test:full --resume DIRECTORY'
const root = fileURLToPath(new URL('..', import.meta.url))

function print(line: string): void {
  process.stdout.write(`${line}\n`)
}

function refuse(message: string): never {
  process.stderr.write(`${message}\n`)
  process.exit(2)
}

function selectSuites(names: readonly string[]): LongSuite[] {
  const unknown = names.find((name) => !longSuites.some((suite) => isSelectedBy(name, suite)))
  if (unknown !== undefined) refuse(`There is no suite named ${unknown}. ${USAGE}`)
  return longSuites.filter(
    (suite) => names.length === 0 || names.some((name) => isSelectedBy(name, suite)),
  )
}

function listSuites(suites: readonly LongSuite[]): void {
  for (const suite of suites) {
    const reason = reasonToSkip(suite)
    const note = reason === undefined ? '' : ` (would be skipped: ${reason})`
    const variables = Object.entries(suite.environment ?? {}).map((entry) => entry.join('='))
    print(`${suite.name.padEnd(21)} ${[...variables, 'pnpm', ...suite.script].join(' ')}${note}`)
  }
}

async function finishRun(logDirectory: string, run: SavedRun): Promise<void> {
  saveRun(logDirectory, run)
  print(`Testing ${run.sources}. If interrupted, run pnpm test:full --resume ${logDirectory}`)
  const suites = longSuites.filter(({ name }) => run.suites.includes(name))
  const results = await runLongSuites(suites, {
    root,
    logDirectory,
    report: print,
    finished: run.results,
    save: (finished) => saveRun(logDirectory, { ...run, results: finished }),
  })
  const { passed = [], failed = [], skipped = [] } = Object.groupBy(results, ({ status }) => status)
  const counts = { passed: passed.length, failed: failed.length, skipped: skipped.length }
  print(`\n${formatTable(results)}`)
  process.stdout.write(formatSummary({ ...counts, skips: [], fileTimes: [] }))
  process.exitCode = failed.length > 0 || passed.length === 0 ? 1 : 0
}

const args = process.argv.slice(2).filter((arg) => arg !== '--')
if (args.includes('--resume')) {
  const [option, directory] = args
  if (option !== '--resume' || directory === undefined || args.length > 2) refuse(USAGE)
  const run = loadRun(directory, describeSources(root))
  if (typeof run === 'string') refuse(run)
  await finishRun(directory, run)
} else if (args.includes('--list')) {
  listSuites(selectSuites(args.filter((arg) => arg !== '--list')))
} else {
  const suites = selectSuites(args).map(({ name }) => name)
  const run = { sources: describeSources(root), suites, results: [] }
  await finishRun(mkdtempSync(join(tmpdir(), 'samsa-test-full-')), run)
}
