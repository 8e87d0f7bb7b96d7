import { eventually } from '../../support/eventually.ts'
import { whenInformed, whenReplicasEqual, whenWhole } from './cluster-admin.ts'
import { Load } from './load.ts'
import type { MixedCluster, Program } from './mixed-cluster.ts'

/** Runs one step of a scene. What `work` gives is shown beside it; where it throws, the scene ends. */
export type Step = (what: string, work: () => Promise<string | void>) => Promise<void>

/** Gets a running cluster of Apache Kafka. */
export type Scene = (cluster: MixedCluster, step: Step) => Promise<void>

/** Apache Kafka's defaults of the features that Samsa has at level 0 only. */
const defaultLevels = [
  'group.version=1',
  'share.version=1',
  'streams.version=1',
  'transaction.version=2',
]

export function lowerFeatures(cluster: MixedCluster, step: Step): Promise<void> {
  const names = defaultLevels.map((level) => level.split('=')[0]!)
  return step('kafka-features disable', async () => {
    await cluster.tool('kafka-features', `disable --feature ${names.join(' --feature ')}`)
    await whenInformed(cluster)
    return names.join(', ')
  })
}

export function raiseFeatures(cluster: MixedCluster, step: Step): Promise<void> {
  return step('kafka-features upgrade', async () => {
    // Refused until the last controller that has come back has registered anew.
    const upgrade = `upgrade --feature ${defaultLevels.join(' --feature ')}`
    await eventually('the levels rise', () =>
      cluster.tool('kafka-features', upgrade).catch(() => undefined),
    )
    await whenInformed(cluster)
    return defaultLevels.join(', ')
  })
}

/** Stops a node, starts the program in its place, and waits until the next one may go. */
export function turnNode(
  cluster: MixedCluster,
  step: Step,
  id: number,
  program: Program,
): Promise<void> {
  return step(`node ${id} becomes ${program}`, async () => {
    await cluster.stop(id)
    await cluster.start(id, program)
    await whenWhole(cluster)
    await cluster.tool('kafka-metadata-quorum', 'describe --replication')
    await eventually('kafka-topics names no partition', async () => {
      const told = await cluster.tool('kafka-topics', '--describe --under-replicated-partitions')
      return !told.includes('Partition:') || undefined
    })
    return cluster.seats.map((seat) => cluster.programOf(seat.id)).join(' ')
  })
}

/** Clients work meanwhile; afterwards their history is judged, and the replicas are compared. */
export async function underLoad(
  cluster: MixedCluster,
  step: Step,
  work: (load: Load) => Promise<void>,
): Promise<void> {
  const figures = await Load.during(cluster, work)
  await step('history and committed offsets', () => Promise.resolve(figures))
  await compareReplicas(cluster, step)
}

export function compareReplicas(cluster: MixedCluster, step: Step): Promise<void> {
  return step(
    'replicas are the same bytes',
    async () => `${await whenReplicasEqual(cluster)} partitions`,
  )
}
