import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { apacheKit } from './apache-kit.ts'
import { describeSetup, writeSection } from './markdown.ts'
import { runTool } from './run-tool.ts'
import { startBrokers } from './compared-brokers.ts'

const USAGE = `usage: pnpm bench compare-tools   (needs SAMSA_PEERS_KIT)
Runs Apache Kafka's Java performance tools against both brokers, using the kit. Takes about 25 minutes.
  --suite quick|full  the kit's benchmark suite (quick)
  --rounds N          number of rounds (3)
  --cells REGEX       run only the suite's cases (cells) whose name matches
  --wait-quiet S      wait up to S seconds for an idle machine before each case (10)
  --markdown FILE     write the table between its markers in FILE, or create FILE
  --out FILE          write all results to FILE as JSON`

/**
 * `pnpm bench compare-tools`: starts Samsa and Apache Kafka and runs the `bench compare` command from
 * SAMSA_PEERS_KIT against them.
 */
export async function compareTools(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      suite: { type: 'string', default: 'quick' },
      rounds: { type: 'string', default: '3' },
      cells: { type: 'string' },
      'wait-quiet': { type: 'string', default: '10' },
      markdown: { type: 'string' },
      out: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const bench = join((await apacheKit()).directory, 'bench')
  const folder = mkdtempSync(join(tmpdir(), 'samsa-tools-'))
  // No stall monitor, because the suite measures idle memory and CPU.
  const sides = await startBrokers(false)
  try {
    const { apache, samsa } = sides
    const table = join(folder, 'table.md')
    await runTool(bench, [
      'compare',
      ...['--a', apache.bootstrap, '--a-pids', String(apache.pid), '--a-name', 'Apache'],
      ...['--b', samsa.bootstrap, '--b-pids', String(samsa.pid), '--b-name', samsa.name],
      ...['--suite', values.suite, '--rounds', values.rounds, '--markdown', table],
      ...['--wait-quiet', values['wait-quiet'], '--out', values.out ?? join(folder, 'raw.json')],
      ...(values.cells === undefined ? [] : ['--cells', values.cells]),
    ])
    await sides.stop()
    const text = `${readFileSync(table, 'utf8').trim()}\n\n${await describeSetup()}.`
    process.stdout.write(`${text}\n`)
    if (values.markdown !== undefined) writeSection(values.markdown, 'tools', text)
  } finally {
    await sides.stop()
    rmSync(folder, { recursive: true, force: true })
  }
}
