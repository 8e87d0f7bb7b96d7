import { formatCount, partitionNameOf, type TopicPartition } from '@samsa/base'
import { type Admin, type PartitionReset, type ResetTarget, valueOf } from '@samsa/client'
import {
  type GroupRef,
  listOffsetPartitions,
  type OffsetMove,
  predictShareDeletion,
  protectRepartitionTopics,
  runOffsetDeletion,
  runOffsetReset,
} from '@samsa/client/checks'
import type { Operation, OperationContext } from '../frame/operation.ts'
import { ProblemError } from '../frame/problem.ts'
import { int64, integer, list, nullable, object, oneOf, optional } from '../frame/shape.ts'
import { parseOffset, PARTITIONS_MAX } from '../topics/change-topic.ts'
import { findTopic, topicName } from '../topics/read-topic.ts'
import { findGroup, groupIdShape, selectAdmin } from './read-groups.ts'
import type {
  DeletionQuery,
  GroupContract,
  GroupName,
  GroupTopic,
  ResetInput,
  ResetMove,
  ResetQuery,
} from './types.ts'

export const previewReset: Operation<GroupContract['groups.previewReset']> = {
  kind: 'read',
  input: object<ResetQuery>({
    groupId: groupIdShape,
    topic: optional(topicName),
    partition: optional(integer(0, PARTITIONS_MAX)),
    to: oneOf('earliest', 'latest', 'time', 'offset', 'shift'),
    value: optional(int64()),
  }),
  async run(query, context) {
    const to = parseTarget(query)
    const { admin, group } = await openGroup(context, query.groupId)
    const resets = (await selectPartitions(admin, group, query)).map(({ topic, partition }) => ({
      topic,
      partition,
      to,
    }))
    const warnings: string[] = []
    let moves = await plan(admin, group, resets)
    if (group.isShare) warnings.push('The group forgets which later records were acknowledged.')
    else if (query.topic === undefined) {
      moves = await protectRepartitionTopics(admin, group.groupId, moves, (topics) =>
        warnings.push(
          `Not resetting ${topics}: Kafka Streams would process the records of a repartition topic twice. The application keeps its state, so input that it reads again is counted again.`,
        ),
      )
    }
    return {
      moves: moves.map(({ topic, partition, before, offset }) => ({
        topic,
        partition,
        before: before?.toString() ?? null,
        after: String(offset),
      })),
      warnings,
    }
  },
}

export const resetOffsets: Operation<GroupContract['groups.reset']> = {
  kind: 'write',
  input: object<ResetInput>({
    groupId: groupIdShape,
    moves: list(
      object<ResetMove>({
        topic: topicName,
        partition: integer(0, PARTITIONS_MAX),
        before: nullable(int64()),
        after: int64(),
      }),
      PARTITIONS_MAX,
    ),
  }),
  describeChange: ({ moves }) => ({ topics: [...new Set(moves.map(({ topic }) => topic))].join() }),
  async run({ groupId, moves }, context) {
    const resets = moves.map(({ topic, partition, after }) => ({
      topic,
      partition,
      to: { offset: parseOffset(after) },
    }))
    const { admin, group } = await openGroup(context, groupId)
    // A preview can stay open for long, while a consumer runs or retention deletes records.
    const stale = (await plan(admin, group, resets)).find(
      ({ before, offset }, index) =>
        (before?.toString() ?? null) !== moves[index]!.before ||
        offset !== resets[index]!.to.offset,
    )
    if (stale !== undefined)
      throw new ProblemError(
        'conflict',
        `The offsets of ${partitionNameOf(stale)} have changed since the preview, so nothing was reset. Check the new preview.`,
      )
    const outcomes = await runOffsetReset(admin, group, resets, { validateOnly: false })
    const failures = outcomes.flatMap((it) => (it.ok ? [] : it.failure))
    if (failures.length === 0) return {}
    if (failures.length === resets.length) throw failures[0]!
    throw new ProblemError(
      'conflict',
      `${failures.length} of ${formatCount(resets.length, 'offset')} could not be reset; the others were. ${failures[0]!.message}`,
    )
  },
}

export const previewDeletion: Operation<GroupContract['groups.previewDelete']> = {
  kind: 'read',
  input: object<DeletionQuery>({ groupId: groupIdShape, topic: optional(topicName) }),
  async run({ groupId, topic }, context) {
    const { admin, group } = await openGroup(context, groupId)
    if (!group.isShare) return { warning: null }
    const partitions = valueOf(await listOffsetPartitions(admin, group)).filter(
      (it) => topic === undefined || it.topic === topic,
    )
    return { warning: (await predictShareDeletion(admin, groupId, partitions)).warning ?? null }
  },
}

export const deleteGroup: Operation<GroupContract['groups.delete']> = {
  kind: 'write',
  input: object<GroupName>({ groupId: groupIdShape }),
  async run({ groupId }, context) {
    const { type } = await findGroup(context, groupId)
    valueOf((await selectAdmin(context, type).deleteGroups([groupId])).get(groupId)!)
    return {}
  },
}

export const deleteOffsets: Operation<GroupContract['groups.deleteOffsets']> = {
  kind: 'write',
  input: object<GroupTopic>({ groupId: groupIdShape, topic: topicName }),
  async run({ groupId, topic }, context) {
    const { admin, group } = await openGroup(context, groupId)
    const partitions = valueOf(await listOffsetPartitions(admin, group)).filter(
      (it) => it.topic === topic,
    )
    if (partitions.length === 0)
      throw new ProblemError('notFound', `Group ${groupId} has no offsets for topic ${topic}.`)
    for (const outcome of await runOffsetDeletion(admin, group, partitions)) valueOf(outcome)
    return {}
  },
}

function parseTarget({ to, value }: ResetQuery): ResetTarget {
  if (to === 'earliest' || to === 'latest') return to
  const number = Number(value)
  // ListOffsets gives negative times other meanings, such as -1 for the end of the partition.
  if (!Number.isSafeInteger(number) || (number < 0 && to !== 'shift'))
    throw new ProblemError('invalid', `The ${to} is missing or out of range.`, 'value')
  return to === 'time'
    ? { time: number }
    : to === 'offset'
      ? { offset: number }
      : { shiftBy: number }
}

async function selectPartitions(
  admin: Admin,
  group: GroupRef,
  { topic, partition }: ResetQuery,
): Promise<readonly TopicPartition[]> {
  if (topic === undefined) {
    if (partition !== undefined)
      throw new ProblemError('invalid', 'A partition needs a topic.', 'topic')
    return valueOf(await listOffsetPartitions(admin, group))
  }
  const all = (await findTopic(admin, topic)).partitions.map((it) => ({
    topic,
    partition: it.partition,
  }))
  if (partition === undefined) return all
  if (partition < all.length) return [{ topic, partition }]
  throw new ProblemError(
    'invalid',
    `Topic ${topic} has only ${formatCount(all.length, 'partition')}.`,
    'partition',
  )
}

/** Rejects if any partition's new offset cannot be determined, so that a reset never covers only some by accident. */
async function plan(
  admin: Admin,
  group: GroupRef,
  resets: readonly PartitionReset[],
): Promise<readonly OffsetMove[]> {
  return (await runOffsetReset(admin, group, resets, { validateOnly: true })).map(valueOf)
}

async function openGroup(
  context: OperationContext,
  groupId: string,
): Promise<{ admin: Admin; group: GroupRef }> {
  const { type } = await findGroup(context, groupId)
  return { admin: selectAdmin(context, type), group: { groupId, isShare: type === 'share' } }
}
