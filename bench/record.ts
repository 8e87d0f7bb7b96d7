import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { describeSetup } from './compare/markdown.ts'
import { runTool } from './compare/run-tool.ts'
import { progress } from './progress.ts'

const RESULTS = new URL('results.json', import.meta.url)

/** The help text of `--record`. */
export const RECORD_HELP =
  'write the results to bench/results.json, and generate docs/performance.md from it'

/** Returns the runs in bench/results.json by their benchmark's name. */
function readRuns(): Record<string, Record<string, unknown>> {
  return JSON.parse(readFileSync(RESULTS, 'utf8')) as Record<string, Record<string, unknown>>
}

/** Replaces one benchmark's run in bench/results.json, and generates the pages that show it. */
export async function recordRun(name: string, run: object): Promise<void> {
  writeFileSync(RESULTS, `${JSON.stringify({ ...readRuns(), [name]: run }, null, 2)}\n`)
  const pathOf = (file: string): string => fileURLToPath(new URL(file, RESULTS))
  await runTool(pathOf('../node_modules/.bin/oxfmt'), [fileURLToPath(RESULTS)])
  await runTool(process.execPath, [pathOf('../scripts/generate-docs.ts')])
  progress('wrote bench/results.json, docs/performance.md and the figures in README.md')
}

/**
 * Records the first four columns of a table: the measurement, Samsa's figure, the other product's and their ratio.
 * A fifth column has Samsa's targets, which the manual does not show.
 */
export async function recordTable(
  name: string,
  rows: readonly (readonly string[])[],
): Promise<void> {
  const table = rows.map((row) => row.slice(0, 4))
  await recordRun(name, { command: describeCommand(), setup: await describeSetup(), table })
}

/** Returns the command line of this benchmark, without the options for files, whose paths are specific to one machine. */
function describeCommand(): string {
  return `pnpm bench ${process.argv.slice(2).join(' ')}`.replaceAll(
    / --(out|markdown|tarball|commit|before)[ =]\S+/g,
    '',
  )
}
