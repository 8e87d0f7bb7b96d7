import { formatCount } from '@samsa/base'
import { ClientError } from '@samsa/client'
import type { FailedSelection, QueueAdmin } from '@samsa/client/queue-admin'
import type { Operation, OperationContext } from '../frame/operation.ts'
import { ProblemError } from '../frame/problem.ts'
import { type Fields, int64, object, optional, text } from '../frame/shape.ts'
import { parseOffset } from '../topics/change-topic.ts'
import { jobIdShape } from './read-jobs.ts'
import type { FailedInput, FailedQuery, FailedStep, JobAction, QueueContract } from './types.ts'
import { queueFields, queuesOf, withQueue } from './user-queues.ts'

/** Many jobs take several requests, so that the user sees progress and can stop, and no proxy times out. */
const STEP_MS = 3000

const queryFields: Fields<FailedQuery> = {
  ...queueFields,
  only: optional(object<NonNullable<FailedQuery['only']>>({ id: jobIdShape, offset: int64() })),
}

export const previewJobs: Operation<QueueContract['jobs.preview']> = {
  kind: 'read',
  input: object<FailedQuery>(queryFields),
  async run(query, context) {
    const { offsets, topicId } = await withQueue(context, query, (admin) =>
      selectJobs(admin, query, Infinity),
    )
    if (topicId === undefined || offsets.length === 0) return { count: 0, limits: null }
    return { count: offsets.length, limits: { topicId, endOffset: String(offsets.at(-1)! + 1) } }
  },
}

export function changeJobs(action: JobAction): Operation<QueueContract[`jobs.${JobAction}`]> {
  return {
    kind: 'write',
    input: object<FailedInput>({ ...queryFields, topicId: text(), endOffset: int64() }),
    describeChange: ({ only, endOffset }) => ({
      jobs:
        only === undefined
          ? `all before offset ${endOffset}`
          : `${only.id} at offset ${only.offset}`,
    }),
    run: (input, context) =>
      queuesOf(context).writes.run(() =>
        withQueue(context, input, (admin) => runStep(context, admin, action, input)),
      ),
  }
}

function selectJobs(
  admin: QueueAdmin,
  { topic, groupId, only }: FailedQuery,
  beforeOffset: number,
): Promise<FailedSelection> {
  const filter =
    only === undefined ? { beforeOffset } : { ids: [only.id], offsets: [parseOffset(only.offset)] }
  return admin.selectFailed({ topic, groupId }, filter)
}

async function runStep(
  { service, signal }: OperationContext,
  admin: QueueAdmin,
  action: JobAction,
  input: FailedInput,
): Promise<FailedStep> {
  const { clock } = service.doors
  const endMs = clock.monotonicMs() + STEP_MS
  const selection = await selectJobs(admin, input, parseOffset(input.endOffset))
  if (selection.topicId !== input.topicId)
    throw new ProblemError(
      'conflict',
      `The topic with the failed jobs of ${input.topic} has been deleted since the preview. Reload the page.`,
    )
  let isTimeUp = false
  const isStopped = (): boolean => isTimeUp || signal.aborted
  const { count, failure } = await admin[action](selection, {
    isStopped,
    // The time is checked only after a batch, so that every request makes progress.
    onProgress: () => (isTimeUp = clock.monotonicMs() >= endMs),
  })
  if (failure === undefined)
    return { count, isComplete: count === selection.offsets.length || !isStopped() }
  const left = formatCount(selection.offsets.length - count, 'job')
  throw new ClientError(
    failure.code,
    `Stopped with ${left} left: ${failure.message}`,
    failure.errorCode,
  )
}
