import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { installPeer } from '@samsa/test/peers/releases'
import { startPeer } from '@samsa/test/peers/start-peer'
import { callAtFixedRate } from '../cluster/call-at-fixed-rate.ts'
import { startSamsa } from '../compare/compared-brokers.ts'
import { describeSetup, markdownTable } from '../compare/markdown.ts'
import { samsaProgram } from '../compare/samsa-program.ts'
import { formatRow, type Row, type Target } from '../connect/rows.ts'
import { orderOfRound } from '../loads/rounds.ts'
import { median } from '../median.ts'
import { parseNumberOption } from '../number-option.ts'
import { progress } from '../progress.ts'
import { RECORD_HELP, recordTable } from '../record.ts'
import { addressOf } from '../saturate/options.ts'
import { peakMegabytesOf } from '../saturate/process-stats.ts'
import { QueueSide, type SideSetup } from './queue-side.ts'

const USAGE = `usage: pnpm bench compare-queue   (needs apt-get and npm)
Compares samsa/queue on one broker with BullMQ on Redis with appendonly yes. Each has one worker process at concurrency
100. Then measures how punctually Samsa starts delayed jobs. Takes under 4 minutes.
  --jobs N           jobs in each backlog (30000)
  --seconds N        time at 1,000 jobs per second in each round (5)
  --rounds N         interleaved rounds after a warm-up; 0 skips the comparison (3)
  --delayed N        delayed jobs that wait meanwhile; 0 skips the delays (1000000)
  --delay-minutes N  their delays are spread from 3 minutes to this (60)
  --profile DIR      write CPU profiles of the broker and the workers
  --record           ${RECORD_HELP}`

const JOBS_PER_SECOND = 1000
/** Each side repeats a load for at least this long before it is measured. */
const WARM_UP_MS = 5000
/** The delayed jobs whose start is measured. They span a minute, after which the worker also moves waiting jobs. */
const TIMED = { perSecond: 100, seconds: 40, delayMsMax: 25_000 }
/** Longer than the measurement, so that all other delayed jobs keep waiting. */
const WAITING_MINUTES_MIN = 3
const LATE_MS_MAX = 1000
const WORKER_MEGABYTES_MAX = 150

type Plan = Readonly<Record<'jobs' | 'seconds' | 'rounds' | 'delayed' | 'delayMinutes', number>>
/** One round's figures, by the name of their row. */
type Figures = Readonly<Record<string, number>>

const RATE = 'Backlog, jobs/s'
const P99 = 'Send to start, p99 ms'
const targets: Readonly<Record<string, Target>> = { [RATE]: ['≥', 5], [P99]: ['≤', 1] }

/** `pnpm bench compare-queue` */
export async function compareQueue(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      jobs: { type: 'string', default: '30000' },
      seconds: { type: 'string', default: '5' },
      rounds: { type: 'string', default: '3' },
      delayed: { type: 'string', default: '1000000' },
      'delay-minutes': { type: 'string', default: '60' },
      profile: { type: 'string' },
      record: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const plan: Plan = {
    jobs: parseNumberOption('--jobs', values.jobs, 1000),
    seconds: parseNumberOption('--seconds', values.seconds, 1),
    rounds: parseNumberOption('--rounds', values.rounds, 0),
    delayed: parseNumberOption('--delayed', values.delayed, 0),
    delayMinutes: parseNumberOption(
      '--delay-minutes',
      values['delay-minutes'],
      WAITING_MINUTES_MIN,
    ),
  }
  await using started = new AsyncDisposableStack()
  const directory = mkdtempSync(join(tmpdir(), 'samsa-queue-'))
  started.defer(() => rmSync(directory, { recursive: true, force: true, maxRetries: 3 }))
  const [program, data, profileDirectory] = [
    await samsaProgram(),
    join(directory, 'data'),
    values.profile,
  ]
  if (program.variant === 'from the sources')
    throw new Error('compare-queue loads the installed samsa/queue: remove --sources')
  const broker = await startSamsa(['dev', '--port', '0', '--data', data], data, {
    program,
    profileDirectory,
  })
  started.defer(() => broker.stop())
  const setup: SideSetup = {
    ...addressOf(broker.bootstrap),
    product: 'Samsa',
    entry: program.entry,
    name: 'emails',
    serverPid: broker.pid,
    directory,
    profileDirectory,
  }
  if (plan.rounds > 0) {
    const rows = await compareWithBull(setup, plan)
    process.stdout.write(`Medians of ${plan.rounds} rounds:\n\n${markdownTable(rows)}\n\n`)
    if (values.record) await recordTable('queue', rows)
  }
  if (plan.delayed > 0) {
    const rows = await measureDelays({ ...setup, name: 'reminders' }, plan)
    process.stdout.write(`${markdownTable(rows)}\n\n`)
    if (values.record)
      await recordTable(
        'delays',
        rows.map((row) => row.slice(0, 2)),
      )
  }
  process.stdout.write(`${await describeSetup()}.\n`)
}

