/**
 * The guarantees of `samsa/queue`, checked on the runs of one group's handlers.
 *
 * Every acknowledged job is done or listed as failed, and no job starts before it is due. A job is *undisturbed* if no
 * fault happened between its send and its last run; a deployment is no fault. Such a job runs exactly as its handler's
 * results demand. That finds early retries, attempts that a clean stop has cost, and retries of another group.
 */
import type { JobTotals } from 'samsa/queue'
import { ATTEMPTS, type JobData, type Kind, RETRY_DELAY_MS } from './jobs.ts'
import type { Run } from './journal.ts'

export interface SentJob extends JobData {
  /** Undefined if `send` has rejected. */
  readonly id: string | undefined
  /** When `cancel` has resolved. */
  readonly cancelledMs?: number
}

export interface FailedJob {
  readonly index: number
  readonly message: string
}

export interface FaultPeriod {
  readonly fromMs: number
  readonly toMs: number
}

export interface GroupHistory {
  readonly sent: readonly SentJob[]
  readonly runs: readonly Run[]
  readonly failed: readonly FailedJob[]
  readonly faults: readonly FaultPeriod[]
}

export interface GroupCheck {
  readonly violations: readonly string[]
  /** Jobs that were given up after crashes that they did not cause. That should be rare, but no job is lost by it. */
  readonly bystanders: readonly string[]
  readonly counts: Readonly<Record<string, number>> & { readonly undisturbed: number }
}

const CANCEL_MS_MAX = 1000
const CRASH_ERROR = /worker crashed/
const ownErrors: Partial<Record<Kind, RegExp>> = {
  failing: /the job has failed/,
  rejected: /the job is invalid/,
  hanging: /timed out/,
  crashing: CRASH_ERROR,
}

export function checkGroup(history: GroupHistory): GroupCheck {
  const sorted = history.runs.toSorted((one, other) => one.startMs - other.startMs)
  const runsByJob = Map.groupBy(sorted, ({ index }) => index)
  const failuresByJob = Map.groupBy(history.failed, ({ index }) => index)
  const [violations, bystanders]: [string[], string[]] = [[], []]
  const counts = {
    acknowledged: 0,
    undisturbed: 0,
    done: 0,
    'done more than once': 0,
    failed: failuresByJob.size,
    'failed more than once': 0,
    runs: sorted.length,
    'runs aborted by a clean stop': sorted.filter((it) => it.result === 'QUEUE_STOPPED').length,
    'runs ended by a kill': sorted.filter((it) => it.result === undefined).length,
  }
  for (const job of history.sent) {
    const [runs, failures] = [runsByJob.get(job.index) ?? [], failuresByJob.get(job.index) ?? []]
    const endMs = Math.max(
      ...runs.map((run) => run.endMs ?? Infinity),
      runs.length > 0 ? 0 : Infinity,
    )
    const isUndisturbed = !history.faults.some((it) => it.fromMs <= endMs && job.sentMs <= it.toMs)
    const doneCount = runs.filter(({ result }) => result === 'done').length
    const others = failures.filter(({ message }) => !ownErrors[job.kind]?.test(message))
    const problems = others
      .filter(({ message }) => isUndisturbed || !CRASH_ERROR.test(message))
      .map(({ message }) => `is listed with an error that is not its own (${message})`)
    const mayEndOtherwise = job.cancelledMs !== undefined || job.kind === 'truncated'
    if (job.id !== undefined && doneCount + failures.length === 0 && !mayEndOtherwise)
      problems.push('is neither done nor listed as failed')
    const latestMs = (job.cancelledMs ?? Infinity) + CANCEL_MS_MAX
    if (isUndisturbed && runs.some(({ startMs }) => startMs > latestMs))
      problems.push('starts more than a second after it was cancelled')
    if (
      job.cancelledMs === undefined &&
      runs.some(({ result }) => result === 'QUEUE_JOB_CANCELLED')
    )
      problems.push('is aborted by the cancellation of another job')
    if (runs.some(({ startMs }) => startMs < job.dueMs)) problems.push('starts before it is due')
    if (isUndisturbed) problems.push(...checkUndisturbed(job, runs, failures.length > 0))
    for (const problem of problems) violations.push(describeProblem(job, problem, runs))
    counts.acknowledged += Number(job.id !== undefined)
    counts.undisturbed += Number(isUndisturbed)
    counts.done += Number(doneCount > 0)
    counts['done more than once'] += Number(doneCount > 1)
    counts['failed more than once'] += Number(failures.length > 1)
    if (others.length > 0) bystanders.push(describeProblem(job, 'was given up', runs))
  }
  return {
    violations,
    bystanders,
    counts: { ...counts, 'failed by the crashes of others': bystanders.length },
  }
}

