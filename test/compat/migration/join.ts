import { placePartitions, whenWhole } from './cluster-admin.ts'
import { changeTopicThrough } from './forwarding.ts'
import type { Load } from './load.ts'
import type { MixedCluster, Program } from './mixed-cluster.ts'
import { lowerFeatures, type Scene, type Step, turnNode, underLoad } from './steps.ts'

/**
 * An empty Samsa broker joins a cluster with Apache Kafka controllers. The controllers then switch to Samsa, and an
 * empty Apache Kafka broker joins.
 */
export const join: Scene = (cluster, step) =>
  underLoad(cluster, step, async (load) => {
    await lowerFeatures(cluster, step)
    await fillNewBroker(cluster, step, load, 'Samsa')
    for (const { id } of cluster.controllers) await turnNode(cluster, step, id, 'Samsa')
    await fillNewBroker(cluster, step, load, 'Apache')
  })

async function fillNewBroker(
  cluster: MixedCluster,
  step: Step,
  load: Load,
  program: Program,
): Promise<void> {
  const others = cluster.brokers.slice(-2).map(({ id }) => id)
  await step(`an empty ${program} broker joins`, async () => {
    const seat = await cluster.addBroker(program)
    await whenWhole(cluster)
    await changeTopicThrough(cluster, seat, `through-${seat.id}`)
    return `node ${seat.id}; it forwards topic changes`
  })
  await step('  all partitions are reassigned to it as leader', async () => {
    const replicas = [cluster.brokers.at(-1)!.id, ...others]
    await placePartitions(cluster, replicas)
    await load.whenGoingOnUnder(program)
    return replicas.map((id) => cluster.programOf(id)).join(' ')
  })
}
