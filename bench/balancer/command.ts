import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs, promisify } from 'node:util'
import {
  applyMoves,
  checkGoals,
  type ClusterModel,
  type GoalName,
  isHardGoal,
  proposeNow,
} from '@samsa/reassignment'
import { describeMachine, markdownTable, writeSection } from '../compare/markdown.ts'
import { formatRow, mapSides, type Row, type Target } from '../connect/rows.ts'
import { parseNumberOption } from '../number-option.ts'
import { progress } from '../progress.ts'
import { RECORD_HELP, recordTable } from '../record.ts'
import { type ModelShape, randomModel } from './model.ts'

const USAGE = `usage: pnpm bench compare-balancer   (needs a JDK and SAMSA_CRUISE_CONTROL_CLASSPATH)
Runs Samsa's planner and Cruise Control's optimizer on the same random cluster, with Cruise Control's default goals
and thresholds. Each side then judges both results. Takes about ten minutes.
  --brokers N        (100)
  --replicas N       (300000)
  --placement KIND   uniform or skewed (uniform)
  --seed N           (1)
  --record           ${RECORD_HELP}
  --markdown FILE    write the table between its markers in FILE, or create FILE`

/** Cruise Control's `default.goals`. */
const goals: readonly GoalName[] = [
  'RackAwareGoal',
  'MinTopicLeadersPerBrokerGoal',
  'ReplicaCapacityGoal',
  'DiskCapacityGoal',
  'NetworkInboundCapacityGoal',
  'NetworkOutboundCapacityGoal',
  'CpuCapacityGoal',
  'ReplicaDistributionGoal',
  'PotentialNwOutGoal',
  'DiskUsageDistributionGoal',
  'NetworkInboundUsageDistributionGoal',
  'NetworkOutboundUsageDistributionGoal',
  'CpuUsageDistributionGoal',
  'TopicReplicaDistributionGoal',
  'LeaderReplicaDistributionGoal',
  'LeaderBytesInDistributionGoal',
]

/** Both sides first optimize a model of this share of the size, so that their code is compiled. */
const WARM_UP_SHARE = 0.2

interface Result {
  readonly cpuSeconds: number
  readonly after: ClusterModel
}

/** `pnpm bench compare-balancer`: compares Samsa's planner with Cruise Control's optimizer. */
export async function compareBalancer(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      brokers: { type: 'string', default: '100' },
      replicas: { type: 'string', default: '300000' },
      placement: { type: 'string', default: 'uniform' },
      seed: { type: 'string', default: '1' },
      markdown: { type: 'string' },
      record: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const { placement } = values
  if (placement !== 'uniform' && placement !== 'skewed')
    throw new Error(`--placement: unknown kind '${placement}'; choose uniform or skewed`)
  const classpath = process.env['SAMSA_CRUISE_CONTROL_CLASSPATH']
  if (classpath === undefined)
    throw new Error(
      "set SAMSA_CRUISE_CONTROL_CLASSPATH to Cruise Control's jars and their dependencies",
    )
  const shape = {
    placement,
    seed: parseNumberOption('--seed', values.seed, 0),
    brokers: parseNumberOption('--brokers', values.brokers, 10),
    replicas: parseNumberOption('--replicas', values.replicas, 1000),
  } as const
  const rows = await compare(shape, classpath)
  const size = `${shape.brokers} brokers and ${shape.replicas.toLocaleString('en-US')} replicas`
  const text = `${markdownTable(rows)}\n\n${size}, ${placement} placement; ${describeMachine()}.`
  process.stdout.write(`${text}\n`)
  if (values.markdown !== undefined)
    writeSection(values.markdown, `compare-balancer ${placement}`, text)
  if (values.record) await recordTable('balancer', rows)
}

