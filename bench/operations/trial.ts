import type { Cluster } from '../cluster/clusters.ts'
import type { Goal } from '../cluster/figures.ts'

/** One side's cluster, the sizes of the cases, and where their figures go. */
export interface Trial {
  readonly cluster: Cluster
  /** On the broker that is emptied. */
  readonly gigabytes: number
  /** Of each throttled move, and of each look at idle nodes. */
  readonly seconds: number
  /** Partitions of each idle node, ascending. */
  readonly idlePartitions: readonly number[]
  readonly failOverPartitions: number
  readonly note: (figure: string, value: number, goal?: Goal) => void
}
