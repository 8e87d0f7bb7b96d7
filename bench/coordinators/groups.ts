import { setTimeout as delay } from 'node:timers/promises'
import { eventually } from '@samsa/test/eventually'
import { assignRoundRobin, OPERATION_MS_MAX, withTopic } from '../cluster/clients.ts'
import { measureCpuSeconds, NODE_IDS } from '../cluster/clusters.ts'
import { Connections, type CoordinatorsContext, ROUNDS, sum } from './context.ts'
import {
  type BenchMember,
  classicMembers,
  type MemberFactory,
  newConsumerMember,
} from './members.ts'

const IDLE_GROUPS = 10_000
/** The benchmark's idle group members share connections, so that it stays within the default limit on open files. */
const CONNECTIONS_PER_NODE = 100
/** The Java consumer's default `heartbeat.interval.ms`. */
const CLASSIC_HEARTBEAT_MS = 3000
/**
 * Joining members send heartbeats this often, so that the benchmark measures the coordinator's speed and not how long
 * members take to notice a rebalance.
 */
const JOINING_HEARTBEAT_MS = 200
/**
 * The period over which the group members' first requests are staggered. It is a multiple of the heartbeat intervals of
 * both group protocols, so that later heartbeats stay evenly spread.
 */
const SPREAD_MS = 15_000

/**
 * Keeps the group members running until the callback has finished. Their first requests are staggered over `spreadMs`.
 */
export async function withRunning(
  members: readonly Pick<BenchMember, 'step'>[],
  spreadMs: number,
  use: () => Promise<unknown>,
): Promise<void> {
  let isRunning = true
  const loops = members.map(async (member, index) => {
    let delayMs = (spreadMs * index) / members.length
    for (;;) {
      if (delayMs > 0) await delay(delayMs, undefined, { ref: false })
      if (!isRunning) return
      delayMs = await member.step()
    }
  })
  try {
    await Promise.race([use(), Promise.all(loops)])
  } finally {
    isRunning = false
  }
}

/** Starts as many group members as there are partitions, all at once, and measures the time until each owns one. */
export async function measureJoins({
  cluster,
  record,
  wideTopic,
}: CoordinatorsContext): Promise<void> {
  const protocols = { classic: classicMembers(JOINING_HEARTBEAT_MS), consumer: newConsumerMember }
  const { length } = wideTopic.partitions
  for (const [protocol, newMember] of Object.entries(protocols)) {
    // Each round uses a new group, and the first round is a warm-up. These suffixes give the group IDs the same
    // hash, so all the groups have the same coordinator.
    for (const [round, suffix] of ['AaAa', 'AaBB', 'BBAa', 'BBBB'].slice(0, ROUNDS + 1).entries()) {
      await using connections = new Connections(cluster)
      const groupId = `joining-${protocol}-${suffix}`
      const [address] = await connections.findCoordinators([groupId])
      const members: BenchMember[] = []
      while (members.length < length) {
        members.push(newMember(await connections.open(address!), groupId, wideTopic.name))
      }
      const isBalanced = (): true | undefined =>
        new Set(members.flatMap(({ partition }) => partition ?? [])).size === length || undefined
      const startMs = performance.now()
      await withRunning(members, 0, () =>
        eventually('every member has a partition', isBalanced, OPERATION_MS_MAX),
      )
      if (round === 0) continue
      record(`1,000 members join, ${protocol} protocol: ms`, performance.now() - startMs, {
        of: 'ratio',
        max: 1,
      })
    }
  }
}

/** Measures the CPU use of all nodes together while 10,000 groups of one member only send heartbeats. */
export function measureHeartbeats(context: CoordinatorsContext): Promise<void> {
  const assignment = assignRoundRobin(NODE_IDS, 1, 1)
  return withTopic(context.cluster.bootstrap, assignment, async ({ name }) => {
    await measureIdleGroups(context, 'classic', classicMembers(CLASSIC_HEARTBEAT_MS), name)
    await measureIdleGroups(context, 'consumer', newConsumerMember, name)
  })
}

async function measureIdleGroups(
  { cluster, record, seconds, warmSeconds }: CoordinatorsContext,
  protocol: string,
  newMember: MemberFactory,
  topic: string,
): Promise<void> {
  await using connections = new Connections(cluster)
  const groupIds = Array.from({ length: IDLE_GROUPS }, (_, index) => `idle-${protocol}-${index}`)
  const addresses = await connections.findCoordinators(groupIds)
  const shared = new Map<string, ReturnType<Connections['open']>>()
  const members: BenchMember[] = []
  for (const [index, groupId] of groupIds.entries()) {
    const key = `${addresses[index]} ${index % CONNECTIONS_PER_NODE}`
    if (!shared.has(key)) shared.set(key, connections.open(addresses[index]!))
    members.push(newMember(await shared.get(key)!, groupId, topic))
  }
  await withRunning(members, SPREAD_MS, async () => {
    const haveJoined = (): true | undefined =>
      members.every(({ partition }) => partition) || undefined
    await eventually('all members have joined', haveJoined, OPERATION_MS_MAX)
    await delay(warmSeconds * 1000)
    // Measure several rounds and use the median. One round may be an outlier, if group sessions left by an earlier
    // benchmark expire during it.
    for (let round = 0; round < ROUNDS; round++) {
      const cpu = await measureCpuSeconds(cluster, () => delay(seconds * 1000))
      const figure = `heartbeats of 10,000 groups, ${protocol} protocol: % of a core, all nodes`
      record(figure, (100 * sum(cpu)) / seconds, { of: 'value', max: 10 })
    }
  })
}
