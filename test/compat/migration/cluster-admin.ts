import { createNodeDoors } from '@samsa/base/node'
import { Admin, type TopicDescription, valueOf } from '@samsa/client'
import {
  describeClusterApi,
  describeClusterRequest,
  metadataApi,
  metadataRequest,
} from '@samsa/protocol'
import { eventually } from '../../support/eventually.ts'
import { PlainClient } from '../../support/plain-client.ts'
import { logHashes } from '../support/log-hashes.ts'
import { HOST, type MixedCluster, type Seat } from './mixed-cluster.ts'

export const WAIT_MS_MAX = 60_000

/** With a client of its own, which knows no broker that has gone. */
export async function withAdmin<Value>(
  { brokers }: MixedCluster,
  use: (admin: Admin) => Promise<Value>,
): Promise<Value> {
  const { net, clock, random } = createNodeDoors()
  const bootstrap = brokers.map(({ port }) => ({ host: HOST, port }))
  const admin = new Admin({ net, clock, random, bootstrap, clientId: 'migration' })
  return use(admin).finally(() => admin.close())
}

/** On one connection to this very broker, or to this controller. */
export async function withClient<Value>(
  port: number,
  use: (client: PlainClient) => Promise<Value>,
): Promise<Value> {
  const client = await PlainClient.open({ host: HOST, port })
  return use(client).finally(() => client.close())
}

/** The active controller, once all these controllers name the same one, and it is one of them. */
export function activeController(controllers: readonly Seat[]): Promise<Seat> {
  const request = describeClusterRequest({ endpointType: 2 })
  const look = async (): Promise<Seat | undefined> => {
    const told = await Promise.all(
      controllers.map(({ port }) =>
        withClient(port + 1, (it) => it.ask(describeClusterApi, request)),
      ),
    )
    return controllers.find(({ id }) => told.every(({ controllerId }) => controllerId === id))
  }
  return eventually('the controllers agree on a leader', look, WAIT_MS_MAX)
}

interface PartitionState {
  readonly leaderId: number
  readonly replicaNodes: readonly number[]
  readonly isrNodes: readonly number[]
}

/** Waits until every broker says so of every partition. */
async function whenAllPartitions(
  { brokers }: MixedCluster,
  what: string,
  holds: (partition: PartitionState, topic: string) => boolean,
): Promise<void> {
  const request = metadataRequest({ topics: null })
  for (const { id, port } of brokers) {
    await withClient(port, (client) => {
      const look = async (): Promise<true | undefined> => {
        const { topics } = await client.ask(metadataApi, request)
        return (
          topics.every(({ name, partitions }) => partitions.every((it) => holds(it, name!))) ||
          undefined
        )
      }
      return eventually(`${what}, says broker ${id}`, look, WAIT_MS_MAX)
    })
  }
}

/** Every node that runs has the metadata that was committed before. */
export async function whenInformed(cluster: MixedCluster): Promise<void> {
  await withAdmin(cluster, async (admin) => {
    const { highWatermark } = await admin.describeQuorum()
    const look = async (): Promise<true | undefined> => {
      const { observers, voters } = await admin.describeQuorum()
      const current = [...voters, ...observers].filter((it) => it.logEndOffset >= highWatermark)
      return cluster.seats.every(({ id }) => current.some((it) => it.replicaId === id)) || undefined
    }
    await eventually('all nodes have the metadata', look, WAIT_MS_MAX)
  })
}

/** All nodes have the metadata, and all replicas are in sync. */
export async function whenWhole(cluster: MixedCluster): Promise<void> {
  await whenInformed(cluster)
  await whenAllPartitions(
    cluster,
    'all replicas are in sync',
    ({ isrNodes, leaderId, replicaNodes }) =>
      leaderId >= 0 && isrNodes.length === replicaNodes.length,
  )
}

/** Moves every partition, or those of the topics named, to these brokers, and makes the first one lead them. */
export async function placePartitions(
  cluster: MixedCluster,
  replicas: readonly number[],
  topics?: readonly string[],
): Promise<void> {
  const isLeftOut = (topic: string): boolean => topics?.includes(topic) === false
  await withAdmin(cluster, async (admin) => {
    const partitions = partitionsOf(await admin.listTopics()).filter((it) => !isLeftOut(it.topic))
    const moves = partitions.map((partition) => ({ ...partition, replicas }))
    for (const outcome of await admin.alterPartitionReassignments(moves)) valueOf(outcome)
    await whenAllPartitions(
      cluster,
      `partitions are in sync on ${replicas.join()}`,
      ({ isrNodes, replicaNodes }, topic) =>
        isLeftOut(topic) ||
        (replicaNodes.join() === replicas.join() && isrNodes.length === replicas.length),
    )
    for (const outcome of await admin.electPreferredLeaders(partitions)) valueOf(outcome)
  })
  await whenAllPartitions(
    cluster,
    `broker ${replicas[0]} leads`,
    ({ leaderId }, topic) => isLeftOut(topic) || leaderId === replicas[0],
  )
}

/** For a cluster of three brokers: this one leads every partition, or those of the topics named. */
export function leadBy(
  cluster: MixedCluster,
  leader: number,
  topics?: readonly string[],
): Promise<void> {
  const others = cluster.brokers.map(({ id }) => id).filter((id) => id !== leader)
  return placePartitions(cluster, [leader, ...others], topics)
}

/** Once nobody writes: waits until each partition is the same bytes on three brokers, and counts them. */
export async function whenReplicasEqual(cluster: MixedCluster): Promise<number> {
  const partitions = partitionsOf(await withAdmin(cluster, (admin) => admin.listTopics()))
  const directories = cluster.brokers.map(({ id }) => cluster.dataOf(id))
  for (const { topic, partition } of partitions) {
    const name = `${topic}-${partition}`
    await eventually(`the replicas of ${name} are equal`, async () => {
      const hashes = (await logHashes(directories)).get(name) ?? []
      return (hashes.length === 3 && new Set(hashes).size === 1) || undefined
    })
  }
  return partitions.length
}

function partitionsOf(topics: readonly TopicDescription[]) {
  return topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partition }) => ({ topic: name, partition })),
  )
}
