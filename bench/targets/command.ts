import { writeFileSync } from 'node:fs'
import { cpus, release } from 'node:os'
import { parseArgs } from 'node:util'
import { startApacheCluster, startSamsaCluster, withCleanUp } from '../cluster/clusters.ts'
import { apacheRelease } from '../compare/apache-release.ts'
import { describeSetup, markdownHead, markdownRow, markdownTable } from '../compare/markdown.ts'
import { type SamsaProgram, samsaProgram } from '../compare/samsa-program.ts'
import { formatRow } from '../connect/rows.ts'
import { openClusterLoad } from '../loads/load-side.ts'
import { openNamedLoad, selectLoads } from '../loads/named-loads.ts'
import {
  checkRoomForRound,
  measureInterleaved,
  type RoundsPlan,
  type SideRounds,
  summarize,
} from '../loads/rounds.ts'
import { parseNumberOption } from '../number-option.ts'
import { progress } from '../progress.ts'
import { describeCommand, RECORD_HELP, recordRun } from '../record.ts'
import { STALL_MS_MIN } from '../saturate/stall-probe.ts'
import { withSecuredBrokers } from '../security/secured-brokers.ts'
import { measureOperations } from './operations.ts'
import { CLUSTER_LOAD, formatTargetRows, TABLE_HEAD, type TargetRow, TARGETS } from './targets.ts'

/** Three JVMs that share the machine's cores compile their code this much more slowly than one. */
const CLUSTER_WARM_UP_FACTOR = 3

const USAGE = `usage: pnpm bench compare-targets
Measures Samsa, with and without its native packages, and a warm Apache Kafka at saturation, and checks the ratios
against Samsa's targets. Takes about 20 minutes; about 10 with --one-variant --seconds 2 --warm-seconds-max 40.
  --load REGEX          run only the loads whose name matches: ${[...TARGETS.keys()].join(', ')}
  --rounds N            interleaved rounds (5)
  --seconds N           measured time in each round (3)
  --warm-seconds N      shortest warm-up of each broker under each load (6)
  --warm-seconds-max N  longest warm-up, if the rate keeps rising (60); both are ${CLUSTER_WARM_UP_FACTOR} times as long for three nodes
  --one-variant         do not also measure Samsa without its native packages
  -o KEY=VALUE          a server property for all brokers; repeatable
  --out FILE            write the table and every round to FILE as JSON, after each load
  --record              also measure start time, memory, failover and topic creation (8 minutes), and
                        ${RECORD_HELP}`

interface TargetsPlan extends RoundsPlan {
  readonly loads: readonly string[]
  readonly programs: readonly SamsaProgram[]
  readonly overrides: readonly string[]
}

/** Receives a load's results: Apache Kafka's first, and then those of each build of Samsa. */
type Report = (load: string, sides: readonly SideRounds[]) => void

