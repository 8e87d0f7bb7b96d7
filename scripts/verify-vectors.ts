/**
 * `pnpm verify:vectors DIR`: decodes and encodes every golden vector in DIR and prints the first failures in
 * detail. The last line is `N passed, N failed, N not built`. Exits with 0 only if no vector failed and at least
 * one passed.
 */
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join, sep } from 'node:path'
import { newOutcome, verifyFile } from '@samsa/protocol/vectors'

const FAILURES_SHOWN = 20
const WHY_LENGTH_MAX = 1_500

const [directory] = process.argv.slice(2).filter((word) => word !== '--')
if (directory === undefined) {
  process.stderr.write('Missing directory. Usage: pnpm verify:vectors DIR\n')
  process.exit(2)
}
if (statSync(directory, { throwIfNoEntry: false })?.isDirectory() !== true) {
  process.stderr.write(`${directory} is not a directory. Usage: pnpm verify:vectors DIR\n`)
  process.exit(2)
}
const files = readdirSync(directory, { recursive: true, withFileTypes: true })
  .filter((entry) => entry.isFile())
  .map((entry) => join(entry.parentPath, entry.name).slice(join(directory, sep).length))
  .toSorted()

const outcome = newOutcome()
for (const file of files) {
  verifyFile(outcome, file.replaceAll(sep, '/'), readFileSync(join(directory, file), 'utf8'))
}
for (const { where, why } of outcome.failures.slice(0, FAILURES_SHOWN)) {
  process.stdout.write(`FAIL ${where}: ${why.slice(0, WHY_LENGTH_MAX)}\n`)
}
const hidden = outcome.failures.length - FAILURES_SHOWN
if (hidden > 0) process.stdout.write(`and ${hidden} more\n`)
process.stdout.write(
  `${outcome.passed} passed, ${outcome.failures.length} failed, ${outcome.notBuilt} not built\n`,
)
process.exitCode = outcome.failures.length > 0 || outcome.passed === 0 ? 1 : 0
