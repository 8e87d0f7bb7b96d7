import { cpus, release } from 'node:os'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { apacheRelease, usedApacheVersion } from '../compare/apache-release.ts'
import { describeSetup, markdownTable } from '../compare/markdown.ts'
import { installOtherProgram, samsaProgram } from '../compare/samsa-program.ts'
import { selectLoads } from '../loads/named-loads.ts'
import { RATIO_ERROR_MAX } from '../loads/ratio.ts'
import { diskBytesMax } from '../loads/retention.ts'
import { checkFreeSpace } from '../loads/rounds.ts'
import { parseNumberOption } from '../number-option.ts'
import { progress } from '../progress.ts'
import { RECORD_HELP, recordRun } from '../record.ts'
import { STALL_MS_MIN } from '../saturate/stall-probe.ts'
import {
  CLUSTER_WARM_UP_FACTOR,
  isFinished,
  type MeasurementResult,
  MEASUREMENTS,
  measureTargets,
  type TargetsPlan,
} from './measure-targets.ts'
import { formatOperationRows } from './operation-rounds.ts'
import { SavedRun } from './saved-run.ts'
import { formatSummaryRows } from './summary.ts'
import { formatTargetRows, TABLE_HEAD } from './table.ts'

/** Apache Kafka, two builds of Samsa and the floor each keep their logs during a load. */
const SIDES_MAX = 4
/** The default `--out` of a recorded run. Git ignores it. */
const RECORDED_RUN = fileURLToPath(new URL('../run.json', import.meta.url))

const USAGE = `usage: pnpm bench compare-targets
Measures Samsa, a warm Apache Kafka and each load's floor, which is a server or script that does the least that the load
needs. Checks the ratios against Samsa's targets. Rounds repeat until the ratios are known within ${100 * RATIO_ERROR_MAX} %. Produce loads
run with retention. As root, a JVM warms up sooner.
  --load REGEX          run only the measurements whose name matches, and replace their results in --out: ${MEASUREMENTS.join(', ')}
  --against COMMIT      compare with this commit of Samsa, or a packed .tgz file, instead of Apache Kafka
  --before COMMIT       also measure this earlier commit of Samsa, or a packed .tgz file, in the first --rounds rounds;
                        it replaces Apache Kafka under the loads that the manual does not show
  --rounds N            fewest interleaved rounds (4)
  --rounds-max N        most rounds, if a ratio has not converged (30, or --rounds if that is given)
  --minutes N           time for the whole run; a load that has used its share gets no extra rounds (120)
  --seconds N           measured time in each round; longer if needed to produce half of --gigabytes (4)
  --gigabytes N         data that retention keeps on each side, in four segments per partition (2)
  --warm-seconds N      shortest warm-up of each broker under each load (6)
  --warm-seconds-max N  longest warm-up, if the rate keeps rising (300); both are ${CLUSTER_WARM_UP_FACTOR} times as long for three nodes
  -o KEY=VALUE          a server property for the brokers of all loads; repeatable
  --out FILE            write the results and every round to FILE as JSON, after each load; if FILE exists, measure
                        what it lacks and add rounds to ratios that have not converged, which needs the same packages,
                        --seconds, --gigabytes and -o (bench/run.json with --record)
  --record              once every measurement has a result, ${RECORD_HELP};
                        if the run is interrupted or a ratio has not converged, repeat the command to continue`

/** `pnpm bench compare-targets`: reports each load as soon as it has finished, and prints all tables at the end. */
export async function compareTargets(args: readonly string[]): Promise<void> {
  const values = parseOptions(args)
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const plan = await preparePlan(values)
  const setup = await describeRun(plan)
  const run = new SavedRun(values.out ?? (values.record ? RECORDED_RUN : undefined), setup)
  const isOpen = (name: string): boolean => !(name in run.results && isFinished(run.results[name]!))
  const loads = values.load === '' ? plan.loads.filter(isOpen) : plan.loads
  const earlier = values.load === '' ? { ...run.results } : {}
  progress(`measuring: ${loads.join(', ') || 'nothing, because every result is finished'}`)
  let done = 0
  await measureTargets({ ...plan, earlier, loads }, (name, result) => {
    run.add(name, result)
    const minutes = Math.round(performance.now() / 60_000)
    const state = isOpen(name) ? 'not converged or not steady' : 'finished'
    progress(`\n${formatResults([result])}\n`)
    progress(`[${++done}/${loads.length} after ${minutes} min] ${name}: ${state}\n`)
  })
  const results = MEASUREMENTS.flatMap((name) => run.results[name] ?? [])
  const about = `Medians of interleaved rounds. A ratio is the geometric mean of the rounds' ratios, with its 95 % confidence interval. Unless a column says otherwise, it divides by the load's first row. A stall is a wait of another client over ${STALL_MS_MIN} ms, in any round.`
  process.stdout.write(`${about} ${await describeSetup()}.\n\n${formatResults(results)}\n`)
  const { operations, rows } = splitResults(results)
  const summary = formatSummaryRows(rows, operations)
  if (summary.length > 1) process.stdout.write(`\n${markdownTable(summary)}\n`)
  const missing = (values.record ? MEASUREMENTS : loads).filter((name) => !(name in run.results))
  if (missing.length > 0) throw new Error(`no result for: ${missing.join(', ')}`)
  if (!values.record) return
  const date = new Date().toISOString().slice(0, 10)
  const command = 'pnpm bench compare-targets --record'
  await recordRun('broker', { command, date, ...setup, rows, operations })
  const open = MEASUREMENTS.filter(isOpen)
  if (open.length > 0)
    throw new Error(
      `not converged or not steady: ${open.join(', ')}. Repeat the command to add rounds`,
    )
}