/** `pnpm bench compare-targets`: prints each load's rows as soon as the load has finished. */
export async function compareTargets(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      load: { type: 'string', default: '' },
      rounds: { type: 'string', default: '5' },
      seconds: { type: 'string', default: '3' },
      'warm-seconds': { type: 'string', default: '6' },
      'warm-seconds-max': { type: 'string', default: '60' },
      'one-variant': { type: 'boolean', default: false },
      override: { type: 'string', short: 'o', multiple: true, default: [] },
      out: { type: 'string' },
      record: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const loads = selectLoads([...TARGETS.keys()], values.load)
  if (values.record && loads.length < TARGETS.size)
    throw new Error('--record needs every load, because the manual shows one run: remove --load')
  const rounds = parseNumberOption('--rounds', values.rounds, 1)
  const seconds = parseNumberOption('--seconds', values.seconds, 0.1)
  const secondsMin = parseNumberOption('--warm-seconds', values['warm-seconds'], 0)
  const secondsMax = parseNumberOption('--warm-seconds-max', values['warm-seconds-max'], secondsMin)
  checkRoomForRound(seconds)
  await apacheRelease()
  const programs = [await samsaProgram()]
  if (!values['one-variant'] && programs[0]!.variant !== 'without native packages')
    programs.push(await samsaProgram('without native packages'))
  const warmUp = { secondsMin, secondsMax }
  const plan = { loads, programs, rounds, seconds, warmUp, overrides: values.override }
  const targets = { ...(await describeRun(plan)), rows: [] as TargetRow[] }
  const details: { load: string; sides: readonly SideRounds[] }[] = []
  const about = `Medians of ${rounds} interleaved rounds of ${seconds} s, with Samsa ÷ Apache Kafka and its target. A stall is a wait of another client over ${STALL_MS_MIN} ms, in any round.`
  process.stdout.write(`${about} ${await describeSetup()}.\n\n${markdownHead(TABLE_HEAD)}\n`)
  const report: Report = (load, sides) => {
    const [apache, samsa, withoutNative] = sides.map(summarize)
    const row = { load, targets: TARGETS.get(load), apache: apache!, samsa: samsa!, withoutNative }
    targets.rows.push(row)
    details.push({ load, sides })
    process.stdout.write(`${formatTargetRows(row).map(markdownRow).join('\n')}\n`)
    if (values.out !== undefined) writeJson(values.out, { targets, details })
  }
  await measureSingleBrokers(plan, report)
  if (loads.includes(CLUSTER_LOAD)) await measureClusters(plan, report)
  // On a terminal, the rows so far are scattered among the progress lines.
  if (process.stdout.isTTY)
    progress(`\n${markdownTable([TABLE_HEAD, ...targets.rows.flatMap(formatTargetRows)])}`)
  if (values.record) await recordWithOperations(targets)
}

async function recordWithOperations(run: object): Promise<void> {
  const operations = await measureOperations()
  const rows = operations.map((row) => formatRow(`${row.name}, ${row.unit}`, row).slice(0, 4))
  process.stdout.write(`\n${markdownTable([['', 'Samsa', 'Apache Kafka', 'ratio'], ...rows])}\n`)
  recordRun('broker', { ...run, operations })
}

async function measureSingleBrokers(plan: TargetsPlan, report: Report): Promise<void> {
  const loads = plan.loads.filter((load) => load !== CLUSTER_LOAD)
  if (loads.length === 0) return
  const samsas = plan.programs.map((program) => ({ name: `Samsa ${program.variant}`, program }))
  await withSecuredBrokers(
    { sides: ['apache', ...samsas], overrides: plan.overrides },
    async (brokers) => {
      for (const load of loads)
        report(load, await measureInterleaved(load, await openNamedLoad(load, brokers), plan))
    },
  )
}

function measureClusters(plan: TargetsPlan, report: Report): Promise<void> {
  const warmUp = {
    secondsMin: CLUSTER_WARM_UP_FACTOR * plan.warmUp.secondsMin,
    secondsMax: CLUSTER_WARM_UP_FACTOR * plan.warmUp.secondsMax,
  }
  return withCleanUp(async (clusters) => {
    progress('starting three nodes of Apache Kafka')
    clusters.push(await startApacheCluster(plan.overrides))
    for (const program of plan.programs) {
      const name = `Samsa ${program.variant}`
      progress(`starting three nodes of ${name}`)
      clusters.push({ ...(await startSamsaCluster(undefined, plan.overrides, program)), name })
    }
    const sides = clusters.map(openClusterLoad)
    report(CLUSTER_LOAD, await measureInterleaved(CLUSTER_LOAD, sides, { ...plan, warmUp }))
  })
}

async function describeRun({ programs, rounds, seconds }: TargetsPlan) {
  const { commit, nativePackages, variant } = programs[0]!
  return {
    command: describeCommand(),
    date: new Date().toISOString().slice(0, 10),
    commit,
    variant,
    nativePackages,
    apacheVersion: (await apacheRelease()).version,
    cpu: cpus()[0]?.model.trim() ?? 'unknown',
    cores: cpus().length,
    kernel: release(),
    node: process.version,
    rounds,
    seconds,
  }
}

function writeJson(path: string, value: unknown): void {
  writeFileSync(path, `${JSON.stringify(value, null, 2)}\n`)
}
