import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  type BenchCluster,
  startApacheCluster,
  startSamsaCluster,
  withCleanUp,
} from '../cluster/clusters.ts'
import { freezeLeader, killLeader } from '../cluster/fail-over.ts'
import { createManyTopics } from '../cluster/many-topics.ts'
import { runTool } from '../compare/run-tool.ts'
import { type BySide, mapSides } from '../connect/rows.ts'
import { median } from '../median.ts'
import { progress } from '../progress.ts'
import { measureCleanStarts } from '../starts/command.ts'

const ROUNDS = 3
const PARTITIONS = 2000

/** A duration or a size, so lower is better. */
export interface OperationRow extends BySide<number> {
  readonly name: string
  readonly unit: 's' | 'MB'
}

/** Measures the rows of the performance page that are not loads: start time, memory, failover and topic creation. */
export async function measureOperations(): Promise<readonly OperationRow[]> {
  const folder = mkdtempSync(join(tmpdir(), 'samsa-starts-'))
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
  const { clean, idleMegabytes } = await measureCleanStarts(folder, ROUNDS, PARTITIONS)
  const rows: OperationRow[] = [
    inSeconds('Start time, 2,000 partitions', mapSides(clean.start, median)),
    {
      name: 'Idle memory (RSS)',
      unit: 'MB',
      ...mapSides(idleMegabytes, (each) => Math.round(median(each))),
    },
  ]
  // Both clusters' data is kept until the end, because ext4 creates files slowly after many were deleted.
  await withCleanUp(async (clusters) => {
    const measure = (cluster: BenchCluster) => {
      clusters.push(cluster)
      return measureCluster(cluster)
    }
    const apache = await measure(await startApacheCluster())
    const samsa = await measure(await startSamsaCluster())
    for (const [name, ms] of samsa)
      rows.push(inSeconds(name, { samsa: ms, apache: apache.get(name)! }))
  })
  return rows
}

function inSeconds(name: string, durationsMs: BySide<number>): OperationRow {
  return { name, unit: 's', ...mapSides(durationsMs, (ms) => Math.round(ms) / 1000) }
}

/** Returns durations in milliseconds by their row's name. Kills the cluster, so that the next one runs alone. */
async function measureCluster(cluster: BenchCluster): Promise<ReadonlyMap<string, number>> {
  const killedMs: number[] = []
  const frozenMs: number[] = []
  for (let round = 1; round <= ROUNDS; round++) {
    progress(`failover: ${cluster.name}: ${round}/${ROUNDS}`)
    killedMs.push(await killLeader(cluster, 'other node'))
    frozenMs.push(await freezeLeader(cluster, 'other node'))
  }
  progress(`creating 10,000 partitions: ${cluster.name}`)
  const { createdMs, leadersReadyMs } = await createManyTopics(cluster.bootstrap)
  await cluster.kill()
  await runTool('sync', [])
  return new Map([
    ['Failover after the leader is killed', median(killedMs)],
    ['Failover after the leader freezes', median(frozenMs)],
    ['10,000 new partitions: CreateTopics has responded', createdMs],
    ['10,000 new partitions: all have a serving leader', leadersReadyMs],
  ])
}
