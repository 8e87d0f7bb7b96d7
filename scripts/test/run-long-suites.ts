import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { LongSuite } from './long-suites.ts'
import { runCommand, TIMED_OUT } from './run-command.ts'

/** A suite that runs longer than this is considered hung and is killed. */
const SUITE_MINUTES_MAX = 120

export interface SuiteResult {
  readonly name: string
  readonly status: 'passed' | 'failed' | 'skipped'
  readonly seconds: number
  /** The suite's own summary line, or the reason why it was skipped. */
  readonly detail: string
}

export interface RunOptions {
  /** The directory of the package.json that has the suites' scripts. */
  readonly root: string
  /** Directory that receives one output file per suite. */
  readonly logDirectory: string
  readonly report: (line: string) => void
  /** The results from before an interruption. Their suites do not run again, even if they failed. */
  readonly finished: readonly SuiteResult[]
  /** Called after each suite, with all results so far. */
  readonly save: (finished: readonly SuiteResult[]) => void
}

/** A name selects the suite of that name, or a family: `sim` selects `sim-raft`, `sim-cluster` and so on. */
export function isSelectedBy(name: string, suite: LongSuite): boolean {
  return suite.name === name || suite.name.startsWith(`${name}-`)
}

export function reasonToSkip({ requires = [] }: LongSuite): string | undefined {
  return requires
    .values()
    .map((requirement) => requirement())
    .find((reason) => reason !== undefined)
}

/**
 * Runs the long test suites, the exclusive ones first. Then those that start real processes run one at a time, while
 * the simulated ones run alongside at low priority. Returns the results in input order.
 */
export async function runLongSuites(
  suites: readonly LongSuite[],
  options: RunOptions,
): Promise<SuiteResult[]> {
  const results = new Map(options.finished.map((result) => [result.name, result]))
  async function runAll(kind: LongSuite['kind']): Promise<void> {
    for (const suite of suites.filter((candidate) => candidate.kind === kind)) {
      if (results.has(suite.name)) continue
      const result = await runSuite(suite, options)
      results.set(suite.name, result)
      options.save([...results.values()])
      options.report(`[${results.size}/${suites.length}] ${suite.name} ${result.status}`)
    }
  }
  await runAll('exclusive')
  await Promise.all([runAll('real'), runAll('simulated')])
  return suites.map(({ name }) => results.get(name)!)
}

async function runSuite(suite: LongSuite, options: RunOptions): Promise<SuiteResult> {
  const { name } = suite
  const reason = reasonToSkip(suite)
  if (reason !== undefined) return { name, status: 'skipped', seconds: 0, detail: reason }

  const logFile = join(options.logDirectory, `${name}.log`)
  options.report(`${name} started, output in ${logFile}`)
  const [script, ...args] = suite.script
  const { exitCode, seconds } = await runCommand(['node', '--run', script, '--', ...args], {
    root: options.root,
    minutesMax: SUITE_MINUTES_MAX,
    output: { file: logFile },
    environment: suite.environment ?? {},
    isLowPriority: suite.kind === 'simulated',
  })
  const detail =
    exitCode === TIMED_OUT
      ? `killed after ${SUITE_MINUTES_MAX} minutes`
      : summaryLine(readFileSync(logFile, 'utf8'))
  return { name, status: exitCode === 0 ? 'passed' : 'failed', seconds, detail }
}

function summaryLine(output: string): string {
  const lines = output.trimEnd().split('\n')
  return (lines.findLast((line) => /^\d+ passed, \d+ failed/.test(line)) ?? lines.at(-1)!).trim()
}

export function formatTable(results: readonly SuiteResult[]): string {
  const width = Math.max('SUITE'.length, ...results.map(({ name }) => name.length))
  const row = (name: string, status: string, time: string, detail: string): string =>
    `${name.padEnd(width)}  ${status.padEnd(7)}  ${time.padStart(6)}  ${detail}`.trimEnd()
  const rows = results.map(({ name, status, seconds, detail }) =>
    row(name, status, status === 'skipped' ? '-' : `${Math.round(seconds)} s`, detail),
  )
  return [row('SUITE', 'RESULT', 'TIME', 'DETAIL'), ...rows].join('\n')
}
