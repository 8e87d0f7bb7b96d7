import { writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { describeSetup, markdownHead, markdownRow } from '../compare/markdown.ts'
import { samsaProgram } from '../compare/samsa-program.ts'
import { parseNumberOption } from '../number-option.ts'
import { withSecuredBrokers } from '../security/secured-brokers.ts'
import { openNamedLoad, selectLoads } from './named-loads.ts'
import { checkRoomForRound, measureInterleaved, type SideSummary, summarize } from './rounds.ts'

const LOADS = [
  'produce 1KiB p12',
  'produce 1KiB p12 TLS',
  'consume 1KiB p12',
  'consume 1KiB p12 TLS',
  'produce 1KiB zstd p12',
]

const USAGE = `usage: pnpm bench network-threads
Compares a Samsa node on one event loop with a node that has network threads. Takes about 2 minutes.
  --threads N        num.network.threads of the second node (2)
  --load REGEX       run only the loads whose name matches: ${LOADS.join(', ')}
  --rounds N         interleaved rounds (3)
  --seconds N        measured time in each round (1.5)
  --warm-seconds N   warm-up of each node under each load (3)
  -o KEY=VALUE       a server property for both nodes; repeatable
  --out FILE         write all results to FILE as JSON`

const FIGURES = [
  ['MB/s', 0, 'megabytesPerSecond'],
  ['main thread CPU s/GB', 2, 'mainThreadCpuSecondsPerGigabyte'],
  ['total CPU s/GB', 2, 'cpuSecondsPerGigabyte'],
] as const

/**
 * `pnpm bench network-threads`: measures how much work network threads take off the main thread. The inverse of the
 * main thread's CPU per GB is the most that a node can reach on any number of cores.
 */
export async function networkThreads(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      threads: { type: 'string', default: '2' },
      load: { type: 'string', default: '' },
      rounds: { type: 'string', default: '3' },
      seconds: { type: 'string', default: '1.5' },
      'warm-seconds': { type: 'string', default: '3' },
      override: { type: 'string', short: 'o', multiple: true, default: [] },
      out: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const loads = selectLoads(LOADS, values.load)
  const threads = parseNumberOption('--threads', values.threads, 1)
  const warmSeconds = parseNumberOption('--warm-seconds', values['warm-seconds'], 0)
  const plan = {
    rounds: parseNumberOption('--rounds', values.rounds, 1),
    seconds: parseNumberOption('--seconds', values.seconds, 0.1),
    warmUp: { secondsMin: warmSeconds, secondsMax: warmSeconds },
  }
  checkRoomForRound(plan.seconds)
  const program = await samsaProgram()
  const sides = [
    { name: 'one loop', program, overrides: ['samsa.network.threads.enable=false'] },
    { name: `${threads} network threads`, program, overrides: [`num.network.threads=${threads}`] },
  ]
  await withSecuredBrokers({ sides, overrides: values.override }, async (brokers) => {
    const setup = await describeSetup()
    const about = `One loop → ${sides[1]!.name}; medians of ${plan.rounds} interleaved rounds of ${plan.seconds} s.`
    const head = markdownHead(['load', ...FIGURES.flatMap(([name]) => [name, 'ratio'])])
    process.stdout.write(`${about} ${setup}.\n\n${head}\n`)
    const results = []
    for (const load of loads) {
      const measured = await measureInterleaved(load, await openNamedLoad(load, brokers), plan)
      const [oneLoop, withThreads] = measured.map(summarize)
      process.stdout.write(`${markdownRow([load, ...formatCells(oneLoop!, withThreads!)])}\n`)
      results.push({ load, oneLoop, withThreads, sides: measured })
      if (values.out !== undefined)
        writeFileSync(values.out, `${JSON.stringify({ setup, threads, results }, null, 1)}\n`)
    }
  })
}

function formatCells(oneLoop: SideSummary, withThreads: SideSummary): readonly string[] {
  return FIGURES.flatMap(([, digits, key]) => [
    `${oneLoop[key].toFixed(digits)} → ${withThreads[key].toFixed(digits)}`,
    (withThreads[key] / oneLoop[key]).toFixed(2),
  ])
}
