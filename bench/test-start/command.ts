import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { parseArgs } from 'node:util'
import { KafkaCluster } from '@samsa/test/peers/kafka-cluster'
import { apacheRelease } from '../compare/apache-release.ts'
import { describeSetup, markdownTable } from '../compare/markdown.ts'
import { runTool } from '../compare/run-tool.ts'
import { samsaProgram } from '../compare/samsa-program.ts'
import { orderOfRound } from '../loads/rounds.ts'
import { median } from '../median.ts'
import { parseNumberOption } from '../number-option.ts'
import { progress } from '../progress.ts'
import { RECORD_HELP, recordTable } from '../record.ts'

const USAGE = `usage: pnpm bench test-start
Measures the time from launching a process until its new, empty broker is ready: samsa dev, startKafka in Node.js,
start_kafka in Python, and Apache Kafka. Reports medians. Takes about two minutes, and needs python3 with venv.
  --starts N          starts of each kind of Samsa (20)
  --apache-starts N   starts of Apache Kafka (5)
  --record            ${RECORD_HELP}`

/** The first starts fill the code caches, as a project's first test does, and are not counted. */
const WARM_UP_STARTS = 2
const POLL_MS = 2
const START_MS_MAX = 60_000

/** Each program creates the file that its last argument names once the broker is ready, and ends on SIGTERM. */
const NODE_PROGRAM = `const [entry, readyFile] = process.argv.slice(1)
const { startKafka } = await import(entry)
await startKafka()
process.on('SIGTERM', () => process.exit())
process.getBuiltinModule('fs').writeFileSync(readyFile, '')
setInterval(() => {}, 1000)`

const PYTHON_PROGRAM = `import signal, sys, samsa
signal.signal(signal.SIGTERM, lambda *_: sys.exit())
with samsa.start_kafka():
    open(sys.argv[1], "w").close()
    signal.pause()`

type Launch = readonly [name: string, program: string, ...args: string[]]

/** `pnpm bench test-start`: compares the ways in which a test can get a broker. */
export async function compareTestStarts(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      starts: { type: 'string', default: '20' },
      'apache-starts': { type: 'string', default: '5' },
      record: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const starts = parseNumberOption('--starts', values.starts, 1)
  const apacheStarts = parseNumberOption('--apache-starts', values['apache-starts'], 1)
  await apacheRelease()
  const folder = mkdtempSync(join(tmpdir(), 'samsa-test-start-'))
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }))

  const launches = await prepareLaunches(folder)
  const timesMs = launches.map((): number[] => [])
  progress('starting Samsa')
  for (let round = 0; round < WARM_UP_STARTS + starts; round++) {
    for (const index of orderOfRound(round, launches.length))
      timesMs[index]!.push(await measureLaunch(launches[index]!, folder))
  }
  const results = launches.map(
    ([name], index) => [name, median(timesMs[index]!.slice(WARM_UP_STARTS))] as const,
  )
  progress('starting Apache Kafka')
  results.push(['Apache Kafka, with formatting', await measureApache(folder, apacheStarts)])

  const devMs = results[0]![1]
  const rows = [
    ['Start', 'Ready, ms', 'Relative to `samsa dev`'],
    ...results.map(([name, ms]) => [name, ms.toFixed(0), (ms / devMs).toFixed(2)]),
  ]
  process.stdout.write(`${markdownTable(rows)}\n\n${await describeSetup()}.\n`)
  if (values.record) await recordTable('test-start', rows)
}

async function prepareLaunches(folder: string): Promise<readonly Launch[]> {
  const { entry } = await samsaProgram()
  progress('building and installing the wheel')
  const script = fileURLToPath(new URL('../../scripts/pack-wheel.ts', import.meta.url))
  const wheel = (await runTool(process.execPath, [script, folder])).trim()
  const python = join(folder, 'venv/bin/python')
  await runTool('python3', ['-m', 'venv', join(folder, 'venv')])
  await runTool(python, ['-m', 'pip', 'install', '--no-index', wheel])
  const node = process.execPath
  const testing = pathToFileURL(join(dirname(entry), 'testing.js')).href
  return [
    ['`samsa dev`', node, entry, 'dev', '--ephemeral', '--port', '0', '--ready-file'],
    ['`startKafka` in Node.js', node, '--input-type=module', '--eval', NODE_PROGRAM, testing],
    ['`start_kafka` in Python', python, '-c', PYTHON_PROGRAM],
  ]
}

async function measureLaunch([name, program, ...args]: Launch, folder: string): Promise<number> {
  const readyFile = join(folder, 'ready')
  rmSync(readyFile, { force: true })
  const startMs = performance.now()
  const child = spawn(program, [...args, readyFile], {
    cwd: folder,
    stdio: ['ignore', 'ignore', 'pipe'],
    timeout: START_MS_MAX,
    killSignal: 'SIGKILL',
  })
  const closed = once(child, 'close')
  let errors = ''
  child.stderr.setEncoding('utf8').on('data', (text: string) => (errors += text))
  while (!existsSync(readyFile)) {
    if (child.exitCode !== null || child.signalCode !== null) {
      await closed
      throw new Error(`${name} ended or timed out before it was ready: ${errors}`)
    }
    await sleep(POLL_MS)
  }
  const readyMs = performance.now() - startMs
  child.kill('SIGTERM')
  await closed
  return readyMs
}

async function measureApache(folder: string, starts: number): Promise<number> {
  const timesMs: number[] = []
  for (let round = 0; round < starts; round++) {
    const startMs = performance.now()
    const cluster = await KafkaCluster.start(join(folder, 'apache'))
    timesMs.push(performance.now() - startMs)
    await cluster.remove()
  }
  return median(timesMs)
}
