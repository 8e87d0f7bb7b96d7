/** Derives the status of a `KafkaBackup` from its Jobs and their pods. No I/O. */
import { isoTime } from '@samsa/base'
import { describePodProblem, sentence } from '../component/pod-problem.ts'
import type { Condition, Job, Pod } from '../kube/objects.ts'
import type { BackupStatus } from '../resources/backup.ts'
import { notReady, ready } from '../runtime/conditions.ts'
import { isBackupRun } from './plan-backup.ts'

/** A pod may need this long for a new Kubernetes node, its image and its volume. */
export const START_MS_MAX = 300_000

export interface BackupRun {
  readonly job: Job
  readonly startTime: string
  /** The Job's newest pod. */
  readonly pod: Pod | undefined
  /** The Job's condition Complete or Failed. */
  readonly end: Condition | undefined
}

type Outcomes = Pick<BackupStatus, 'lastSuccessTime' | 'lastFailure'>

/** Returns the oldest run first. */
export function listRuns(jobs: readonly Job[], pods: readonly Pod[]): BackupRun[] {
  const timeOf = ({ metadata }: Job | Pod): string => metadata.creationTimestamp ?? ''
  const byAge = (one: Job | Pod, other: Job | Pod): number =>
    timeOf(one).localeCompare(timeOf(other))
  return jobs
    .filter(isBackupRun)
    .sort(byAge)
    .map((job) => ({
      job,
      startTime: timeOf(job),
      pod: pods
        .filter(({ metadata }) =>
          metadata.ownerReferences?.some(({ uid }) => uid === job.metadata.uid),
        )
        .sort(byAge)
        .at(-1),
      end: job.status?.conditions?.find(
        ({ type, status }) => status === 'True' && ['Complete', 'Failed'].includes(type),
      ),
    }))
}

/** Whether a run's container has not started yet. */
export function isPending({ end, pod }: BackupRun): boolean {
  return end === undefined && (pod?.status?.phase ?? 'Pending') === 'Pending'
}

/** Kubernetes deletes old Jobs and pods, so the status keeps an outcome until a later run replaces it. */
export function updateOutcomes(previous: Outcomes, runs: readonly BackupRun[]): Outcomes {
  let { lastSuccessTime, lastFailure } = previous
  for (const { job, startTime, pod, end } of runs) {
    if (end?.type === 'Complete' && startTime > (lastSuccessTime ?? '')) lastSuccessTime = startTime
    if (end?.type !== 'Failed' || startTime <= (lastFailure?.startTime ?? '')) continue
    const hasExited = pod?.status?.containerStatuses?.some(
      ({ state }) => state?.terminated?.exitCode,
    )
    const message =
      pod && hasExited
        ? describePodProblem(pod)
        : sentence(`Job ${job.metadata.name} failed`, end.message)
    lastFailure = { startTime, message }
  }
  const isResolved = (lastSuccessTime ?? '') > (lastFailure?.startTime ?? '')
  return { lastSuccessTime, lastFailure: isResolved ? undefined : lastFailure }
}

export function buildRunCondition(
  { lastFailure }: Outcomes,
  runs: readonly BackupRun[],
  nowMs: number,
): Condition {
  const stuck = runs.find((run) => isPending(run) && run.startTime <= isoTime(nowMs - START_MS_MAX))
  if (stuck === undefined)
    return lastFailure ? notReady('BackupFailed', lastFailure.message) : ready
  const { job, pod } = stuck
  const problem = pod ? describePodProblem(pod) : `Job ${job.metadata.name} has no pod.`
  return notReady('BackupNotStarted', `${problem} See its events with kubectl describe.`)
}
