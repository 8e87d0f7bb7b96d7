import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import type {
  FailedInput,
  FailedPlan,
  FailedQuery,
  JobAction,
  JobRow,
  QueueName,
} from '../../../api/queues/types.ts'
import { samsaCommand } from '../../components/command.tsx'
import { ConfirmDialog, FormDialog } from '../../components/dialog.tsx'
import { formatInteger, formatPlural } from '../../components/format.ts'
import { Loaded, Notice } from '../../components/states.tsx'
import { showToast } from '../../components/toast.tsx'
import { type Query, useQuery, write } from '../../frame/query.ts'

const verbs = {
  retry: { verb: 'Retry', past: 'Retried' },
  discard: { verb: 'Discard', past: 'Discarded' },
} as const

interface JobDialogProps {
  action: JobAction
  queue: QueueName
  /** Undefined for all failed jobs. */
  job: JobRow | undefined
  hasWorkers: boolean
  onDone: () => void
  onClose: () => void
}

/** Every write refreshes the queries, but a second preview would add jobs that the user has not confirmed. */
function useFirstPlan(selection: FailedQuery): Query<FailedPlan> {
  const plan = useRef<FailedPlan | undefined>(undefined)
  const query = useQuery('jobs.preview', plan.current ? undefined : selection, { isPreview: true })
  return { ...query, data: (plan.current ??= query.data) }
}

/** Repeats the request until the plan is complete, or the dialog is closed. */
function useSteps(action: JobAction, onDone: () => void) {
  const [doneCount, setDoneCount] = useState(0)
  const isOpen = useRef(true)
  useLayoutEffect(() => () => void (isOpen.current = false), [])
  const run = async (input: FailedInput): Promise<void> => {
    let [total, isComplete] = [doneCount, false]
    while (!isComplete && isOpen.current) {
      const step = await write(`jobs.${action}`, input)
      total += step.count
      isComplete = step.isComplete
      setDoneCount(total)
    }
    showToast(
      `${verbs[action].past} ${formatPlural(total, 'job')} of ${input.topic}${isComplete ? '' : ', and then stopped'}`,
    )
    if (isOpen.current) onDone()
  }
  return { doneCount, run }
}

export function JobDialog({ action, queue, job, hasWorkers, onDone, onClose }: JobDialogProps) {
  const selection = { ...queue, only: job && { id: job.id, offset: job.record.offset } }
  const query = useFirstPlan(selection)
  const { doneCount, run } = useSteps(action, onDone)
  const { verb, past } = verbs[action]
  const { count, limits } = query.data ?? { count: 0, limits: null }
  const jobs = limits ? formatPlural(count, 'failed job') : `the failed ${job ? 'job' : 'jobs'}`
  const their = job || count === 1 ? 'its' : 'their'
  const form = {
    title: `${verb} ${job ? `job ${job.id}` : 'all failed jobs'}`,
    action: limits ? `${verb} ${formatPlural(count, 'job')}` : verb,
    command: samsaCommand('changeJobs', action, queue, job?.id),
    isReady: limits !== null,
    isCancellable: doneCount > 0,
    onClose,
    onSubmit: () => run({ ...selection, ...limits! }),
  }
  const showProgress = () => {
    if (limits === null)
      return (
        <Notice>
          {job ? 'This job has' : 'All jobs have'} been retried or discarded in the meantime.
        </Notice>
      )
    return job ? null : (
      <p class="muted" role="status">
        {doneCount === 0
          ? 'Jobs that fail from now on are not included.'
          : `${past} ${formatInteger(doneCount)} of ${jobs}. Cancel stops within a few seconds.`}
      </p>
    )
  }
  if (action === 'discard')
    return (
      <ConfirmDialog
        {...form}
        {...(job === undefined && { typedName: queue.topic })}
        destroys={`This deletes ${jobs} of group ${queue.groupId} for good, with ${their} data and last error. A discarded job cannot be retried.`}
      >
        <Loaded query={query}>{showProgress}</Loaded>
      </ConfirmDialog>
    )
  return (
    <FormDialog {...form}>
      <p class="group-text">
        Group {queue.groupId} runs {jobs} again, with all {their} attempts. No other group does. A
        retry deletes a job's stored error.
      </p>
      <Loaded query={query}>{showProgress}</Loaded>
      {job?.isCancelled && (
        <Notice tone="warning">This job has been cancelled, so it will end without running.</Notice>
      )}
      {!hasWorkers && (
        <Notice tone="warning">
          No worker is running. A retried job is listed as delayed until one starts.
        </Notice>
      )}
    </FormDialog>
  )
}
