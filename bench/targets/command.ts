import { writeFileSync } from 'node:fs'
import { cpus, release } from 'node:os'
import { parseArgs } from 'node:util'
import { apacheRelease, usedApacheVersion } from '../compare/apache-release.ts'
import { describeSetup, markdownHead, markdownRow, markdownTable } from '../compare/markdown.ts'
import { installOtherProgram, samsaProgram } from '../compare/samsa-program.ts'
import { formatRow } from '../connect/rows.ts'
import { selectLoads } from '../loads/named-loads.ts'
import { RATIO_ERROR_MAX } from '../loads/ratio.ts'
import { diskBytesMax } from '../loads/retention.ts'
import { checkFreeSpace, type SideRounds } from '../loads/rounds.ts'
import { parseNumberOption } from '../number-option.ts'
import { progress } from '../progress.ts'
import { describeCommand, readRuns, RECORD_HELP, recordRun } from '../record.ts'
import { STALL_MS_MIN } from '../saturate/stall-probe.ts'
import { CLUSTER_WARM_UP_FACTOR, measureTargets, type TargetsPlan } from './measure-targets.ts'
import { measureOperations } from './operations.ts'
import { formatTargetRows, TABLE_HEAD } from './table.ts'
import { buildTargetRow, type TargetRow, TARGETS } from './targets.ts'

/** Apache Kafka, two builds of Samsa and the bare sink each keep their logs during a load. */
const SIDES_MAX = 4
const LOADS_NOT_IN_MANUAL = /perf-test| c1 | p1$/
const BRIEF_OPTIONS =
  '--one-variant --no-sink --rounds 3 --rounds-max 10 --seconds 2 --warm-seconds 3 --minutes 19'

const USAGE = `usage: pnpm bench compare-targets
Measures Samsa, with and without its native packages, and a warm Apache Kafka, and checks the ratios against Samsa's
targets. Rounds repeat until the ratios are known within ${100 * RATIO_ERROR_MAX} %. Produce loads run with retention, and also against a
bare sink that only reads, appends and responds. Takes about an hour. As root, a JVM warms up sooner.
  --load REGEX          run only the loads whose name matches: ${[...TARGETS.keys()].join(', ')}
  --against COMMIT      compare with this commit of Samsa, or a packed .tgz file, instead of Apache Kafka
  --before COMMIT       also measure this earlier commit of Samsa, or a packed .tgz file; implies --one-variant
  --brief               aim at 20 minutes: start the rounds on empty logs and never extend them, run only the manual's
                        loads unless --load is given, and keep the recorded start time, memory, failover and topic creation.
                        Implies ${BRIEF_OPTIONS}
  --rounds N            fewest interleaved rounds (5)
  --rounds-max N        most rounds, if a ratio has not converged (20, or --rounds if that is given)
  --minutes N           time for all loads; a load that has used its share gets no extra rounds (50)
  --seconds N           measured time in each round; longer if needed to produce half of --gigabytes (6)
  --gigabytes N         data that retention keeps on each side, in four segments per partition (2)
  --warm-seconds N      shortest warm-up of each broker under each load (6)
  --warm-seconds-max N  longest warm-up, if the rate keeps rising (120); both are ${CLUSTER_WARM_UP_FACTOR} times as long for three nodes
  --one-variant         do not also measure Samsa without its native packages, which leaves time for more rounds
  --no-sink             do not also measure the bare sink
  -o KEY=VALUE          a server property for all brokers; repeatable
  --out FILE            write the table and every round to FILE as JSON, after each load
  --record              also measure start time, memory, failover and topic creation (8 minutes), and
                        ${RECORD_HELP}`

/** `pnpm bench compare-targets`: prints each load's rows as soon as the load has finished. */
export async function compareTargets(args: readonly string[]): Promise<void> {
  const values = parseOptions(
    args.includes('--brief') ? [...BRIEF_OPTIONS.split(' '), ...args] : args,
  )
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const plan = await preparePlan(values)
  const against = plan.against?.commit
  const formatRows = (row: TargetRow) => formatTargetRows(row, against)
  const targets = { ...(await describeRun(plan)), rows: [] as TargetRow[] }
  const details: { load: string; sides: readonly SideRounds[] }[] = []
  const about = `Medians of interleaved rounds of at least ${plan.seconds} s. Samsa ÷ ${against ?? 'Apache Kafka'} is the geometric mean of the rounds' ratios, with its 95 % confidence interval. A stall is a wait of another client over ${STALL_MS_MIN} ms, in any round.`
  process.stdout.write(`${about} ${await describeSetup()}.\n\n${markdownHead(TABLE_HEAD)}\n`)
  await measureTargets(plan, (load, sides) => {
    const row = buildTargetRow(load, against === undefined ? TARGETS.get(load) : undefined, sides)
    const { apache, before, samsa, sink, withoutNative } = sides
    targets.rows.push(row)
    details.push({
      load,
      sides: [apache, samsa, withoutNative, before, sink].filter((side) => side !== undefined),
    })
    process.stdout.write(`${formatRows(row).map(markdownRow).join('\n')}\n`)
    if (values.out !== undefined) writeJson(values.out, { targets, details })
  })
  // On a terminal, the rows so far are scattered among the progress lines.
  if (process.stdout.isTTY)
    progress(`\n${markdownTable([TABLE_HEAD, ...targets.rows.flatMap(formatRows)])}`)
  if (!values.record) return
  if (values.brief) recordRun('broker', { ...targets, ...readRecordedOperations() })
  else await recordWithOperations(targets)
}

