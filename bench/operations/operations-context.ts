import type { BenchCluster } from '../cluster/clusters.ts'
import type { Goal } from '../cluster/figures.ts'

/** The inputs of a benchmark case: the cluster, the size parameters, and the callback that records results. */
export interface OperationsContext {
  readonly cluster: BenchCluster
  /** Amount of data on the broker that the benchmark empties by reassigning its partitions. */
  readonly gigabytes: number
  /** Duration of each throttled reassignment and each idle measurement. */
  readonly seconds: number
  /** Partition counts per node for the idle measurement, in ascending order. */
  readonly idlePartitions: readonly number[]
  readonly failOverPartitions: number
  readonly record: (figure: string, value: number, goal?: Goal) => void
}
