import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { startApacheCluster, startSamsaCluster, withCleanUp } from '../cluster/clusters.ts'
import { type ComparedBroker, startApache, startSamsa } from '../compare/compared-brokers.ts'
import { describeSetup, markdownTable } from '../compare/markdown.ts'
import { samsaProgram } from '../compare/samsa-program.ts'
import { estimateRatio } from '../loads/ratio.ts'
import { orderOfRound } from '../loads/rounds.ts'
import { describeWarmUp, parseWarmUpLimits, warmUntilSteady } from '../loads/warm-up.ts'
import type { WarmUpLimits } from '../loads/warm-up.ts'
import { median } from '../median.ts'
import { parseNumberOption } from '../number-option.ts'
import { progress } from '../progress.ts'
import { RECORD_HELP, recordTable } from '../record.ts'
import { measureRedelivery, WaitingGroup } from './delays.ts'
import { createBacklog, measureRate, type RateLoad } from './rates.ts'

const USAGE = `usage: pnpm bench compare-shares [rates] [delivery] [redelivery]
Measures share groups on Samsa and Apache Kafka: rates and delivery on one node each, redelivery on three.
  --side NAME            measure only samsa or only apache
  --members N,N          the group sizes for rates (1,200)
  --fetch-bytes N        the members' fetch.max.bytes for rates (52428800, as in Java)
  --rounds N             interleaved rounds of each measurement (5)
  --seconds N            duration of a round (4)
  --warm-seconds N       shortest warm-up of each broker for each load (20)
  --warm-seconds-max N   longest warm-up, for a broker that is still getting faster (180)
  --profile DIR          the single Samsa node writes one .cpuprofile per thread to DIR on shutdown
  --record               ${RECORD_HELP}`

const CASES = ['rates', 'delivery', 'redelivery']
/** Apache Kafka's number of state partitions. Heartbeats are more frequent than its default, so that rounds start sooner. */
const SETTINGS = [
  'share.coordinator.state.topic.num.partitions=50',
  'group.share.min.heartbeat.interval.ms=1000',
  'group.share.heartbeat.interval.ms=1000',
]

interface Plan {
  readonly rateLoads: readonly RateLoad[]
  readonly rounds: number
  readonly seconds: number
  readonly warmUp: WarmUpLimits
}

/** One round's figures by name. The first rises as the broker gets faster, or is a delay. */
type Figures = Readonly<Record<string, number>>
type Row = readonly string[]

/** `pnpm bench compare-shares`: prints one table, with the 95 % confidence interval of each ratio. */
export async function compareShares(args: readonly string[]): Promise<void> {
  const { positionals, values } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      side: { type: 'string' },
      members: { type: 'string', default: '1,200' },
      'fetch-bytes': { type: 'string', default: '52428800' },
      rounds: { type: 'string', default: '5' },
      seconds: { type: 'string', default: '4' },
      'warm-seconds': { type: 'string', default: '20' },
      'warm-seconds-max': { type: 'string', default: '180' },
      profile: { type: 'string' },
      record: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const sides = ['samsa', 'apache'].filter((side) => side === (values.side ?? side))
  if (sides.length === 0 || positionals.some((name) => !CASES.includes(name)))
    throw new Error(USAGE)
  const cases = positionals.length > 0 ? positionals : CASES
  const plan: Plan = {
    rateLoads: values.members.split(',').map((count) => ({
      members: parseNumberOption('--members', count, 1),
      fetchBytesMax: parseNumberOption('--fetch-bytes', values['fetch-bytes'], 1),
    })),
    rounds: parseNumberOption('--rounds', values.rounds, 1),
    seconds: parseNumberOption('--seconds', values.seconds, 1),
    warmUp: parseWarmUpLimits(values, 1),
  }
  const names = sides.map((side) => (side === 'samsa' ? 'Samsa' : 'Apache Kafka'))
  const rows: Row[] = [['Measurement', ...names, ...(sides.length === 2 ? ['Ratio'] : [])]]
  if (cases.some((name) => name !== 'redelivery')) {
    await using stack = new AsyncDisposableStack()
    const brokers = await startNodes(stack, sides, values.profile)
    if (cases.includes('rates')) rows.push(...(await compareRates(brokers, plan)))
    if (cases.includes('delivery')) rows.push(...(await compareDelivery(brokers, plan)))
  }
  if (cases.includes('redelivery')) rows.push(...(await compareRedelivery(sides, plan)))
  process.stdout.write(`${markdownTable(rows)}\n\n${await describeSetup()}.\n`)
  if (values.record) await recordTable('shares', rows)
}

async function startNodes(
  stack: AsyncDisposableStack,
  sides: readonly string[],
  profileDirectory: string | undefined,
): Promise<ComparedBroker[]> {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-compare-'))
  stack.defer(() => rmSync(folder, { recursive: true, force: true }))
  const brokers: ComparedBroker[] = []
  for (const side of sides) {
    const data = join(folder, side)
    const command = ['dev', '--port', '0', '--data', data, ...SETTINGS.flatMap((it) => ['-o', it])]
    const broker =
      side === 'samsa'
        ? await startSamsa(command, data, { program: await samsaProgram(), profileDirectory })
        : await startApache(data, { config: SETTINGS })
    brokers.push(stack.adopt(broker, () => broker.stop()))
  }
  return brokers
}

