import { ErrorCode } from '@samsa/protocol'
import { listGroups } from '../admin/groups.ts'
import { valueOf } from '../admin/outcome.ts'
import { listShareGroupOffsets } from '../admin/share-group-offsets.ts'
import { listTopics } from '../admin/topics.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { defaultGroupOf, nameQueueTopics } from '../queue/queue-topics.ts'
import type { QueueRef } from './types.ts'

const QUEUE_TOPIC = /^(.+)\.queue\.(?:delayed|cancelled|(?:([\w-]+)\.)?(?:backoff|retry|failed))$/

/** A listed group may have been deleted since, and the right to list groups does not include describing them. */
const skippedErrors: readonly number[] = [
  ErrorCode.GROUP_ID_NOT_FOUND,
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
]

/**
 * Returns the queue to which a topic for delayed, retried, failed or cancelled jobs belongs. A group ID that was changed to fit the
 * topic's name cannot be restored, but the changed ID leads to the same topics.
 */
export function parseQueueTopic(name: string): QueueRef | undefined {
  const [, topic, groupId] = QUEUE_TOPIC.exec(name) ?? []
  return topic === undefined ? undefined : { topic, groupId: groupId ?? defaultGroupOf(topic) }
}

/** Returns the queues of a share group that has offsets in these topics, of which some may be retry topics. */
export function listQueuesOfGroup(
  groupId: string,
  offsets: readonly { readonly topic: string }[],
): readonly QueueRef[] {
  const topics = [...new Set(offsets.map(({ topic }) => topic))]
  const retryTopics = new Set(topics.map((topic) => nameQueueTopics(topic, groupId).retry))
  return topics.filter((topic) => !retryTopics.has(topic)).map((topic) => ({ topic, groupId }))
}

/**
 * Nothing marks a topic as a queue. So this lists the topics of all share groups, and the queues that have no group, but
 * have topics for delayed or failed jobs.
 */
export async function listQueues(cluster: Cluster): Promise<readonly QueueRef[]> {
  const [groups, topics] = await Promise.all([
    listGroups(cluster, { types: ['share'] }),
    listTopics(cluster),
  ])
  const groupIds = groups.map(({ groupId }) => groupId)
  const queues = [...(await listShareGroupOffsets(cluster, groupIds))]
    .filter(([, outcome]) => outcome.ok || !skippedErrors.includes(outcome.failure.errorCode))
    .flatMap(([groupId, outcome]) => listQueuesOfGroup(groupId, valueOf(outcome)))
    // A group keeps its retry topic when its main topic is deleted.
    .filter(({ topic }) => !QUEUE_TOPIC.test(topic))
  const known = new Set(queues.flatMap(listTopicNames))
  // The topics for delayed and cancelled jobs belong to all groups, so they imply the default group only if there is no other.
  const { own = [], shared = [] } = Object.groupBy(topics, ({ name }) =>
    /\.(?:delayed|cancelled)$/.test(name) ? 'shared' : 'own',
  )
  for (const { name } of [...own, ...shared]) {
    const queue = parseQueueTopic(name)
    if (queue === undefined || known.has(name)) continue
    queues.push(queue)
    for (const it of listTopicNames(queue)) known.add(it)
  }
  const sortKeyOf = ({ topic, groupId }: QueueRef): string => `${topic} ${groupId}`
  return queues.sort((one, other) => (sortKeyOf(one) < sortKeyOf(other) ? -1 : 1))
}

function listTopicNames({ topic, groupId }: QueueRef): readonly string[] {
  return Object.values({ ...nameQueueTopics(topic, groupId) })
}
