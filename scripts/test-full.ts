/**
 * `pnpm test:full [--list] [NAME…]`: runs the long suites that this machine can run, and prints one table. The last
 * line is `N passed, N failed, N skipped`, counting suites. Exits with 1 if a suite failed, or if none could run.
 */
import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { longSuites } from './test/long-suites.ts'
import { formatSummary } from './test/outcome.ts'
import { formatTable, isSelectedBy, reasonToSkip, runLongSuites } from './test/run-long-suites.ts'

function print(line: string): void {
  process.stdout.write(`${line}\n`)
}

const args = process.argv.slice(2).filter((arg) => arg !== '--')
const names = args.filter((arg) => arg !== '--list')
const unknown = names.find((name) => !longSuites.some((suite) => isSelectedBy(name, suite)))
if (unknown !== undefined) {
  process.stderr.write(
    `There is no suite named ${unknown}. Usage: pnpm test:full [--list] [NAME…]\n`,
  )
  process.exit(2)
}
const suites = longSuites.filter(
  (suite) => names.length === 0 || names.some((name) => isSelectedBy(name, suite)),
)

if (args.includes('--list')) {
  for (const suite of suites) {
    const reason = reasonToSkip(suite)
    const note = reason === undefined ? '' : ` (would be skipped: ${reason})`
    const variables = Object.entries(suite.environment ?? {}).map((entry) => entry.join('='))
    print(`${suite.name.padEnd(21)} ${[...variables, 'pnpm', ...suite.script].join(' ')}${note}`)
  }
} else {
  const results = await runLongSuites(suites, {
    root: fileURLToPath(new URL('..', import.meta.url)),
    logDirectory: mkdtempSync(join(tmpdir(), 'samsa-test-full-')),
    report: print,
  })
  const { passed = [], failed = [], skipped = [] } = Object.groupBy(results, ({ status }) => status)
  const counts = { passed: passed.length, failed: failed.length, skipped: skipped.length }
  print(`\n${formatTable(results)}`)
  process.stdout.write(formatSummary({ ...counts, skips: [], fileTimes: [] }))
  process.exitCode = failed.length > 0 || passed.length === 0 ? 1 : 0
}
