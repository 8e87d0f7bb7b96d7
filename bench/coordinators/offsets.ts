import { type ClientConnection, type KnownTopic, valueOf } from '@samsa/client'
import {
  CONSUMER_OFFSETS,
  offsetCommitApi,
  offsetCommitRequest,
  offsetCommitRequestTopic,
  offsetCommitRequestTopicPartition,
  offsetFetchApi,
  offsetFetchRequest,
  offsetFetchRequestGroup,
  partitionForGroup,
} from '@samsa/protocol'
import { eventually } from '@samsa/test/eventually'
import { whenInSync, withAdmin } from '../cluster/clients.ts'
import { measureCpuSeconds } from '../cluster/clusters.ts'
import {
  Connections,
  type CoordinatorsContext,
  quantile,
  retryWhileLoading,
  ROUNDS,
  runLoops,
  send,
  sum,
} from './context.ts'

const COMMITTERS = 64
const COMMIT_PARTITIONS = 10
const TAKEOVER_GROUPS = 1000

function commit(
  connection: ClientConnection,
  groupId: string,
  { name, topicId }: KnownTopic,
  length: number,
): Promise<void> {
  const partitions = Array.from({ length }, (_, partitionIndex) =>
    offsetCommitRequestTopicPartition({ partitionIndex, committedOffset: 1n }),
  )
  const topics = [offsetCommitRequestTopic({ name, topicId, partitions })]
  const request = offsetCommitRequest({ groupId, topics })
  return retryWhileLoading('OffsetCommit', async () => {
    const response = await send(connection, offsetCommitApi, request)
    return response.topics[0]!.partitions[0]!.errorCode
  })
}

/** Each group has its own connection and one commit in flight, like a consumer that calls `commitSync`. */
export async function measureCommits(context: CoordinatorsContext): Promise<void> {
  const { cluster, record, seconds, warmSeconds, wideTopic } = context
  await using connections = new Connections(cluster)
  const groupIds = Array.from({ length: COMMITTERS }, (_, index) => `committer-${index}`)
  const addresses = await connections.findCoordinators(groupIds)
  const opened = await Promise.all(addresses.map((address) => connections.open(address)))
  const latenciesMs: number[] = []
  const steps = groupIds.map((groupId, index) => async () => {
    const startMs = performance.now()
    await commit(opened[index]!, groupId, wideTopic, COMMIT_PARTITIONS)
    latenciesMs.push(performance.now() - startMs)
  })
  await runLoops(warmSeconds, steps)
  for (let round = 0; round < ROUNDS; round++) {
    latenciesMs.length = 0
    let rate = 0
    const cpu = await measureCpuSeconds(
      cluster,
      async () => (rate = await runLoops(seconds, steps)),
    )
    record('offset commits: requests/s', rate, { of: 'ratio', min: 1.5 })
    record('offset commits: p99 ms', quantile(latenciesMs, 0.99))
    record('offset commits: longest ms', quantile(latenciesMs, 1))
    record('offset commits: broker CPU ms each', (1000 * sum(cpu)) / latenciesMs.length)
  }
}

/**
 * Moves the leadership of a `__consumer_offsets` partition that holds a million offsets, and measures the time until
 * the new coordinator serves them. It uses an election instead of a kill, so that failure detection is not counted.
 */
export async function measureTakeover({
  cluster,
  record,
  wideTopic,
}: CoordinatorsContext): Promise<void> {
  await using connections = new Connections(cluster)
  await connections.findCoordinators(['any'])
  await withAdmin(cluster.bootstrap, async (admin) => {
    const { partitions } = await whenInSync(admin, CONSUMER_OFFSETS)
    const groupIds: string[] = []
    for (let index = 0; groupIds.length < TAKEOVER_GROUPS; index++) {
      const groupId = `stored-${index}`
      if (partitionForGroup(groupId, partitions.length) === 0) groupIds.push(groupId)
    }
    const probe = groupIds.at(-1)!
    let [address] = await connections.findCoordinators([probe])
    const first = await connections.open(address!)
    for (const groupId of groupIds)
      await commit(first, groupId, wideTopic, wideTopic.partitions.length)

    const target = { topic: CONSUMER_OFFSETS, partition: 0 }
    let replicas = [...partitions[0]!.replicas]
    // Rounds with a negative number are a warm-up, in which each node becomes the coordinator once.
    for (let round = -replicas.length; round < ROUNDS; round++) {
      replicas = [...replicas.slice(1), replicas[0]!]
      for (const outcome of await admin.alterPartitionReassignments([{ ...target, replicas }]))
        valueOf(outcome)
      await whenInSync(admin, CONSUMER_OFFSETS)
      const startMs = performance.now()
      for (const outcome of await admin.electPreferredLeaders([target])) valueOf(outcome)
      address = await eventually('the coordinator has moved', async () => {
        const [found] = await connections.findCoordinators([probe])
        return found === address ? undefined : found
      })
      await fetchAll(await connections.open(address), probe, wideTopic)
      if (round < 0) continue
      record('takeover of 1,000,000 offsets: ms', performance.now() - startMs, {
        of: 'ratio',
        max: 1,
      })
    }
  })
}

function fetchAll(connection: ClientConnection, groupId: string, topic: KnownTopic): Promise<void> {
  const request = offsetFetchRequest({
    groups: [offsetFetchRequestGroup({ groupId, topics: null })],
  })
  return retryWhileLoading('OffsetFetch', async () => {
    const { errorCode, topics } = (await send(connection, offsetFetchApi, request)).groups[0]!
    if (errorCode === 0 && topics[0]?.partitions.length !== topic.partitions.length) {
      throw new Error(`the new coordinator has lost offsets of ${groupId}`)
    }
    return errorCode
  })
}