/**
 * Compares the queue's totals with the journals. Each total must have every job with that end alone. It may count a job
 * again only if the job has ended twice, which a crash between a write and its acknowledgement can cause.
 */
export function checkTotals({ sent, runs, failed }: GroupHistory, totals: JobTotals): string[] {
  const doneRuns = Map.groupBy(
    runs.filter(({ result }) => result === 'done'),
    ({ index }) => index,
  )
  const failures = Map.groupBy(failed, ({ index }) => index)
  const bounds = Object.fromEntries(Object.keys(totals).map((end) => [end, { min: 0, max: 0 }]))
  for (const { index, id, kind, cancelledMs } of sent) {
    const [done, failedCount] = [doneRuns.get(index)?.length ?? 0, failures.get(index)?.length ?? 0]
    const possible = Object.entries({
      done,
      failed: failedCount,
      cancelled: Number(cancelledMs !== undefined),
      expired: Number(kind === 'truncated' && done === 0),
    }).filter(([, count]) => count > 0)
    for (const [end, count] of possible) bounds[end]!.max += count
    if (possible.length === 1 && id !== undefined) bounds[possible[0]![0]]!.min++
  }
  const problems = Object.entries(totals).flatMap(([end, total]: [string, number | null]) => {
    const { min, max } = bounds[end]!
    return total === null || (min <= total && total <= max)
      ? []
      : `the total ${end} is ${total} instead of ${min} to ${max}`
  })
  const sum = Object.values(totals).reduce((all: number, total) => all + (total ?? Infinity), 0)
  const acknowledged = sent.filter(({ id }) => id !== undefined).length
  return sum < acknowledged
    ? [...problems, `the totals count ${sum} of ${acknowledged} jobs`]
    : problems
}

/** Returns only the first problem, because the later ones follow from it. */
function checkUndisturbed(job: SentJob, runs: readonly Run[], isFailed: boolean): string[] {
  let [attempt, retryMs, hasEnded] = [1, 0, false]
  for (const { id, attempt: actual, startMs, endMs = startMs, result } of runs) {
    if (hasEnded) return ['runs again after it has ended']
    if (id !== job.id) return [`runs with the ID ${id}`]
    if (actual !== attempt) return [`runs as attempt ${actual} instead of ${attempt}`]
    if (startMs < retryMs) return ['is retried early']
    if (result === 'failed' || result === 'QUEUE_JOB_TIMED_OUT') attempt++
    // The delay after a timeout begins before the handler sees the abort.
    if (result === 'QUEUE_JOB_TIMED_OUT') retryMs = startMs + RETRY_DELAY_MS
    else if (result !== 'QUEUE_STOPPED') retryMs = endMs + RETRY_DELAY_MS
    hasEnded = result === 'done' || result === 'rejected' || attempt > ATTEMPTS
  }
  return isFailed && !hasEnded ? ['is listed as failed, although it had attempts left'] : []
}

function describeProblem(job: SentJob, problem: string, runs: readonly Run[]): string {
  const lines = runs.map(
    ({ attempt, worker, startMs, result = 'killed' }) =>
      `\n  after ${startMs - job.dueMs} ms: attempt ${attempt} on ${worker}, ${result}`,
  )
  return `the ${job.kind} job ${job.index} (ID ${job.id}, due at ${job.dueMs}) ${problem}${lines.join('')}`
}
