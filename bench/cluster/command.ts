import { parseArgs } from 'node:util'
import { describeSetup, writeSection } from '../compare/markdown.ts'
import { runTool } from '../compare/run-tool.ts'
import { openClusterLoad, waitForIdleDisk } from '../loads/load-side.ts'
import { checkRoomForRound, warmUpSide } from '../loads/rounds.ts'
import {
  describeWarmUp,
  parseWarmUpLimits,
  type WarmUp,
  type WarmUpLimits,
  warmUntilSteady,
} from '../loads/warm-up.ts'
import type { LoadStats } from '../saturate/load-stats.ts'
import { residentMegabytesOf } from '../saturate/process-stats.ts'
import { assignRoundRobin, withTopic } from './clients.ts'
import {
  type BenchCluster,
  NODE_IDS,
  startApacheCluster,
  startSamsaCluster,
  withCleanUp,
} from './clusters.ts'
import { freezeLeader, killLeader } from './fail-over.ts'
import { Measurements } from './figures.ts'
import { produceAtFixedRate } from './fixed-rate.ts'
import { createManyTopics } from './many-topics.ts'

const USAGE = `usage: pnpm bench compare-cluster [load] [fail-over] [topics]
Compares three-node clusters of Samsa and Apache Kafka (three replicas, acks=all). All parts take about 25 minutes.
  --rounds N         number of rounds (3)
  --kills N          leader kills per case for Samsa; Apache Kafka gets one per round (20)
  --seconds N        duration of each load in each round (10)
  --warm-seconds N   shortest warm-up of each cluster, divided among the two loads; 0 for none (60)
  --warm-seconds-max N   longest warm-up under one load, if the cluster keeps getting faster (180)
  --alone            measure only Samsa
  --markdown FILE    write the tables between their markers in FILE`

interface ClusterBenchPlan {
  readonly starts: readonly (() => Promise<BenchCluster>)[]
  readonly rounds: number
  readonly kills: number
  readonly seconds: number
  readonly warmUp: WarmUpLimits
}

/** Load before each saturated measurement, while the connections' buffers grow. */
const LEAD_IN_SECONDS = 0.5
const ASSIGNMENT = assignRoundRobin(NODE_IDS, 12, 3)
const parts = new Map([
  ['load', compareLoad],
  ['fail-over', compareFailOver],
  ['topics', compareTopics],
])

/** `pnpm bench compare-cluster`: runs the selected benchmarks on three-node clusters and prints one table for each. */
export async function compareCluster(args: readonly string[]): Promise<void> {
  const { positionals, values } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      rounds: { type: 'string', default: '3' },
      kills: { type: 'string', default: '20' },
      seconds: { type: 'string', default: '10' },
      'warm-seconds': { type: 'string', default: '60' },
      'warm-seconds-max': { type: 'string', default: '180' },
      alone: { type: 'boolean', default: false },
      markdown: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  if (positionals.some((name) => !parts.has(name))) throw new Error(USAGE)
  const plan = {
    starts: values.alone ? [startSamsaCluster] : [startApacheCluster, startSamsaCluster],
    rounds: Number(values.rounds),
    kills: Number(values.kills),
    seconds: Number(values.seconds),
    warmUp: parseWarmUpLimits(values, 2),
  }
  for (const [name, compare] of parts) {
    if (positionals.length > 0 && !positionals.includes(name)) continue
    const figures = new Measurements()
    await compare(plan, figures)
    const text = `${figures.table()}\n\n${await describeSetup()}.`
    process.stdout.write(`${text}\n\n`)
    if (values.markdown !== undefined) writeSection(values.markdown, `cluster ${name}`, text)
  }
}

