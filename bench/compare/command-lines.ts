import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { median } from '../median.ts'
import { parseNumberOption } from '../number-option.ts'
import { progress } from '../progress.ts'
import { apacheRelease } from './apache-release.ts'
import { RECORD_HELP, recordTable } from '../record.ts'
import { DELETE_SOON, startSamsa } from './compared-brokers.ts'
import { describeSetup, markdownTable, writeSection } from './markdown.ts'
import { runTool } from './run-tool.ts'
import { samsaProgram } from './samsa-program.ts'

const USAGE = `usage: pnpm bench compare-cli
Runs Samsa's and Apache Kafka's kafka-topics --list and kafka-producer-perf-test in turns against one Samsa node,
and reports medians. Takes about 90 seconds, and needs 2 GB of disk space.
  --list-runs N     runs of each kafka-topics (9)
  --rounds N        runs of each kafka-producer-perf-test for each record size (1)
  --scale X         multiplies the number of records, of which the first half is a warm-up (1)
  --record          ${RECORD_HELP}
  --markdown FILE   write the table between its markers in FILE, or create FILE`

/** The JVM options that Apache Kafka's `kafka-run-class.sh` uses by default. */
const JVM_OPTIONS = [
  '-server',
  '-XX:+UseG1GC',
  '-XX:MaxGCPauseMillis=20',
  '-XX:InitiatingHeapOccupancyPercent=35',
  '-XX:+ExplicitGCInvokesConcurrent',
  '-XX:MaxInlineLevel=15',
  '-Djava.awt.headless=true',
]

/** The heap size and main class in each tool's script in Apache Kafka. */
const JAVA_TOOLS = {
  'kafka-topics': ['-Xmx256M', 'org.apache.kafka.tools.TopicCommand'],
  'kafka-producer-perf-test': ['-Xmx512M', 'org.apache.kafka.tools.ProducerPerformance'],
} as const

const LOADS = [
  { name: '100 B', sizeBytes: 100, count: 8_000_000 },
  { name: '1 KiB', sizeBytes: 1024, count: 1_200_000 },
] as const

const TOPIC = 'bench'

/** Runs Samsa's or Apache Kafka's version of a tool against the node, and returns its stdout. */
type RunTool = (name: keyof typeof JAVA_TOOLS, args: readonly string[]) => Promise<string>
type Side = 'samsa' | 'apache'
type Tools = Readonly<Record<Side, RunTool>>
type Samples = Readonly<Record<Side, number[]>>
type Row = readonly string[]

/** `pnpm bench compare-cli`: compares Samsa's versions of two of Kafka's tools with the Java originals. */
export async function compareCommandLines(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      'list-runs': { type: 'string', default: '9' },
      rounds: { type: 'string', default: '1' },
      scale: { type: 'string', default: '1' },
      markdown: { type: 'string' },
      record: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const listRuns = parseNumberOption('--list-runs', values['list-runs'], 1)
  const rounds = parseNumberOption('--rounds', values.rounds, 1)
  const scale = parseNumberOption('--scale', values.scale, 0.001)
  const kafka = await apacheRelease()
  const program = await samsaProgram()
  const folder = mkdtempSync(join(tmpdir(), 'samsa-compare-cli-'))
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
  const data = join(folder, 'samsa')
  const overrides = DELETE_SOON.flatMap((one) => ['-o', one])
  const node = await startSamsa(['dev', '--port', '0', '--data', data, ...overrides], data, {
    program,
  })
  const server = ['--bootstrap-server', node.bootstrap]
  const tools: Tools = {
    samsa: (name, rest) => runTool(process.execPath, [program.entry, name, ...server, ...rest]),
    apache: (name, rest) =>
      runTool(...kafka.java([...JVM_OPTIONS, ...JAVA_TOOLS[name], ...server, ...rest])),
  }
  const rows: Row[] = [['Measurement', "Samsa's tool", "Apache Kafka's tool", 'Ratio', 'Target']]
  try {
    rows.push(await measureList(tools, listRuns))
    for (const load of LOADS) {
      const count = Math.round(load.count * scale)
      rows.push(...(await measureProducer(tools, { ...load, count }, rounds)))
    }
  } finally {
    await node.stop()
  }
  const text = `${markdownTable(rows)}\n\n${await describeSetup()}.`
  process.stdout.write(`${text}\n`)
  if (values.markdown !== undefined) writeSection(values.markdown, 'compare-cli', text)
  if (values.record) await recordTable('tools', rows)
}