async function compare(shape: ModelShape, classpath: string): Promise<readonly Row[]> {
  const model = randomModel(shape)
  const warmUp = randomModel({ ...shape, replicas: shape.replicas * WARM_UP_SHARE })
  progress("Running Samsa's planner")
  planWithSamsa(warmUp)
  const samsa = planWithSamsa(model)
  progress("Running Cruise Control's optimizer")
  const results = { samsa, apache: await planWithCruiseControl(classpath, warmUp, model) }
  progress('Cruise Control judges both results')
  const judged = {
    samsa: await runCruiseControl<GoalName[]>(classpath, 'judge', [results.samsa.after]),
    apache: await runCruiseControl<GoalName[]>(classpath, 'judge', [results.apache.after]),
  }
  const checked = mapSides(results, ({ after }) =>
    checkGoals(after, goals).flatMap((it) => (it.violation === undefined ? [] : it.goal)),
  )
  const broken = [...judged.samsa, ...checked.samsa].find(isHardGoal)
  if (broken !== undefined) throw new Error(`Samsa's proposal violates the hard goal ${broken}`)
  progress(`Violated, as judged by Cruise Control: ${JSON.stringify(judged)}`)
  progress(`Violated, as judged by Samsa: ${JSON.stringify(checked)}`)
  const copied = mapSides(results, ({ after }) => copiesBetween(model, after))
  const noMore: Target = ['≤', 1]
  return [
    ['Measurement', 'Samsa', 'Cruise Control', 'Ratio', 'Target'],
    formatRow(
      'CPU seconds',
      mapSides(results, (it) => it.cpuSeconds),
      ['≤', 0.1],
    ),
    formatRow(
      'Replicas moved',
      mapSides(copied, (it) => it.length),
    ),
    formatRow(
      'GB moved',
      mapSides(copied, (it) => it.reduce((sum, bytes) => sum + bytes, 0) / 1e9),
      noMore,
    ),
    violationRow('Cruise Control', judged.samsa.length, judged.apache.length),
    violationRow('Samsa', checked.samsa.length, checked.apache.length),
  ]
}

function violationRow(judge: string, samsa: number, cruiseControl: number): Row {
  const target = `no more: ${samsa <= cruiseControl ? 'met' : 'missed'}`
  return [
    `Soft goals left violated, as judged by ${judge}`,
    `${samsa}`,
    `${cruiseControl}`,
    '',
    target,
  ]
}

/** Returns the size of each replica that is new in `after`. */
function copiesBetween(before: ClusterModel, after: ClusterModel): readonly number[] {
  return before.partitions.flatMap(({ replicas, sizeBytes }, index) =>
    after.partitions[index]!.replicas.filter((id) => !replicas.includes(id)).map(() => sizeBytes),
  )
}

function planWithSamsa(model: ClusterModel): Result {
  const before = process.cpuUsage()
  const { moves } = proposeNow(model, { operation: { kind: 'rebalance' }, goals })
  const { user, system } = process.cpuUsage(before)
  return { cpuSeconds: (user + system) / 1e6, after: applyMoves(model, moves) }
}

async function planWithCruiseControl(
  classpath: string,
  warmUp: ClusterModel,
  model: ClusterModel,
): Promise<Result> {
  const { cpuSeconds, assignments } = await runCruiseControl<{
    cpuSeconds: number
    assignments: number[][]
  }>(classpath, 'optimize', [warmUp, model])
  const partitions = model.partitions.map((partition, index) => {
    const replicas = assignments[index]!
    return { ...partition, replicas, isr: replicas, leader: replicas[0]! }
  })
  return { cpuSeconds, after: { ...model, partitions } }
}

async function runCruiseControl<Output>(
  classpath: string,
  mode: 'optimize' | 'judge',
  models: readonly ClusterModel[],
): Promise<Output> {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-balancer-'))
  try {
    const paths = models.map((model, index) => {
      const path = join(directory, `${index}.json`)
      writeFileSync(path, JSON.stringify(model))
      return path
    })
    const source = join(import.meta.dirname, 'CruiseControlRun.java')
    const argv = ['-Xmx4g', '-cp', classpath, source, mode, goals.join(), ...paths]
    const { stdout } = await promisify(execFile)('java', argv, { maxBuffer: Infinity })
    return JSON.parse(stdout) as Output
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}
