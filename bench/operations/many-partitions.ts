import { setTimeout as delay } from 'node:timers/promises'
import { type Admin, allOf, valueOf } from '@samsa/client'
import { OPERATION_MS_MAX, assignRoundRobin } from '../cluster/clients.ts'
import { NODE_IDS } from '../cluster/clusters.ts'

const PARTITIONS_PER_TOPIC = 100
/**
 * Topics are sent a few per request, because Apache Kafka limits the metadata records and the elections that one
 * request may cause.
 */
const TOPICS_PER_REQUEST = 10
const POLL_MS = 250

/**
 * Creates topics of 100 partitions, replicated to every node, until they have at least `count` partitions in total.
 * Resolves with the topic names once all leaders are ready.
 */
export async function growTo(admin: Admin, count: number): Promise<readonly string[]> {
  const names = Array.from(
    { length: Math.ceil(count / PARTITIONS_PER_TOPIC) },
    (_, at) => `many-${at}`,
  )
  const present = new Set((await admin.listTopics()).map(({ name }) => name))
  const assignment = assignRoundRobin(NODE_IDS, PARTITIONS_PER_TOPIC, NODE_IDS.length)
  for (const some of inRequests(names.filter((name) => !present.has(name)))) {
    allOf(await admin.createTopics(some.map((name) => ({ name, assignment }))))
  }
  await admin.describeTopic(names.at(-1)!)
  await waitForLeaders(admin, names)
  return names
}

/** Resolves once the leader of every partition responds to ListOffsets. */
export async function waitForLeaders(admin: Admin, names: readonly string[]): Promise<void> {
  for (const some of inRequests(names)) {
    const partitions = await partitionsOf(admin, some)
    const ends = await admin.listOffsets(
      partitions.map(({ topic, partition }) => ({ topic, partition, at: 'latest' })),
    )
    for (const end of ends) valueOf(end)
  }
}

/** Makes the given node the leader of all partitions. The other two nodes alternate as the second replica. */
export async function moveLeadershipTo(
  admin: Admin,
  names: readonly string[],
  id: number,
): Promise<void> {
  const others = NODE_IDS.filter((other) => other !== id)
  for (const some of inRequests(names)) {
    const reassignments = (await partitionsOf(admin, some)).map(({ topic, partition }) => ({
      topic,
      partition,
      replicas: [id, ...(partition % 2 === 0 ? others : others.toReversed())],
    }))
    for (const outcome of await admin.alterPartitionReassignments(reassignments)) valueOf(outcome)
  }
  await restorePreferredLeaders(admin, names, id)
}

/**
 * Elects preferred leaders, and resolves once all ISRs are full and each partition is led by its first replica. If
 * a broker ID is given, that broker must be the first replica, so that stale metadata cannot end the wait early.
 */
export async function restorePreferredLeaders(
  admin: Admin,
  names: readonly string[],
  firstId?: number,
): Promise<void> {
  const deadlineMs = performance.now() + OPERATION_MS_MAX
  for (const some of inRequests(names)) {
    for (; ; await delay(POLL_MS)) {
      if (performance.now() > deadlineMs)
        throw new Error('timed out waiting for the preferred leaders to be elected')
      const partitions = await partitionsOf(admin, some)
      if (partitions.some((one) => one.inSyncReplicas.length < one.replicas.length)) continue
      const wronglyLed = partitions.filter(
        ({ leaderId, replicas }) => leaderId !== (firstId ?? replicas[0]),
      )
      if (wronglyLed.length === 0) break
      await admin.electPreferredLeaders(wronglyLed)
    }
  }
}

async function partitionsOf(admin: Admin, names: readonly string[]) {
  const topics = [...(await admin.describeTopics(names)).values()].map(valueOf)
  return topics.flatMap(({ name, partitions }) =>
    partitions.map((one) => ({ ...one, topic: name })),
  )
}

function* inRequests(names: readonly string[]): Generator<readonly string[]> {
  for (let at = 0; at < names.length; at += TOPICS_PER_REQUEST)
    yield names.slice(at, at + TOPICS_PER_REQUEST)
}