async function compareRates(brokers: readonly ComparedBroker[], plan: Plan): Promise<Row[]> {
  const topics = []
  for (const broker of brokers) topics.push(await createBacklog(broker))
  const rows: Row[] = []
  for (const load of plan.rateLoads) {
    const name = load.members === 1 ? '1 member' : `${load.members} members`
    const runs = topics.map((topic, at) => async (seconds: number): Promise<Figures> => {
      const round = await measureRate(brokers[at]!, topic, load, seconds)
      return {
        'accepted records/s': round.recordsPerSecond,
        'CPU ms per 1,000 records': round.cpuMsPer1000,
        'ShareFetch p99 ms': round.fetchP99Ms,
      }
    })
    rows.push(...(await compareLoad(name, brokers, runs, plan, (rate) => rate)))
  }
  return rows
}

async function compareDelivery(brokers: readonly ComparedBroker[], plan: Plan): Promise<Row[]> {
  await using stack = new AsyncDisposableStack()
  const runs = []
  for (const { bootstrap } of brokers) {
    const group = stack.use(await WaitingGroup.start(bootstrap))
    runs.push(async (seconds: number): Promise<Figures> => {
      const { p99Ms, longestMs } = await group.measure(seconds)
      return { 'p99 ms': p99Ms, 'longest ms': longestMs }
    })
  }
  return await compareLoad('Producer to member', brokers, runs, plan, (delayMs) => 1000 / delayMs)
}

/** Warms up each broker until `speedOf` a round's first figure is steady, and then measures them in turns. */
async function compareLoad(
  name: string,
  brokers: readonly ComparedBroker[],
  runs: readonly ((seconds: number) => Promise<Figures>)[],
  { rounds, seconds, warmUp }: Plan,
  speedOf: (figure: number) => number,
): Promise<Row[]> {
  const warmUps: string[] = []
  for (const [at, broker] of brokers.entries()) {
    const label = `${name}: ${broker.name}`
    const runWindow = async (length: number): Promise<number> =>
      speedOf(Object.values(await runs[at]!(length))[0]!)
    const result = await warmUntilSteady(label, [broker.pid], warmUp, runWindow)
    warmUps.push(describeWarmUp(result))
    progress(`${label}: warmed up for ${warmUps.at(-1)}`)
  }
  const results = brokers.map((): Figures[] => [])
  for (let round = 0; round < rounds; round++) {
    for (const at of orderOfRound(round, brokers.length)) {
      const figures = await runs[at]!(seconds)
      results[at]!.push(figures)
      const text = Object.entries(figures).map(([figure, value]) => `${format(value)} ${figure}`)
      progress(`${name}: ${brokers[at]!.name}: ${round + 1}/${rounds}: ${text.join(', ')}`)
    }
  }
  const noRatio = brokers.length === 2 ? [''] : []
  return [[`${name}, warm-up`, ...warmUps, ...noRatio], ...toRows(name, results)]
}

/** The clusters run one after the other, because six nodes would compete for the cores. */
async function compareRedelivery(sides: readonly string[], { rounds }: Plan): Promise<Row[]> {
  const results: Figures[][] = []
  for (const side of sides) {
    await withCleanUp(async (clusters) => {
      const cluster = await (side === 'samsa'
        ? startSamsaCluster(undefined, SETTINGS)
        : startApacheCluster(SETTINGS))
      clusters.push(cluster)
      const figures: Figures[] = []
      for (let round = 0; round < rounds; round++) {
        const leader = round % 2 === 0 ? 'other node' : 'active controller'
        const ms = await measureRedelivery(cluster, leader)
        progress(`redelivery: ${cluster.name}: ${leader} killed: ${format(ms)} ms`)
        figures.push({ ms })
      }
      results.push(figures)
    })
  }
  return toRows('Redelivery after the leader is killed', results)
}

/** Returns one row for each figure, from each side's rounds. */
function toRows(name: string, sides: readonly (readonly Figures[])[]): Row[] {
  return Object.keys(sides[0]![0]!).map((figure) => {
    const values = sides.map((rounds) => rounds.map((round) => round[figure]!))
    const medians = values.map((rounds) => format(median(rounds)))
    const [ours, theirs] = values
    if (theirs === undefined) return [`${name}, ${figure}`, ...medians]
    const { ratio, range } = estimateRatio(ours!.map((value, at) => [value, theirs[at]!]))
    const interval = range === null ? '' : ` (${range.map((it) => it.toFixed(2)).join('–')})`
    return [`${name}, ${figure}`, ...medians, `${ratio.toFixed(2)}${interval}`]
  })
}

function format(value: number): string {
  return value.toLocaleString('en-US', { maximumSignificantDigits: 3 })
}
