import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { cpus, tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { startBrokers } from '../compare/compared-brokers.ts'
import { describeSetup, markdownTable, writeSection } from '../compare/markdown.ts'
import { orderOfRound } from '../loads/rounds.ts'
import { median } from '../median.ts'
import { parseNumberOption } from '../number-option.ts'
import { progress } from '../progress.ts'
import { listCases, type ToolCase, warmUp } from './cases.ts'
import { type Figures, JavaTools } from './java-tools.ts'

const USAGE = `usage: pnpm bench compare-tools
Runs Apache Kafka's Java performance tools against both brokers. Takes about 25 minutes.
  --suite quick|full  about 3 or 10 seconds for each case (quick)
  --rounds N          number of rounds (3)
  --cells REGEX       run only the suite's cases (cells) whose name matches
  --wait-quiet S      wait up to S seconds for an idle machine before each case (10)
  --markdown FILE     write the table between its markers in FILE, or create FILE
  --out FILE          write all results to FILE as JSON`

/** The machine counts as idle if its processes use less than this many cores. */
const IDLE_CORES_MAX = 0.3

/** Each broker's figures in every round of one case. */
interface CaseResult {
  readonly name: string
  readonly apache: Figures[]
  readonly samsa: Figures[]
}

/** `pnpm bench compare-tools` */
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
  const rounds = parseNumberOption('--rounds', values.rounds, 1)
  const quietSeconds = parseNumberOption('--wait-quiet', values['wait-quiet'], 0)
  const cases = listCases(values.suite).filter(({ name }) =>
    new RegExp(values.cells ?? '').test(name),
  )
  if (cases.length === 0) throw new Error(`--cells: no case matches ${values.cells}`)
  // No stall monitor, because the suite measures idle memory and CPU.
  const brokers = await startBrokers(false)
  const folder = mkdtempSync(join(tmpdir(), 'samsa-tools-'))
  const sides = [brokers.apache, brokers.samsa].map((broker) => new JavaTools(broker, folder))
  const results: CaseResult[] = []
  try {
    for (const side of cases.some(({ hasLoad }) => hasLoad) ? sides : []) {
      progress(`${side.broker.name}: warming up`)
      await warmUp(side)
    }
    for (const toolCase of cases) {
      results.push(await measureCase(toolCase, sides, rounds, quietSeconds))
      if (values.out !== undefined) writeFileSync(values.out, JSON.stringify(results, null, 2))
    }
  } finally {
    await brokers.stop()
    rmSync(folder, { recursive: true, force: true })
  }
  const head = ['cell', 'figure', 'Apache', 'Samsa', 'Samsa/Apache', 'better']
  const text = `${markdownTable([head, ...results.flatMap(formatRows)])}\n\n${await describeSetup()}.`
  process.stdout.write(`${text}\n`)
  if (values.markdown !== undefined) writeSection(values.markdown, 'tools', text)
}

/** Alternates between the brokers, of which Apache Kafka is the first in `sides`. */
async function measureCase(
  toolCase: ToolCase,
  sides: readonly JavaTools[],
  rounds: number,
  quietSeconds: number,
): Promise<CaseResult> {
  const result: CaseResult = { name: toolCase.name, apache: [], samsa: [] }
  for (let round = 0; round < rounds; round++) {
    for (const index of orderOfRound(round, sides.length)) {
      const side = sides[index]!
      progress(`${toolCase.name}: ${side.broker.name}, round ${round + 1} of ${rounds}`)
      await waitForIdleMachine(quietSeconds)
      result[index === 0 ? 'apache' : 'samsa'].push(await toolCase.measure(side))
    }
  }
  return result
}

async function waitForIdleMachine(secondsMax: number): Promise<void> {
  const readBusyMs = (): number =>
    cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys, 0)
  for (let second = 0; second < secondsMax; second++) {
    const before = readBusyMs()
    await sleep(1000)
    if ((readBusyMs() - before) / 1000 < IDLE_CORES_MAX) return
  }
}

function formatRows(result: CaseResult): readonly (readonly string[])[] {
  const format = (value: number): string =>
    Number.isFinite(value) ? String(Number(value.toPrecision(4))) : '–'
  return Object.keys(result.apache[0]!).map((figure) => {
    const apache = median(result.apache.map((round) => round[figure]!))
    const samsa = median(result.samsa.map((round) => round[figure]!))
    const isSamsaBetter = figure.endsWith('/s') ? samsa > apache : samsa < apache
    const better = isSamsaBetter ? 'Samsa' : 'Apache'
    return [
      result.name,
      figure,
      ...[apache, samsa, samsa / apache].map(format),
      samsa === apache ? '=' : better,
    ]
  })
}