function splitResults(results: readonly MeasurementResult[]) {
  return {
    rows: results.flatMap((result) => ('row' in result ? result.row : [])),
    operations: results.flatMap((result) => ('operations' in result ? result.operations : [])),
  }
}

function formatResults(results: readonly MeasurementResult[]): string {
  const { operations, rows } = splitResults(results)
  return [[TABLE_HEAD, ...rows.flatMap(formatTargetRows)], formatOperationRows(operations)]
    .filter((table) => table.length > 1)
    .map(markdownTable)
    .join('\n\n')
}

function parseOptions(args: readonly string[]) {
  return parseArgs({
    args: [...args],
    options: {
      load: { type: 'string', default: '' },
      against: { type: 'string' },
      before: { type: 'string' },
      rounds: { type: 'string' },
      'rounds-max': { type: 'string' },
      minutes: { type: 'string', default: '120' },
      seconds: { type: 'string', default: '4' },
      gigabytes: { type: 'string', default: '2' },
      'warm-seconds': { type: 'string', default: '6' },
      'warm-seconds-max': { type: 'string', default: '300' },
      override: { type: 'string', short: 'o', multiple: true, default: [] },
      out: { type: 'string' },
      record: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  }).values
}

/** Validates the options, and then installs the brokers. */
async function preparePlan(values: ReturnType<typeof parseOptions>): Promise<TargetsPlan> {
  if (values.record && values.against !== undefined)
    throw new Error('--record needs Apache Kafka, with which the manual compares: remove --against')
  const rounds = parseNumberOption('--rounds', values.rounds ?? '4', 1)
  const roundsMax = values['rounds-max'] ?? values.rounds ?? '30'
  const secondsMin = parseNumberOption('--warm-seconds', values['warm-seconds'], 0)
  const secondsMax = parseNumberOption('--warm-seconds-max', values['warm-seconds-max'], secondsMin)
  const plan = {
    loads: selectLoads(MEASUREMENTS, values.load),
    rounds,
    roundsMax: parseNumberOption('--rounds-max', roundsMax, rounds),
    deadlineMs: performance.now() + parseNumberOption('--minutes', values.minutes, 0) * 60_000,
    seconds: parseNumberOption('--seconds', values.seconds, 0.1),
    retainedBytes: parseNumberOption('--gigabytes', values.gigabytes, 0.1) * 1e9,
    warmUp: { secondsMin, secondsMax },
    overrides: values.override,
  }
  checkFreeSpace(diskBytesMax(SIDES_MAX * plan.retainedBytes), '--gigabytes')
  const [samsa, before, apache] = await Promise.all([
    samsaProgram(),
    values.before === undefined ? undefined : installOtherProgram(values.before, '--before'),
    values.against === undefined
      ? apacheRelease().then(() => 'apache' as const)
      : installOtherProgram(values.against),
  ])
  if (values.record && samsa.commit.endsWith('-dirty'))
    throw new Error(
      '--record needs a commit, so that the run can be continued: commit your changes',
    )
  return { ...plan, brokers: { samsa, before, apache } }
}

async function describeRun({ brokers, overrides, retainedBytes, seconds }: TargetsPlan) {
  const { commit, nativePackages, variant } = brokers.samsa
  return {
    commit,
    variant,
    nativePackages,
    apacheVersion: await usedApacheVersion(),
    against: brokers.apache === 'apache' ? undefined : brokers.apache?.commit,
    before: brokers.before?.commit,
    cpu: cpus()[0]?.model.trim() ?? 'unknown',
    cores: cpus().length,
    kernel: release(),
    node: process.version,
    seconds,
    retainedGigabytes: retainedBytes / 1e9,
    overrides,
  }
}
