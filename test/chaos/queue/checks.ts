/**
 * The guarantees of `samsa/queue`, checked on the runs of one group's handlers.
 *
 * Every acknowledged job is done or listed as failed, and no job starts before it is due. A job is *undisturbed* if no
 * fault happened between its send and its last run; a deployment is no fault. Such a job runs exactly as its handler's
 * results demand. That finds early retries, attempts that a clean stop has cost, and retries of another group.
 */
import { ATTEMPTS, type JobData, type Kind, RETRY_DELAY_MS } from './jobs.ts'
import type { Run } from './journal.ts'

export interface SentJob extends JobData {
  /** Undefined if `send` has rejected. */
  readonly id: string | undefined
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
    if (job.id !== undefined && doneCount + failures.length === 0)
      problems.push('is neither done nor listed as failed')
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
