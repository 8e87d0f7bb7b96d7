import { formatCount, type TopicPartition } from '@samsa/base'
import { valueOf } from '@samsa/client'
import { fetchDeadLetterTopic } from '@samsa/client/checks'
import {
  type DeadLetter,
  findCompacted,
  findDeadLetterTopic,
  findTargetTopics,
  Redrive,
} from '@samsa/client/redrive'
import type { Operation, OperationContext } from '../frame/operation.ts'
import { ProblemError } from '../frame/problem.ts'
import { type Fields, int64, integer, object, optional } from '../frame/shape.ts'
import { topicName } from '../topics/read-topic.ts'
import { findGroup, groupIdShape } from './read-groups.ts'
import type {
  DeadLetterRow,
  GroupContract,
  GroupName,
  RecordRef,
  RedriveInput,
  RedriveQuery,
  RedriveResult,
} from './types.ts'

const TIMEOUT_MS = 30_000
const LISTED_MAX = 200
/** Other groups can share the dead-letter topic, so more offsets are read than listed. */
const PARTITION_OFFSETS_MAX = 2000

const queryFields: Fields<RedriveQuery> = {
  groupId: groupIdShape,
  only: optional(object<RecordRef>({ topic: topicName, partition: integer(), offset: int64() })),
}

export const listDeadLetters: Operation<GroupContract['deadLetters.list']> = {
  kind: 'read',
  input: object<GroupName>({ groupId: groupIdShape }),
  async run({ groupId }, context) {
    await findGroup(context, groupId)
    const topic = valueOf(await fetchDeadLetterTopic(context.kafka.admin, groupId))
    if (topic === null) return { topic, rows: [], isPartial: false }
    return withRedrive(
      context,
      groupId,
      { isSelected: () => true, countMax: 0 },
      async (redrive) => {
        const rows: DeadLetterRow[] = []
        for await (const { letter, record, isSent } of redrive.readNewest(PARTITION_OFFSETS_MAX)) {
          if (context.signal.aborted) break
          rows.push({
            original: refOf(letter),
            letter: refOf(record),
            cause: letter.cause ?? null,
            timeMs: letter.timeMs,
            isSent,
          })
        }
        return {
          topic,
          rows: rows
            .toReversed()
            .sort((one, other) => other.timeMs - one.timeMs)
            .slice(0, LISTED_MAX),
          isPartial:
            rows.length > LISTED_MAX || redrive.partitionOffsetsMax > PARTITION_OFFSETS_MAX,
        }
      },
    )
  },
}

export const previewRedrive: Operation<GroupContract['deadLetters.preview']> = {
  kind: 'read',
  input: object<RedriveQuery>(queryFields),
  async run({ groupId, only }, context) {
    await findGroup(context, groupId)
    let newestMs = 0
    const isSelected = (letter: DeadLetter): boolean => {
      if (!isWanted(letter, only)) return false
      newestMs = Math.max(newestMs, letter.timeMs)
      return true
    }
    const plan = await withRedrive(
      context,
      groupId,
      { isSelected, countMax: Infinity },
      (redrive) => runPass(context, redrive, true),
    )
    return {
      ...plan,
      compactedTopics: await findCompacted(context.kafka.admin, plan.topics),
      limits: { countMax: plan.sent, newestMs },
    }
  },
}

export const redriveDeadLetters: Operation<GroupContract['deadLetters.redrive']> = {
  kind: 'write',
  input: object<RedriveInput>({ ...queryFields, countMax: integer(1), newestMs: integer() }),
  async run({ groupId, only, countMax, newestMs }, context) {
    await findGroup(context, groupId)
    const isSelected = (letter: DeadLetter): boolean =>
      isWanted(letter, only) && letter.timeMs <= newestMs
    return withRedrive(context, groupId, { isSelected, countMax }, (redrive) =>
      runPass(context, redrive, false),
    )
  },
}

function refOf({
  topic,
  partition,
  offset,
}: TopicPartition & { readonly offset: number }): RecordRef {
  return { topic, partition, offset: String(offset) }
}

function isWanted({ topic, partition, offset }: DeadLetter, only: RecordRef | undefined): boolean {
  return (
    only === undefined ||
    (topic === only.topic && partition === only.partition && String(offset) === only.offset)
  )
}

/** Anyone who may write to the dead-letter topic can forge a dead letter, so only the group's own topics are targets. */
async function withRedrive<Value>(
  { kafka: { admin, options } }: OperationContext,
  groupId: string,
  selection: { readonly isSelected: (letter: DeadLetter) => boolean; readonly countMax: number },
  task: (redrive: Redrive) => Promise<Value>,
): Promise<Value> {
  const topics = await findTargetTopics(admin, groupId, [])
  const deadLetterTopic = await findDeadLetterTopic(admin, groupId, undefined)
  const redrive = new Redrive(admin, options.producer, {
    groupId,
    deadLetterTopic,
    topics,
    timeoutMs: TIMEOUT_MS,
    ...selection,
  })
  try {
    await redrive.open()
    return await task(redrive)
  } finally {
    await redrive.close()
  }
}

async function runPass(
  { signal }: OperationContext,
  redrive: Redrive,
  isDryRun: boolean,
): Promise<RedriveResult> {
  const failures = new Set<string>()
  const tally = await redrive.run({
    isDryRun,
    failures,
    isStopped: () => signal.aborted,
    onProgress() {},
  })
  const sum = (field: 'sent' | 'fromCopy' | 'alreadySent' | 'gone' | 'failed'): number =>
    tally.partitions.reduce((total, it) => total + it[field], 0)
  if (failures.size > 0)
    throw new ProblemError(
      'conflict',
      `Sent ${formatCount(sum('sent'), 'record')}, and ${sum('failed')} failed: ${[...failures][0]}`,
    )
  return {
    sent: sum('sent'),
    fromCopy: sum('fromCopy'),
    alreadySent: sum('alreadySent'),
    gone: sum('gone'),
    skipped: tally.otherTopicLetters,
    topics: [...new Set(tally.partitions.filter(({ sent }) => sent > 0).map(({ topic }) => topic))],
  }
}
