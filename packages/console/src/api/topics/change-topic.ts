import { formatCount, ZERO_UUID } from '@samsa/base'
import { type Admin, type TopicDescription, valueOf } from '@samsa/client'
import { failedWith } from '@samsa/client/checks'
import { holdsBrokerState } from '@samsa/client/health'
import type { Operation } from '../frame/operation.ts'
import { ProblemError } from '../frame/problem.ts'
import { dictionary, int64, integer, list, object, optional, text } from '../frame/shape.ts'
import { findTopic, topicName } from './read-topic.ts'
import type {
  EmptyTopicInput,
  MorePartitionsInput,
  NewTopicInput,
  TopicContract,
  TopicRef,
} from './types.ts'

export const PARTITIONS_MAX = 100_000
const REPLICAS_MAX = 32_767

/** Rejects a negative offset, which has a special meaning in Kafka's requests, and one that a number would round. */
export function parseOffset(digits: string): number {
  const offset = Number(digits)
  if (Number.isSafeInteger(offset) && offset >= 0) return offset
  throw new ProblemError(
    'invalid',
    `${digits} is not an offset from 0 to ${Number.MAX_SAFE_INTEGER}.`,
  )
}

export const createTopic: Operation<TopicContract['topics.create']> = {
  kind: 'write',
  input: object<NewTopicInput>({
    topic: topicName,
    partitions: optional(integer(1, PARTITIONS_MAX)),
    replicationFactor: optional(integer(1, REPLICAS_MAX)),
    configs: dictionary(text(10_000)),
  }),
  async run({ topic: name, partitions, replicationFactor, configs }, { kafka }) {
    await kafka.admin.createTopic({
      name,
      configs,
      ...(partitions !== undefined && { partitions }),
      ...(replicationFactor !== undefined && { replicationFactor }),
    })
    return {}
  },
}

export const addPartitions: Operation<TopicContract['topics.addPartitions']> = {
  kind: 'write',
  input: object<MorePartitionsInput>({ topic: topicName, partitions: integer(1, PARTITIONS_MAX) }),
  async run({ topic: name, partitions }, { kafka: { admin } }) {
    rejectSystemTopic(await findTopic(admin, name))
    valueOf((await admin.createPartitions([{ name, partitions }])).get(name)!)
    return {}
  },
}

export const emptyTopic: Operation<TopicContract['topics.empty']> = {
  kind: 'write',
  input: object<EmptyTopicInput>({
    topic: topicName,
    topicId: text(),
    ends: list(
      object<EmptyTopicInput['ends'][number]>({
        partition: integer(0, PARTITIONS_MAX),
        offset: int64(),
      }),
      PARTITIONS_MAX,
    ),
  }),
  async run({ topic, topicId, ends }, { kafka: { admin } }) {
    const trims = ends.map(({ partition, offset }) => ({
      topic,
      partition,
      beforeOffset: parseOffset(offset),
    }))
    await findShownTopic(admin, { topic, topicId })
    const outcomes = await admin.deleteRecords(trims)
    if (outcomes.some((outcome) => failedWith('POLICY_VIOLATION', outcome)))
      throw new ProblemError(
        'conflict',
        `Topic ${topic} cannot be emptied, because its cleanup.policy does not include delete.`,
      )
    const failures = outcomes.flatMap((outcome) => (outcome.ok ? [] : outcome.failure))
    if (failures.length === 0) return {}
    if (failures.length === outcomes.length) throw failures[0]!
    throw new ProblemError(
      'conflict',
      `${failures.length} of ${formatCount(outcomes.length, 'partition')} could not be emptied; the others were. ${failures[0]!.message}`,
    )
  },
}

export const deleteTopic: Operation<TopicContract['topics.delete']> = {
  kind: 'write',
  input: object<TopicRef>({ topic: topicName, topicId: text() }),
  async run(shown, { kafka: { admin } }) {
    const { topicId } = await findShownTopic(admin, shown)
    // Before Kafka 2.8, topics have no IDs.
    if (topicId === ZERO_UUID) valueOf((await admin.deleteTopics([shown.topic])).get(shown.topic)!)
    else valueOf((await admin.deleteTopicsById([topicId]))[0]!)
    return {}
  },
}

async function findShownTopic(
  admin: Admin,
  { topic, topicId }: TopicRef,
): Promise<TopicDescription> {
  const found = await findTopic(admin, topic)
  rejectSystemTopic(found)
  if (found.topicId === topicId) return found
  throw new ProblemError(
    'conflict',
    `Topic ${topic} was deleted and created again, so nothing was changed. Check the new topic first.`,
  )
}

function rejectSystemTopic({ isInternal, name }: TopicDescription): void {
  if (holdsBrokerState({ isInternal, name }))
    throw new ProblemError(
      'invalid',
      `The brokers keep their own state in ${name}, so the console does not change its partitions or records.`,
    )
}