function parseOptions(args: readonly string[]) {
  return parseArgs({
    args: [...args],
    options: {
      load: { type: 'string', default: '' },
      against: { type: 'string' },
      before: { type: 'string' },
      brief: { type: 'boolean', default: false },
      rounds: { type: 'string' },
      'rounds-max': { type: 'string' },
      minutes: { type: 'string', default: '50' },
      seconds: { type: 'string', default: '6' },
      gigabytes: { type: 'string', default: '2' },
      'warm-seconds': { type: 'string', default: '6' },
      'warm-seconds-max': { type: 'string', default: '120' },
      'one-variant': { type: 'boolean', default: false },
      'no-sink': { type: 'boolean', default: false },
      override: { type: 'string', short: 'o', multiple: true, default: [] },
      out: { type: 'string' },
      record: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  }).values
}

/** Validates the options, and then installs the brokers. */
async function preparePlan(values: ReturnType<typeof parseOptions>): Promise<TargetsPlan> {
  const all = [...TARGETS.keys()]
  const usual = values.brief ? all.filter((load) => !LOADS_NOT_IN_MANUAL.test(load)) : all
  const loads = values.load === '' ? usual : selectLoads(all, values.load)
  if (values.record && usual.some((load) => !loads.includes(load)))
    throw new Error('--record needs every load, because the manual shows one run: remove --load')
  if (values.record && values.against !== undefined)
    throw new Error('--record needs Apache Kafka, with which the manual compares: remove --against')
  const rounds = parseNumberOption('--rounds', values.rounds ?? '5', 1)
  const secondsMin = parseNumberOption('--warm-seconds', values['warm-seconds'], 0)
  const secondsMax = parseNumberOption('--warm-seconds-max', values['warm-seconds-max'], secondsMin)
  const plan = {
    loads,
    rounds,
    roundsMax: parseNumberOption(
      '--rounds-max',
      values['rounds-max'] ?? values.rounds ?? '20',
      rounds,
    ),
    deadlineMs: performance.now() + parseNumberOption('--minutes', values.minutes, 0) * 60_000,
    seconds: parseNumberOption('--seconds', values.seconds, 0.1),
    retainedBytes: parseNumberOption('--gigabytes', values.gigabytes, 0.1) * 1e9,
    warmUp: { secondsMin, secondsMax },
    hasSink: !values['no-sink'],
    fillsLogs: !values.brief,
    overrides: values.override,
  }
  checkFreeSpace(diskBytesMax(SIDES_MAX * plan.retainedBytes), '--gigabytes')
  const against =
    values.against === undefined ? undefined : await installOtherProgram(values.against)
  if (against === undefined) await apacheRelease()
  const before =
    values.before === undefined ? undefined : await installOtherProgram(values.before, '--before')
  const programs = [await samsaProgram()]
  const isOneVariant = values['one-variant'] || against !== undefined || before !== undefined
  if (!isOneVariant && programs[0]!.variant !== 'without native packages')
    programs.push(await samsaProgram('without native packages'))
  return { ...plan, against, before, programs }
}

async function recordWithOperations(run: object): Promise<void> {
  const operations = await measureOperations()
  const rows = operations.map((row) => formatRow(`${row.name}, ${row.unit}`, row).slice(0, 4))
  process.stdout.write(`\n${markdownTable([['', 'Samsa', 'Apache Kafka', 'ratio'], ...rows])}\n`)
  recordRun('broker', { ...run, operations })
}

/** Returns the recorded figures that are not loads, and the run in which they were measured. */
function readRecordedOperations(): object {
  const { command, commit, date, operations, operationsRun } = readRuns()['broker']!
  return { operations, operationsRun: operationsRun ?? { command, commit, date } }
}

async function describeRun({
  against,
  before,
  programs,
  retainedBytes,
  rounds,
  roundsMax,
  seconds,
}: TargetsPlan) {
  const { commit, nativePackages, variant } = programs[0]!
  return {
    command: describeCommand(),
    date: new Date().toISOString().slice(0, 10),
    commit,
    variant,
    nativePackages,
    apacheVersion: await usedApacheVersion(),
    against: against?.commit,
    before: before?.commit,
    cpu: cpus()[0]?.model.trim() ?? 'unknown',
    cores: cpus().length,
    kernel: release(),
    node: process.version,
    rounds,
    roundsMax,
    seconds,
    retainedGigabytes: retainedBytes / 1e9,
  }
}

function writeJson(path: string, value: unknown): void {
  writeFileSync(path, `${JSON.stringify(value, null, 2)}\n`)
}
