import { formatCount, SerialQueue, type TopicPartition } from '@samsa/base'
import { ClientError, valueOf } from '@samsa/client'
import { fetchDeadLetterTopic } from '@samsa/client/checks'
import {
  type DeadLetter,
  findCompacted,
  findDeadLetterTopic,
  findTargetTopics,
  Redrive,
  RedriveLimitError,
  Tally,
} from '@samsa/client/redrive'
import type { Operation, OperationContext } from '../frame/operation.ts'
import { classifyClientError, ProblemError } from '../frame/problem.ts'
import { type Fields, int64, integer, object, optional } from '../frame/shape.ts'
import { topicName } from '../topics/read-topic.ts'
import { findGroup, groupIdShape, selectAdmin } from './read-groups.ts'
import type {
  GroupContract,
  RecordRef,
  RedriveInput,
  RedriveQuery,
  RedriveResult,
} from './types.ts'

const TIMEOUT_MS = 30_000
/** The most records that a run remembers, as selected and again as sent before. Each takes 50 to 100 bytes. */
const RECORDS_MAX = 500_000

interface Run extends RedriveQuery {
  readonly isDryRun: boolean
  readonly isSelected: (letter: DeadLetter) => boolean
  readonly countMax: number
}

const queryFields: Fields<RedriveQuery> = {
  groupId: groupIdShape,
  only: optional(object<RecordRef>({ topic: topicName, partition: integer(), offset: int64() })),
}

export const previewRedrive: Operation<GroupContract['deadLetters.preview']> = {
  kind: 'read',
  input: object<RedriveQuery>(queryFields),
  async run(query, context) {
    let newestMs = 0
    const isSelected = (letter: DeadLetter): boolean => {
      newestMs = Math.max(newestMs, letter.timeMs)
      return true
    }
    const plan = await execute(context, {
      ...query,
      isDryRun: true,
      isSelected,
      countMax: Infinity,
    })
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
  describeChange: ({ only }) => ({
    records: only === undefined ? 'all' : `${only.topic}-${only.partition} at ${only.offset}`,
  }),
  run: ({ newestMs, ...input }, context) =>
    execute(context, { ...input, isDryRun: false, isSelected: ({ timeMs }) => timeMs <= newestMs }),
}

function createRunQueue(): { readonly runs: SerialQueue; close(): void } {
  return { runs: new SerialQueue(), close() {} }
}

/** A user's runs over all dead letters wait for each other, because each can take much memory. */
async function execute(context: OperationContext, run: Run): Promise<RedriveResult> {
  await findGroup(context, run.groupId)
  const tally = new Tally()
  const pass = (): Promise<void> => runPass(context, run, tally)
  try {
    await (run.only === undefined ? context.kafka.own(createRunQueue).runs.run(pass) : pass())
  } catch (error) {
    throw explainFailure(error, run.isDryRun ? 0 : tally.sentCount)
  }
  const sum = (field: 'fromCopy' | 'alreadySent' | 'gone'): number =>
    tally.partitions.reduce((total, it) => total + it[field], 0)
  return {
    sent: tally.sentCount,
    fromCopy: sum('fromCopy'),
    alreadySent: sum('alreadySent'),
    gone: sum('gone'),
    skipped: tally.otherTopicLetters,
    topics: [...new Set(tally.partitions.filter(({ sent }) => sent > 0).map(({ topic }) => topic))],
  }
}

/** Anyone who may write to the dead-letter topic can forge a dead letter, so only the group's own topics are targets. */
async function runPass(context: OperationContext, run: Run, tally: Tally): Promise<void> {
  const { kafka, signal } = context
  const { countMax, groupId, isDryRun, isSelected, only } = run
  signal.throwIfAborted()
  const topics = await findTargetTopics(selectAdmin(context, 'share'), groupId, [])
  const name = valueOf(await fetchDeadLetterTopic(kafka.admin, groupId))
  if (name === null)
    throw new ProblemError('notFound', `Group ${groupId} has no dead-letter topic.`)
  const includes = ({ topic, partition }: TopicPartition, offset: number): boolean =>
    only === undefined ||
    (topic === only.topic && partition === only.partition && String(offset) === only.offset)
  const redrive = new Redrive(kafka.admin, kafka.options.producer, {
    groupId,
    deadLetterTopic: await findDeadLetterTopic(kafka.admin, groupId, name),
    topics,
    isSelected,
    countMax,
    timeoutMs: TIMEOUT_MS,
    scope: { includes, recordsMax: RECORDS_MAX, signal },
  })
  const failures = new Set<string>()
  try {
    await redrive.open()
    await redrive.run({
      isDryRun,
      tally,
      failures,
      isStopped: () => signal.aborted,
      onProgress() {},
    })
  } finally {
    await redrive.close()
  }
  const failed = tally.partitions.reduce((total, it) => total + it.failed, 0)
  if (failures.size > 0)
    throw new ProblemError(
      'conflict',
      `${formatCount(failed, 'record')} failed: ${[...failures][0]}`,
    )
  if (tally.sentCount < countMax) signal.throwIfAborted()
}

/** Adds how far a run got, and replaces advice about the flags of the command line. */
function explainFailure(error: unknown, sentCount: number): unknown {
  const progress = sentCount === 0 ? '' : `Sent ${formatCount(sentCount, 'record')}, but not all. `
  if (error instanceof RedriveLimitError)
    return new ProblemError(
      'invalid',
      `${progress}The console handles at most ${formatCount(RECORDS_MAX, 'dead letter')} of a group. Use "samsa group redrive".`,
    )
  if (progress === '' || !(error instanceof ProblemError || error instanceof ClientError))
    return error
  const kind = error instanceof ProblemError ? error.problem.kind : classifyClientError(error)
  return new ProblemError(kind, progress + error.message.replace(/^./, (it) => it.toUpperCase()))
}
