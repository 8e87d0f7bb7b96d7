import { setTimeout as delay } from 'node:timers/promises'
import { withAdmin } from '../cluster/clients.ts'
import { measureCpuSeconds } from '../cluster/clusters.ts'
import { growTo } from './many-partitions.ts'
import type { OperationsContext } from './operations-context.ts'

/** Time for followers to create their logs and for JIT compilation to finish. */
const SETTLE_MS = 10_000
/** The benchmark's goal for idle CPU use applies to nodes with up to this many partitions. */
const GOAL_PARTITIONS = 1000

/**
 * Measures the CPU use of the busiest node while no client is connected. Each node leads a third of the partitions
 * and follows the rest.
 */
export async function idle({
  cluster,
  idlePartitions,
  record,
  seconds,
}: OperationsContext): Promise<void> {
  for (const count of idlePartitions) {
    await withAdmin(cluster.bootstrap, (admin) => growTo(admin, count))
    await delay(SETTLE_MS)
    const cpuSeconds = await measureCpuSeconds(cluster, () => delay(seconds * 1000))
    record(
      `idle with ${count.toLocaleString('en')} partitions: % of a core, busiest node`,
      (100 * Math.max(...cpuSeconds)) / seconds,
      count <= GOAL_PARTITIONS ? { of: 'value', max: 3 } : undefined,
    )
  }
}