/** Times the whole process. The first run of each tool fills its caches and is not counted. */
async function measureList(tools: Tools, runs: number): Promise<Row> {
  progress('kafka-topics --list')
  await tools.samsa('kafka-topics', ['--create', '--topic', 'listed'])
  const timesMs: Samples = { samsa: [], apache: [] }
  for (let run = 0; run <= runs; run++) {
    for (const side of orderSides(run)) {
      const startMs = performance.now()
      const output = await tools[side]('kafka-topics', ['--list'])
      if (run > 0) timesMs[side].push(performance.now() - startMs)
      if (output !== 'listed\n') throw new Error(`kafka-topics --list (${side}) printed: ${output}`)
    }
  }
  return formatRow('`kafka-topics --list`, ms', timesMs, '≤ 0.15')
}

async function measureProducer(
  tools: Tools,
  { count, name, sizeBytes }: { count: number; name: string; sizeBytes: number },
  rounds: number,
): Promise<readonly Row[]> {
  const rates: Samples = { samsa: [], apache: [] }
  const cpuMs: Samples = { samsa: [], apache: [] }
  for (let round = 0; round < rounds; round++) {
    for (const side of orderSides(round)) {
      progress(`kafka-producer-perf-test (${side}), ${name}`)
      await tools.samsa('kafka-topics', ['--create', '--topic', TOPIC, '--partitions', '1'])
      const cpuMsBefore = readChildrenCpuMs()
      const output = await tools[side]('kafka-producer-perf-test', [
        ...['--topic', TOPIC, '--throughput', '-1', '--record-size', String(sizeBytes)],
        ...['--num-records', String(count), '--warmup-records', String(Math.floor(count / 2))],
      ])
      cpuMs[side].push(readChildrenCpuMs() - cpuMsBefore)
      const rate = /steady state records sent, ([\d.]+) records\/sec/.exec(output)?.[1]
      if (
        rate === undefined ||
        !output.split('\n').some((line) => line.startsWith(`${count} records sent`))
      ) {
        throw new Error(
          `kafka-producer-perf-test (${side}) did not send ${count} records: ${output}`,
        )
      }
      rates[side].push(Number(rate))
      await tools.samsa('kafka-topics', ['--delete', '--topic', TOPIC])
    }
  }
  return [
    formatRow(`\`kafka-producer-perf-test\`, ${name}, records/s`, rates, '≥ 0.8'),
    formatRow(`CPU time of the tool for ${count.toLocaleString('en-US')} records, ms`, cpuMs, ''),
  ]
}

/** Alternates the order, so that neither tool always runs after the other. */
function orderSides(round: number): readonly Side[] {
  return round % 2 === 0 ? ['samsa', 'apache'] : ['apache', 'samsa']
}

/** Returns the CPU time of the child processes that have exited: `cutime` and `cstime` of proc(5), in 10 ms ticks. */
function readChildrenCpuMs(): number {
  const stat = readFileSync('/proc/self/stat', 'utf8')
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return 10 * (Number(fields[13]) + Number(fields[14]))
}

function formatRow(name: string, samples: Samples, target: string): Row {
  const [samsa, apache] = [median(samples.samsa), median(samples.apache)]
  const figures = [samsa, apache].map((value) => Math.round(value).toLocaleString('en-US'))
  return [name, ...figures, (samsa / apache).toFixed(2), target]
}
