/**
 * `pnpm suite` and `pnpm test:full` run the tests that are too slow for `pnpm test`, or need more than Node. A run of
 * several suites ends with a table and `N passed, N failed, N skipped`, counting suites. It exits with 1 if a suite
 * failed, or if none could run.
 */
import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { explainChoice, listChangedFiles } from './suites/changes.ts'
import { formatResults, formatSuites } from './suites/format.ts'
import { reasonToSkip, runAlone, runSuites, type Size } from './suites/run-suites.ts'
import { describeSources, loadRun, type SavedRun, saveRun } from './suites/saved-run.ts'
import { type Suite, suites } from './suites/suites.table.ts'
import './test/isolate-from-clouds.ts'
import { formatSummary, zeroCounts } from './test/outcome.ts'

const USAGE = `pnpm suite NAME [--long]          run one suite
pnpm suite NAME ARGUMENT…         run it with its own arguments instead of those of a size
pnpm suite --changed [REVISION]   run the suites that cover the changes since a revision, by default HEAD
pnpm test:full [NAME…]            run all suites, or some; "sim" stands for every sim-*
pnpm test:full --resume DIRECTORY continue an interrupted run

--changed and test:full also take --long, and --list to show the commands without running them.`
const root = fileURLToPath(new URL('..', import.meta.url))

function print(line: string): void {
  process.stdout.write(`${line}\n`)
}

function refuse(message: string): never {
  process.stderr.write(`${message}\n`)
  process.exit(2)
}

function refuseName(name: string): never {
  return refuse(`There is no suite named ${name}. Run pnpm suite for a list.`)
}

function selectByName(names: readonly string[]): readonly Suite[] {
  const selects = (name: string, suite: Suite) => `${suite.name}-`.startsWith(`${name}-`)
  for (const name of names) if (!suites.some((suite) => selects(name, suite))) refuseName(name)
  return suites.filter((suite) => names.length === 0 || names.some((name) => selects(name, suite)))
}

function selectByChanges(revision: string): readonly Suite[] {
  const files = listChangedFiles(root, revision)
  if (files === undefined) refuse(`git cannot compare the working tree with ${revision}.`)
  return suites.filter((suite) => {
    const reason = explainChoice(suite, files)
    if (reason !== undefined) print(`${suite.name}: ${reason}`)
    return reason !== undefined
  })
}

async function finishRun(logDirectory: string, run: SavedRun): Promise<void> {
  saveRun(logDirectory, run)
  print(`Testing ${run.sources}. If interrupted, run pnpm test:full --resume ${logDirectory}`)
  const chosen = suites.filter(({ name }) => run.suites.includes(name))
  const results = await runSuites(chosen, {
    root,
    size: run.size,
    logDirectory,
    report: print,
    finished: run.results,
    save: (finished) => saveRun(logDirectory, { ...run, results: finished }),
  })
  const { passed = [], failed = [], skipped = [] } = Object.groupBy(results, ({ status }) => status)
  const counts = { passed: passed.length, failed: failed.length, skipped: skipped.length }
  print(`\n${formatResults(chosen, results, run.size)}`)
  process.stdout.write(formatSummary({ ...zeroCounts, ...counts }))
  process.exitCode = failed.length > 0 || passed.length === 0 ? 1 : 0
}

function parseOptions(args: string[]) {
  const flag = { type: 'boolean', default: false } as const
  const options = {
    all: flag,
    changed: flag,
    long: flag,
    list: flag,
    resume: { type: 'string' },
  } as const
  try {
    return parseArgs({ args, options, allowPositionals: true })
  } catch {
    return refuse(USAGE)
  }
}

async function runSeveral(args: string[]): Promise<void> {
  const { values, positionals } = parseOptions(args)
  if (values.resume !== undefined) {
    if (positionals.length > 0 || values.long || values.list || values.changed) refuse(USAGE)
    const run = loadRun(values.resume, describeSources(root))
    return typeof run === 'string' ? refuse(run) : finishRun(values.resume, run)
  }
  if (values.changed ? positionals.length > 1 : !values.all) refuse(USAGE)
  const size: Size = values.long ? 'long' : 'short'
  const chosen = values.changed
    ? selectByChanges(positionals[0] ?? 'HEAD')
    : selectByName(positionals)
  if (chosen.length === 0) return print('No suite covers the changes.')
  if (values.list) {
    for (const suite of chosen) {
      const reason = reasonToSkip(suite)
      const note = reason === undefined ? '' : ` (would be skipped: ${reason})`
      print(`${suite.name.padEnd(27)} ${`${suite.command} ${suite[size]}`.trim()}${note}`)
    }
    return
  }
  const names = chosen.map(({ name }) => name)
  const run = { sources: describeSources(root), suites: names, size, results: [] }
  await finishRun(mkdtempSync(join(tmpdir(), 'samsa-suites-')), run)
}

async function runOne(name: string, args: readonly string[]): Promise<void> {
  const suite = suites.find((candidate) => candidate.name === name) ?? refuseName(name)
  const reason = reasonToSkip(suite)
  if (reason !== undefined) refuse(`${name} cannot run: ${reason}.`)
  const own = args.filter((arg) => arg !== '--long')
  const sizeArguments = args.includes('--long') ? suite.long : own.length > 0 ? '' : suite.short
  process.exitCode = await runAlone(`${suite.command} ${sizeArguments}`, own, root)
}

const args = process.argv.slice(2).filter((arg) => arg !== '--')
const [first, ...rest] = args
if (first === undefined || (args.at(-1) === '--help' && first.startsWith('-')))
  print(`${formatSuites(suites)}\n\n${USAGE}`)
else if (first.startsWith('-')) await runSeveral(args)
else await runOne(first, rest)
