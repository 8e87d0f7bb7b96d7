import { writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { openBrokerLoad } from '../loads/load-side.ts'
import {
  checkRoomForRound,
  measureInterleaved,
  type SideRounds,
  summarize,
} from '../loads/rounds.ts'
import { describeWarmUp, parseWarmUpLimits } from '../loads/warm-up.ts'
import { median } from '../median.ts'
import { parseNumberOption } from '../number-option.ts'
import type { ShapeResult } from '../saturate/measure-loads.ts'
import { addressOf } from '../saturate/options.ts'
import { SHAPES } from '../saturate/shapes.ts'
import { describeSetup, markdownTable, writeSection } from './markdown.ts'
import { readStalls, startBrokers } from './compared-brokers.ts'

const USAGE = `usage: pnpm bench compare-saturation
  --rounds N         number of rounds; the brokers are interleaved (3)
  --seconds N        measured time per shape in each round (5)
  --warm-seconds N   shortest warm-up of each broker, divided among the shapes; 0 for none (60)
  --warm-seconds-max N   longest warm-up under one shape, if the broker's rate keeps rising (60)
  --shape REGEX      run only the shapes whose name matches
  --markdown FILE    write the table between its markers in FILE, or create FILE
  --out FILE         write all results to FILE as JSON`

/** All results of one benchmark workload. */
interface ShapeRounds {
  readonly shape: string
  readonly samsa: SideRounds
  readonly apache: SideRounds
}

/**
 * `pnpm bench compare-saturation`: measures Samsa and Apache Kafka in one run. Only the ratios between them should
 * be quoted, not the absolute numbers.
 */
export async function compareSaturation(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      rounds: { type: 'string', default: '3' },
      seconds: { type: 'string', default: '5' },
      'warm-seconds': { type: 'string', default: '60' },
      'warm-seconds-max': { type: 'string', default: '60' },
      shape: { type: 'string', default: '' },
      markdown: { type: 'string' },
      out: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const shapes = SHAPES.filter(({ name }) => new RegExp(values.shape).test(name))
  if (shapes.length === 0) throw new Error(`no shape matches ${values.shape}`)
  const plan = {
    rounds: parseNumberOption('--rounds', values.rounds, 1),
    seconds: parseNumberOption('--seconds', values.seconds, 0.1),
    warmUp: parseWarmUpLimits(values, shapes.length),
  }
  checkRoomForRound(plan.seconds)
  const brokers = await startBrokers(true)
  try {
    await readStalls(brokers.samsa)
    const results: ShapeRounds[] = []
    for (const shape of shapes) {
      const sides = []
      for (const broker of [brokers.apache, brokers.samsa])
        sides.push(await openBrokerLoad(broker, addressOf(broker.bootstrap), shape))
      const [apache, samsa] = await measureInterleaved(shape.name, sides, plan)
      results.push({ shape: shape.name, apache: apache!, samsa: samsa! })
    }
    const { longestMs, stallCount } = await readStalls(brokers.samsa)
    const setup = await describeSetup()
    const text = [
      `Medians of ${plan.rounds} interleaved rounds of ${plan.seconds} s each; ratio: Samsa ÷ Apache. ${setup}.`,
      formatTable(results, brokers.apache.name),
      `Samsa's event loop stalled for more than 50 ms ${stallCount} times, including the warm-up (longest about ${Math.round(longestMs)} ms).`,
    ].join('\n\n')
    process.stdout.write(`${text}\n`)
    if (values.out !== undefined) writeFileSync(values.out, formatJson(results, setup))
    if (values.markdown !== undefined) writeSection(values.markdown, 'saturation', text)
  } finally {
    await brokers.stop()
  }
}

function formatJson(results: readonly ShapeRounds[], setup: string): string {
  const shapes = results.map(({ apache, samsa, shape }) => ({
    shape,
    samsa: samsa.rounds,
    apache: apache.rounds,
    warmUps: { samsa: samsa.warmUp, apache: apache.warmUp },
    setup,
  }))
  return `${JSON.stringify(shapes, null, 1)}\n`
}

type Figure = (result: ShapeResult) => number

const figures: readonly (readonly [name: string, digits: number, figure: Figure])[] = [
  ['MB/s', 0, (result) => result.megabytesPerSecond],
  ['CPU s/GB', 2, (result) => result.serverCpuSecondsPerGigabyte ?? Number.NaN],
  ['p50 ms', 2, (result) => result.latencyP50Ms],
  ['p99 ms', 2, (result) => result.latencyP99Ms],
]

function formatTable(results: readonly ShapeRounds[], apacheName: string): string {
  const compared = figures.flatMap(([name]) => [`${name} ${apacheName} → Samsa`, 'ratio'])
  const rows = [['shape', ...compared, "Samsa's main thread CPU s/GB", 'warm-up']]
  for (const { shape, samsa, apache } of results) {
    const cells = figures.flatMap(([, digits, figure]) => {
      const [theirs, ours] = [median(apache.rounds.map(figure)), median(samsa.rounds.map(figure))]
      return [`${theirs.toFixed(digits)} → ${ours.toFixed(digits)}`, (ours / theirs).toFixed(2)]
    })
    const mainThread = summarize(samsa).mainThreadCpuSecondsPerGigabyte.toFixed(2)
    const warmUps = `${describeWarmUp(apache.warmUp)} → ${describeWarmUp(samsa.warmUp)}`
    rows.push([shape, ...cells, mainThread, warmUps])
  }
  return markdownTable(rows)
}
