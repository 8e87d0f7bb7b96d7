import { setTimeout as delay } from 'node:timers/promises'
import { withAdmin } from '../cluster/clients.ts'
import { cpuSecondsDuring } from '../cluster/clusters.ts'
import { growTo } from './many-partitions.ts'
import type { Trial } from './trial.ts'

/** Followers make their logs, and compilers finish their work. */
const SETTLE_MS = 10_000
/** The goal is for nodes of this size. */
const GOAL_PARTITIONS = 1000

/** What the busiest node uses while no client is connected. Each leads a third of the partitions and follows the rest. */
export async function idle({ cluster, idlePartitions, note, seconds }: Trial): Promise<void> {
  for (const count of idlePartitions) {
    await withAdmin(cluster.bootstrap, (admin) => growTo(admin, count))
    await delay(SETTLE_MS)
    const cpuSeconds = await cpuSecondsDuring(cluster, () => delay(seconds * 1000))
    note(
      `idle with ${count.toLocaleString('en')} partitions: % of a core, busiest node`,
      (100 * Math.max(...cpuSeconds)) / seconds,
      count <= GOAL_PARTITIONS ? { of: 'value', max: 3 } : undefined,
    )
  }
}
