import { join } from 'node:path'
import { installPeer } from '@samsa/test/peers/releases'
import { callAtFixedRate } from '../kafka/call-at-fixed-rate.ts'
import { openQueueSide, type QueueSide } from '../loads/queue/queue-side.ts'
import { measure, measureOwn, requirePeer, session, startSides } from '../runner/measure.ts'
import { defineOptions } from '../runner/options.ts'
import { peakMegabytesOf, startMeter } from '../runner/process-stats.ts'
import { type Figures, prefixFigures } from '../runner/results.ts'
import { type Benchmark, type Parts, runParts } from '../runner/run.ts'
import { progress } from '../runner/scope.ts'
import { summarizeLatencies } from '../runner/statistics.ts'
import { formatNumber, tabulateForManual } from '../runner/tables.ts'
import { eachBuild, SAMSA, startDev } from '../sides/brokers.ts'
import { openPeer } from '../sides/processes.ts'
import {
  beforeOptions,
  findInstalled,
  samsaOptions,
  samsaProgram,
  type SamsaProgram,
} from '../sides/samsa-program.ts'

const JOBS_PER_SECOND = 1000
/** The delayed jobs whose start is measured. They span a minute, after which the worker also moves waiting jobs. */
const TIMED = { perSecond: 100, seconds: 40, delayMsMax: 25_000 }
/** Longer than a round, so that all other delayed jobs keep waiting. */
const WAITING_MINUTES_MIN = 3
/** The delays have no ratio that more rounds would narrow, and a round takes over a minute. */
const DELAY_ROUNDS_MAX = 3
const BULLMQ = 'BullMQ'
const DELAYS = 'Delayed jobs'

const options = defineOptions({
  jobs: [30_000, 'jobs in each backlog', 1000],
  delayed: [1_000_000, 'delayed jobs that wait meanwhile'],
  delayMinutes: [
    60,
    `their delays are spread from ${WAITING_MINUTES_MIN} minutes to this`,
    WAITING_MINUTES_MIN,
  ],
})

const parts: Parts<void> = {
  async rates() {
    const sides = await startSides({ ...eachBuild(openSamsa), [BULLMQ]: openBull })
    await measure({
      name: 'Backlog',
      sides,
      load: (side) => () => drainBacklog(side),
      targets: { 'jobs/s': '≥ 6×' },
    })
    for (const side of sides) await side.run('work')
    await measure({
      name: 'Send to start',
      sides,
      load: (side) => (seconds) => runSteadyFlow(side, seconds),
      targets: { 'p99 ms': '≤ 1×' },
    })
  },
  delays: () =>
    measureOwn(DELAYS, measureDelays, {
      label: '{figure}',
      plan: { rounds: Math.min(session.plan.rounds, DELAY_ROUNDS_MAX), warmSeconds: 0 },
      targets: {
        'Due to start, longest ms': '≤ 1000',
        'Jobs that started early': '≤ 0',
        "Worker's peak memory (RSS), MB": '≤ 150',
      },
    }),
}

export const benchmark: Benchmark = {
  about: `Compares samsa/queue on one broker with BullMQ on Redis with appendonly yes. Each has one worker process at concurrency 100.
Then measures how punctually Samsa starts delayed jobs. Takes about 8 minutes, and needs apt-get and npm.`,
  options: [options, beforeOptions, samsaOptions],
  plan: { rounds: 9, seconds: 5, warmSeconds: 5 },
  parts: Object.keys(parts),
  run: () => runParts(parts, undefined),
  record(results) {
    const { delays, queue } = Object.groupBy(results, ({ name }) =>
      name === DELAYS ? 'delays' : 'queue',
    )
    return {
      ...(queue && { queue: tabulateForManual(queue, SAMSA, BULLMQ) }),
      ...(delays && {
        delays: tabulateForManual(delays, SAMSA).with(0, [
          `With ${formatNumber(options.delayed)} delayed jobs waiting`,
          SAMSA,
        ]),
      }),
    }
  },
}

async function openSamsa(program: SamsaProgram): Promise<QueueSide> {
  const entry = await findInstalled('samsa.mjs', program)
  const { address, pid } = await startDev({ program })
  return openQueueSide({ ...address, product: 'Samsa', entry, name: 'emails' }, pid)
}

async function openBull(): Promise<QueueSide> {
  const entry = join(await requirePeer(installPeer('bullmq')), 'package.json')
  const { host, pid, port } = await openPeer('redis', { config: { appendonly: 'yes' } })
  return openQueueSide({ host, port, product: 'BullMQ', entry, name: 'emails' }, pid)
}

async function drainBacklog(side: QueueSide): Promise<Figures> {
  const { jobs } = options
  await side.sendMany(jobs, () => ({}))
  const read = startMeter(side.pids)
  await side.run('work')
  const { spanMs } = await side.run({ collect: jobs })
  await side.run('stop')
  return { 'jobs/s': (jobs * 1000) / spanMs, 'CPU µs per job': (read().cpuSeconds * 1e6) / jobs }
}

async function runSteadyFlow(side: QueueSide, seconds: number): Promise<Figures> {
  const read = startMeter(side.pids)
  const waitsMs = await measureWaits(side, JOBS_PER_SECOND, seconds, () => ({
    sentMs: Number(process.hrtime.bigint()) / 1e6,
  }))
  return {
    ...summarizeLatencies(waitsMs),
    'CPU µs per job': (read().cpuSeconds * 1e6) / waitsMs.length,
  }
}

/** Sends jobs at a fixed rate, and returns how long each has waited. */
async function measureWaits(
  side: QueueSide,
  perSecond: number,
  seconds: number,
  timesOf: Parameters<QueueSide['sendMany']>[1],
): Promise<readonly number[]> {
  const sends: Promise<unknown>[] = []
  await callAtFixedRate(perSecond, seconds, () => sends.push(side.send(timesOf(sends.length))))
  await Promise.all(sends)
  return (await side.run({ collect: sends.length })).waitsMs
}

async function measureDelays(): Promise<Figures> {
  const side = await openSamsa(await samsaProgram())
  await side.run('work')
  progress(`sending ${options.delayed} delayed jobs`)
  await side.sendMany(options.delayed, (index) =>
    dueBetween(WAITING_MINUTES_MIN * 60_000, options.delayMinutes * 60_000, index),
  )
  const waitsMs = await measureWaits(side, TIMED.perSecond, TIMED.seconds, (index) =>
    dueBetween(0, TIMED.delayMsMax, index),
  )
  return {
    ...prefixFigures('Due to start', summarizeLatencies(waitsMs)),
    'Jobs that started early': waitsMs.filter((ms) => ms < 0).length,
    "Worker's peak memory (RSS), MB": peakMegabytesOf(side.pids[0]!),
  }
}

/** Multiples of an irrational number spread the delays evenly, and mix short ones with long ones. */
function dueBetween(delayMsMin: number, delayMsMax: number, index: number): { dueMs: number } {
  const share = (index * Math.SQRT2) % 1
  return { dueMs: Date.now() + Math.round(delayMsMin + share * (delayMsMax - delayMsMin)) }
}
