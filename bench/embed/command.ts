import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { parseArgs } from 'node:util'
import { describeMachine, markdownTable, writeSection } from '../compare/markdown.ts'

const USAGE = `usage: pnpm bench embed
Measures the time from calling startKafka of the published package until the first record is acknowledged,
both in a new process and for later starts in the same process.
  --starts N          number of processes (50)
  --markdown FILE     write the table between its markers in FILE, or create FILE`

const root = fileURLToPath(new URL('../../', import.meta.url))

/** Times measured by one process, in ms: importing the package, then starting three nodes one after another. */
interface Measured {
  readonly import: number
  readonly nodes: readonly [first: number, second: number, third: number]
}

/** `pnpm bench embed`: measures the startup time of `startKafka`. */
export function embed(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      starts: { type: 'string', default: '50' },
      markdown: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) process.stdout.write(`${USAGE}\n`)
  else measure(Number(values.starts), values.markdown)
  return Promise.resolve()
}

function measure(starts: number, markdown: string | undefined): void {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-embed-'))
  try {
    const pack = [join(root, 'scripts/pack-samsa.ts'), folder]
    const tarball = execFileSync(process.execPath, pack, { stdio: ['ignore', 'pipe', 'ignore'] })
    execFileSync('tar', ['-xzf', tarball.toString().trim(), '-C', folder])
    const text = measureAll(starts, pathToFileURL(join(folder, 'package/testing.js')).href)
    process.stdout.write(text)
    if (markdown !== undefined) writeSection(markdown, 'embed', text)
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/** Runs all measurements and returns the report. `entry` is the URL of `samsa/testing`. */
function measureAll(starts: number, entry: string): string {
  const rows = [['files', 'ms until', 'lowest', 'median', '90 %']]
  for (const storage of ['disk', 'memory']) {
    // An unmeasured first process fills the code cache, as the first test file of a project would.
    measureOnce(entry, storage)
    const measured = Array.from({ length: starts }, () => measureOnce(entry, storage))
    rows.push(
      row(
        storage,
        'imported',
        measured.map((it) => it.import),
      ),
      row(
        storage,
        'first record of the first node',
        measured.map((it) => it.nodes[0]),
      ),
      row(
        storage,
        'first record of the third node',
        measured.map((it) => it.nodes[2]),
      ),
    )
  }
  return `${markdownTable(rows)}\n\n${starts} processes each. ${describeMachine()}\n`
}

function row(storage: string, what: string, figures: readonly number[]): string[] {
  const sorted = figures.toSorted((one, other) => one - other)
  const at = (share: number): string => (sorted[Math.floor(sorted.length * share)] ?? 0).toFixed(0)
  return [storage, what, at(0), at(0.5), at(0.9)]
}

function measureOnce(entry: string, storage: string): Measured {
  const program = `
    const begun = performance.now()
    const { startKafka } = await import(${JSON.stringify(entry)})
    const nodes = []
    const measured = { import: performance.now() - begun, nodes }
    for (let node = 0; node < 3; node++) {
      const started = performance.now()
      const kafka = await startKafka({ topics: { orders: 3 }, storage: ${JSON.stringify(storage)} })
      await kafka.produce('orders', 'one')
      nodes.push(performance.now() - started)
      await kafka.stop()
    }
    console.log(JSON.stringify(measured))`
  const run = execFileSync(process.execPath, ['--input-type=module', '--eval', program])
  return JSON.parse(run.toString()) as Measured
}