function compareLoad(
  { rounds, seconds, starts, warmUp }: ClusterBenchPlan,
  figures: Measurements,
): Promise<void> {
  checkRoomForRound(seconds)
  return withCleanUp(async (clusters) => {
    for (const start of starts) clusters.push(await start())
    for (const cluster of clusters) await warmUpCluster(cluster, warmUp, figures)
    for (let round = 0; round < rounds; round++) {
      for (const cluster of round % 2 === 0 ? clusters : clusters.toReversed()) {
        const { name } = cluster
        const saturated = await openClusterLoad(cluster).run(seconds, LEAD_IN_SECONDS)
        figures.add(name, 'saturated: MB/s', saturated.megabytesPerSecond)
        figures.add(name, 'saturated: CPU s/GB, all nodes', saturated.serverCpuSecondsPerGigabyte!)
        if (!cluster.isJvm)
          figures.add(
            name,
            'saturated: CPU s/GB, main threads',
            saturated.mainThreadCpuSecondsPerGigabyte!,
          )
        figures.add(name, 'saturated: p99 ms', saturated.latencyP99Ms)
        figures.add(
          name,
          'resident MB of the largest node after the load',
          Math.max(...cluster.pids().map(residentMegabytesOf)),
        )
        const latencies = await runAtFixedRate(cluster, seconds)
        figures.add(name, '5,000 records/s: p50 ms', latencies.quantile(0.5))
        figures.add(name, '5,000 records/s: p99 ms', latencies.quantile(0.99))
        figures.add(name, '5,000 records/s: max ms', latencies.quantile(1))
      }
    }
  })
}

async function runAtFixedRate(cluster: BenchCluster, seconds: number): Promise<LoadStats> {
  const { bootstrap } = cluster
  const latencies = await withTopic(bootstrap, ASSIGNMENT, ({ name }) =>
    produceAtFixedRate(bootstrap, name, seconds),
  )
  await waitForIdleDisk(cluster.dataDirectories)
  return latencies
}

async function warmUpCluster(
  cluster: BenchCluster,
  limits: WarmUpLimits,
  figures: Measurements,
): Promise<void> {
  const record = (load: string, warmUp: WarmUp): void =>
    figures.addNote(`Warm-up of ${cluster.name}, ${load}: ${describeWarmUp(warmUp)}.`)
  record('saturated', await warmUpSide('saturated', openClusterLoad(cluster), limits))
  // At a fixed rate, a cluster that is still warming up shows in its falling latency.
  const runWindow = async (seconds: number): Promise<number> =>
    1000 / (await runAtFixedRate(cluster, seconds)).quantile(0.5)
  const load = '5,000 records/s'
  record(load, await warmUntilSteady(`${load}: ${cluster.name}`, cluster.pids(), limits, runWindow))
}

async function compareFailOver(
  { kills, rounds, starts }: ClusterBenchPlan,
  figures: Measurements,
): Promise<void> {
  for (const start of starts) {
    await withCleanUp(async (clusters) => {
      const cluster = await start()
      clusters.push(cluster)
      for (const leader of ['other node', 'active controller'] as const) {
        const label = leader === 'other node' ? 'leader' : 'leader and active controller'
        for (let round = 0; round < rounds; round++) {
          figures.add(
            cluster.name,
            `${label} frozen: ms until replaced`,
            await freezeLeader(cluster, leader),
          )
        }
        for (let kill = 0; kill < (start === startSamsaCluster ? kills : rounds); kill++) {
          figures.add(
            cluster.name,
            `${label} killed: ms until produce resumes`,
            await killLeader(cluster, leader),
          )
        }
      }
    })
  }
}

/**
 * Measures topic creation on new clusters in each round. Their data is kept until the end, because ext4 creates
 * files slowly for a while after many were deleted.
 */
async function compareTopics(
  { rounds, starts }: ClusterBenchPlan,
  figures: Measurements,
): Promise<void> {
  const runs = Array.from({ length: rounds }, () => starts).flat()
  await withCleanUp(async (clusters) => {
    for (const start of runs) {
      const cluster = await start()
      clusters.push(cluster)
      const { createdMs, leadersReadyMs, writtenMs } = await createManyTopics(cluster.bootstrap)
      figures.add(cluster.name, 'CreateTopics completed, s', createdMs / 1000)
      figures.add(cluster.name, 'all leaders ready, s', leadersReadyMs / 1000)
      figures.add(cluster.name, 'one record committed in each partition, s', writtenMs / 1000)
      await cluster.kill()
      await runTool('sync', [])
    }
  })
}