async function compareWithBull(setup: SideSetup, plan: Plan): Promise<readonly Row[]> {
  await using started = new AsyncDisposableStack()
  const entry = join(await installPeer('bullmq'), 'package.json')
  const redis = await startPeer('redis', { config: { appendonly: 'yes' } })
  started.defer(() => redis.remove())
  const { host, port, pid: serverPid } = redis
  const sides = [
    started.use(await QueueSide.open(setup)),
    started.use(
      await QueueSide.open({ ...setup, product: 'BullMQ', entry, host, port, serverPid }),
    ),
  ]
  const backlogRows = await measureRounds(sides, plan, drainBacklog)
  for (const side of sides) await side.run('work')
  const flowRows = await measureRounds(sides, plan, runSteadyFlow)
  return [['Measurement', 'Samsa', 'BullMQ', 'Ratio', 'Target'], ...backlogRows, ...flowRows]
}

async function measureRounds(
  sides: readonly QueueSide[],
  plan: Plan,
  runRound: (side: QueueSide, plan: Plan) => Promise<Figures>,
): Promise<readonly Row[]> {
  for (const side of sides) {
    for (const endMs = performance.now() + WARM_UP_MS; performance.now() < endMs;)
      await runRound(side, plan)
  }
  const results = sides.map((): Figures[] => [])
  for (let round = 0; round < plan.rounds; round++) {
    for (const at of orderOfRound(round, sides.length)) {
      const figures = await runRound(sides[at]!, plan)
      results[at]!.push(figures)
      const texts = Object.entries(figures).map(([name, value]) => `${name}: ${value.toFixed(1)}`)
      progress(`${sides[at]!.setup.product}: ${texts.join('; ')}`)
    }
  }
  return Object.keys(results[0]![0]!).map((name) => {
    const [samsa, other] = results.map((rounds) => median(rounds.map((figures) => figures[name]!)))
    return formatRow(name, { samsa: samsa!, apache: other! }, targets[name])
  })
}

async function drainBacklog(side: QueueSide, { jobs }: Plan): Promise<Figures> {
  await side.sendMany(jobs, () => ({}))
  const { cpuSeconds } = side
  await side.run('work')
  const { spanMs } = await side.collect(jobs)
  await side.run('stop')
  return {
    [RATE]: (jobs * 1000) / spanMs,
    'Backlog, CPU µs per job': ((side.cpuSeconds - cpuSeconds) * 1e6) / jobs,
  }
}

async function runSteadyFlow(side: QueueSide, { seconds }: Plan): Promise<Figures> {
  const { cpuSeconds } = side
  const waitsMs = await measureWaits(side, JOBS_PER_SECOND, seconds, () =>
    side.send({ sentMs: Number(process.hrtime.bigint()) / 1e6 }),
  )
  return {
    'Send to start, median ms': median(waitsMs),
    [P99]: waitsMs[Math.ceil(waitsMs.length * 0.99) - 1]!,
    'Send to start, longest ms': waitsMs.at(-1)!,
    'Send to start, CPU µs per job': ((side.cpuSeconds - cpuSeconds) * 1e6) / waitsMs.length,
  }
}

/** Sends jobs at a fixed rate, and returns how long each has waited, in ascending order. */
async function measureWaits(
  side: QueueSide,
  perSecond: number,
  seconds: number,
  send: (index: number) => Promise<unknown>,
): Promise<readonly number[]> {
  const sends: Promise<unknown>[] = []
  await callAtFixedRate(perSecond, seconds, () => sends.push(send(sends.length)))
  await Promise.all(sends)
  return (await side.collect(sends.length)).waitsMs.toSorted((one, other) => one - other)
}

async function measureDelays(
  setup: SideSetup,
  { delayed, delayMinutes }: Plan,
): Promise<readonly Row[]> {
  await using side = await QueueSide.open(setup)
  await side.run('work')
  progress(`Samsa: sending ${delayed} delayed jobs`)
  await side.sendMany(delayed, (index) =>
    dueBetween(WAITING_MINUTES_MIN * 60_000, delayMinutes * 60_000, index),
  )
  progress('Samsa: timing jobs with short delays')
  const waitsMs = await measureWaits(side, TIMED.perSecond, TIMED.seconds, (index) =>
    side.send(dueBetween(0, TIMED.delayMsMax, index)),
  )
  const row = (name: string, value: number, max: number): Row => [
    name,
    value.toFixed(0),
    `≤ ${max} ${value <= max ? 'met' : 'missed'}`,
  ]
  return [
    [`With ${delayed.toLocaleString('en-US')} delayed jobs waiting`, 'Samsa', 'Target'],
    row('Due to start, median ms', median(waitsMs), LATE_MS_MAX),
    row('Due to start, longest ms', waitsMs.at(-1)!, LATE_MS_MAX),
    row('Jobs that started early', waitsMs.filter((ms) => ms < 0).length, 0),
    row("Worker's peak memory (RSS), MB", peakMegabytesOf(side.workerPid), WORKER_MEGABYTES_MAX),
  ]
}

/** Multiples of an irrational number spread the delays evenly, and mix short ones with long ones. */
function dueBetween(delayMsMin: number, delayMsMax: number, index: number): { dueMs: number } {
  const share = (index * Math.SQRT2) % 1
  return { dueMs: Date.now() + Math.round(delayMsMin + share * (delayMsMax - delayMsMin)) }
}
