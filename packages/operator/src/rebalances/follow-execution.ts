/**
 * The state Rebalancing. The status changes before the balancer is asked to execute, and keeps the proposal's task ID
 * until the response arrives. The request contains that ID, so after a crash the operator finds the execution among
 * the user tasks instead of starting a second one.
 */
import type { UserTaskInfo } from '@samsa/balancer/api'
import { keyOf } from '../kube/objects.ts'
import { type BalancedCluster, describeUnreadiness } from './balanced-cluster.ts'
import { type BalancerApi, BalancerApiError, errorOfTask } from './balancer-api.ts'
import { planRebalance } from './plan-rebalance.ts'
import { CLUSTER_NOT_READY, isOutdated, REJECTED } from './rebalance-state.ts'
import { poll, type RebalanceWork, startOver, type StepResult } from './rebalance-step.ts'
import { describeProgress, finishedProgress, interruptedProgress } from './result-config-map.ts'
import type { TrackedRebalance } from './tracked-rebalance.ts'

/** Whether the user has withdrawn the approval, by a request, a spec change or a deletion. */
export function isWithdrawn({ resource, request }: TrackedRebalance): boolean {
  const isDeleted = resource.metadata.deletionTimestamp !== undefined
  return isDeleted || isOutdated(resource) || request === 'stop' || request === 'refresh'
}

/** Returns the KafkaRebalance in the reason that `requestExecution` gives; undefined for another client's reason. */
export function requesterOf(reason: string): string | undefined {
  return /^KafkaRebalance (\S+), proposal /.exec(reason)?.[1]
}

export async function requestExecution(
  balancer: BalancerApi,
  tracked: TrackedRebalance,
): Promise<StepResult> {
  const { metadata, status } = tracked.resource
  const reason = `KafkaRebalance ${keyOf(metadata)}, proposal ${status?.sessionId}`
  try {
    const { taskId, result } = await balancer.execute(planRebalance(tracked.resource), reason)
    const proposal = result && (await tracked.saveProposal(result))
    await tracked.setState('Rebalancing', { ...proposal, sessionId: taskId })
    return poll
  } catch (error) {
    if (!(error instanceof BalancerApiError) || error.isRetriable) throw error
    return fail(tracked, error.message)
  }
}

export async function followExecution(work: RebalanceWork): Promise<StepResult> {
  const { deployed: cluster, tracked } = work
  // An approval is valid for one execution.
  await tracked.clearRequest('approve')
  if (!cluster.ok) {
    const { reason, message } = cluster.failure
    if (reason === CLUSTER_NOT_READY) throw new BalancerApiError(message, true)
    return fail(tracked, `The rebalance was interrupted. ${message}`)
  }
  const { balancer } = cluster.value
  const mustStop = (): boolean => isWithdrawn(tracked) || !work.cluster.ok
  const { sessionId = '' } = tracked.resource.status ?? {}
  const executor = await balancer.describeExecutor()
  const tasks = await balancer.listTasks()
  const task = await findExecution(balancer, tasks, sessionId)
  const taskId = task?.UserTaskId ?? sessionId
  const hasEnded = task?.Status === 'Completed' || task?.Status === 'CompletedWithError'
  const isExecuting = executor.triggeredUserTaskId === taskId
  if (!hasEnded && (task !== undefined || isExecuting)) {
    const isStopping = mustStop()
    if (isExecuting && isStopping) await balancer.stopExecution()
    if (isExecuting) await tracked.saveProgress(describeProgress(executor))
    const message = isStopping ? 'The execution is stopping.' : executor.waitingFor
    await tracked.setState('Rebalancing', { sessionId: taskId, ...(message && { message }) })
    return poll
  }
  // A balancer that has just started may not have loaded the execution yet.
  if (!hasEnded && executor.error !== undefined) throw new BalancerApiError(executor.error, true)
  if (mustStop() || task?.Outcome?.startsWith('Stopped')) return endStopped(tracked, task)
  if (task?.Status === 'Completed') {
    await tracked.saveProgress(finishedProgress)
    await tracked.setState('Ready', { sessionId: undefined })
    return 'next'
  }
  if (task !== undefined) return fail(tracked, task.Outcome ?? 'The execution failed.')
  // A balancer that still knows the proposal would also know its execution.
  if (isProposal(tasks, sessionId)) return repeatRequest(work, cluster.value)
  return startOver(
    tracked,
    'The balancer no longer knows the execution, so it needs a new proposal.',
  )
}

/** Does not wait for a ready cluster, because the state Rebalancing blocks drains that the cluster may be waiting for. */
async function repeatRequest(
  { context, tracked }: RebalanceWork,
  { kafka, balancer }: BalancedCluster,
): Promise<StepResult> {
  const unreadiness = await describeUnreadiness(context.api, kafka, tracked.resource.spec)
  if (unreadiness === undefined) return requestExecution(balancer, tracked)
  return startOver(tracked, 'The cluster stopped being ready before the execution began.')
}

function isProposal(tasks: readonly UserTaskInfo[], taskId: string): boolean {
  return tasks.some((task) => task.UserTaskId === taskId && task.RequestURL.includes('dryrun=true'))
}

/** `sessionId` is the ID of the execution's task, or still that of the proposal. */
async function findExecution(
  balancer: BalancerApi,
  tasks: readonly UserTaskInfo[],
  sessionId: string,
): Promise<UserTaskInfo | undefined> {
  if (sessionId === '') return undefined
  const task = tasks.findLast(
    ({ UserTaskId, RequestURL }) =>
      !RequestURL.includes('dryrun=true') &&
      (UserTaskId === sessionId || RequestURL.includes(sessionId)),
  )
  if (task?.Status !== 'CompletedWithError' || task.UserTaskId === sessionId) return task
  // A request that the balancer postponed has executed nothing.
  const fetched = await balancer.fetchTask(task.UserTaskId)
  return fetched && errorOfTask(fetched).isRetriable ? undefined : task
}

async function endStopped(
  tracked: TrackedRebalance,
  task: UserTaskInfo | undefined,
): Promise<'next'> {
  const message = task?.Status === 'CompletedWithError' ? task.Outcome : undefined
  await tracked.saveProgress(interruptedProgress)
  await tracked.setState('Stopped', { sessionId: undefined, ...(message && { message }) })
  await tracked.clearRequest('stop')
  return 'next'
}

async function fail(tracked: TrackedRebalance, message: string): Promise<'next'> {
  await tracked.saveProgress(interruptedProgress)
  await tracked.setState('NotReady', { reason: REJECTED, message })
  return 'next'
}
