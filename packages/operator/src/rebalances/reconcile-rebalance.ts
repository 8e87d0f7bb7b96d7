/** The state machine of a KafkaRebalance. Each step decides from the stored resource, so a crash loses nothing. */
import type { OptimizationResult } from '@samsa/balancer/api'
import { isoTime, messageOf } from '@samsa/base'
import { keyOf } from '../kube/objects.ts'
import { annotation } from '../resources/labels.ts'
import {
  AUTO_REBALANCE_FINALIZER,
  EXECUTION_FINALIZER,
  isTemplate,
} from '../resources/rebalance.ts'
import { isPaused } from '../runtime/conditions.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import type { PassResult } from '../runtime/work-queue.ts'
import { type BalancedCluster, describeUnreadiness, isDraining } from './balanced-cluster.ts'
import {
  type BalancerApi,
  BalancerApiError,
  errorOfTask,
  type SubmittedTask,
} from './balancer-api.ts'
import { followExecution, isWithdrawn, requestExecution } from './follow-execution.ts'
import { planRebalance } from './plan-rebalance.ts'
import {
  CLUSTER_NOT_READY,
  hasFinalizer,
  isExecuting,
  isOutdated,
  isRebalanceState,
  isRetried,
  REJECTED,
  stateConditionOf,
  stateOf,
} from './rebalance-state.ts'
import { poll, type RebalanceWork, startOver, type StepResult } from './rebalance-step.ts'
import { noProposal, type TrackedRebalance } from './tracked-rebalance.ts'

const STEPS_MAX = 10
/** How long a deleted resource waits for its execution to stop, so that a broken balancer blocks no deletion. */
const DELETION_MS_MAX = 120_000

export async function reconcileRebalance(work: RebalanceWork): Promise<PassResult> {
  const { tracked } = work
  try {
    for (let count = 0; count < STEPS_MAX; count++) {
      const result = await takeStep(work)
      if (result !== 'next') return result
    }
  } catch (error) {
    if (!(error instanceof BalancerApiError)) throw error
    await tracked.setState(stateOf(tracked.resource) ?? 'New', { message: error.message })
  }
  return poll
}

async function takeStep(work: RebalanceWork): Promise<StepResult> {
  const { tracked } = work
  const { resource, request } = tracked
  const state = stateOf(resource)
  const { reason, message } = stateConditionOf(resource) ?? {}
  const mayBeExecuting = isExecuting(resource)
  if (resource.metadata.deletionTimestamp !== undefined) return release(work, mayBeExecuting)
  if (hasFinalizer(resource, EXECUTION_FINALIZER) !== mayBeExecuting) {
    await tracked.setFinalizer(EXECUTION_FINALIZER, mayBeExecuting)
  }
  if (isTemplate(resource) && !mayBeExecuting) return {}
  if (isPaused(tracked.resource)) return pause(tracked)
  if (state === undefined) return startOver(tracked)
  if (state === 'ReconciliationPaused') return resume(tracked)
  if (state === 'Rebalancing') return followExecution(work)
  if (isOutdated(resource) || request === 'refresh') {
    // An approval does not carry over to a changed spec.
    await tracked.clearRequest('approve')
    return startOver(tracked)
  }
  if (state === 'New' || state === 'PendingProposal' || isRetried(resource)) return propose(work)
  if (state === 'ProposalReady') return awaitApproval(work)
  if (state === 'Stopped') await tracked.clearRequest('stop')
  await tracked.setState(state, { ...(reason && { reason }), ...(message && { message }) })
  return {}
}

/** Stops the execution of a deleted resource, and then lets Kubernetes remove it. */
async function release(work: RebalanceWork, mayBeExecuting: boolean): Promise<StepResult> {
  const { context, cluster, tracked } = work
  const { deletionTimestamp = '' } = tracked.resource.metadata
  const isOverdue = deletionTimestamp <= isoTime(context.clock.wallMs() - DELETION_MS_MAX)
  const isHeld = hasFinalizer(tracked.resource, EXECUTION_FINALIZER)
  if (isHeld && mayBeExecuting && work.deployed.ok) {
    if (!isOverdue) return followExecution(work)
    // Try once more, because the operator may have been down since the deletion.
    await followExecution(work).catch((error: unknown) => {
      const logged = { resource: keyOf(tracked.resource.metadata), error: messageOf(error) }
      context.logger.log('warn', 'a deleted rebalance may still be executing', logged)
    })
  }
  await tracked.setFinalizer(EXECUTION_FINALIZER, false)
  if (!cluster.ok) await tracked.setFinalizer(AUTO_REBALANCE_FINALIZER, false)
  return {}
}

/** The condition's reason keeps the state to resume in, so that resuming neither loses nor repeats an execution. */
async function pause(tracked: TrackedRebalance): Promise<PassResult> {
  const { type, message } = stateConditionOf(tracked.resource) ?? { type: 'New' }
  if (type === 'ReconciliationPaused') return {}
  const reason = isRetried(tracked.resource) ? 'New' : type
  await tracked.setState('ReconciliationPaused', { reason, ...(message && { message }) })
  return {}
}

async function resume(tracked: TrackedRebalance): Promise<StepResult> {
  const { reason = '', message } = stateConditionOf(tracked.resource)!
  if (!isRebalanceState(reason) || reason === 'New') return startOver(tracked)
  const failure = reason === 'NotReady' && { reason: REJECTED, ...(message && { message }) }
  await tracked.setState(reason, { ...failure })
  return 'next'
}

async function propose({ context, cluster, tracked }: RebalanceWork): Promise<StepResult> {
  const { resource } = tracked
  const reject = async (reason: string, message: string): Promise<PassResult> => {
    await tracked.setState('NotReady', { ...noProposal, reason, message })
    return {}
  }
  if (tracked.request === 'stop') {
    await tracked.setState('Stopped', noProposal)
    return 'next'
  }
  if (!cluster.ok) return reject(cluster.failure.reason, cluster.failure.message)
  const { kafka, balancer } = cluster.value
  try {
    const request = planRebalance(resource)
    const unreadiness = await describeUnreadiness(context.api, kafka, resource.spec)
    if (unreadiness !== undefined)
      return { ...(await reject(CLUSTER_NOT_READY, unreadiness)), ...poll }
    if (stateOf(resource) !== 'PendingProposal') {
      await tracked.setState('PendingProposal')
      return 'next'
    }
    const { taskId, result } =
      (await findProposal(balancer, resource.status?.sessionId)) ??
      (await balancer.propose(request))
    const proposal = result && (await tracked.saveProposal(result))
    const state = proposal ? 'ProposalReady' : 'PendingProposal'
    await tracked.setState(state, { ...proposal, sessionId: taskId })
    return proposal ? 'next' : poll
  } catch (error) {
    if (error instanceof InvalidResourceError) return reject(error.reason, error.message)
    if (!(error instanceof BalancerApiError) || error.isRetriable) throw error
    return reject(REJECTED, error.message)
  }
}

/** Returns undefined if the proposal has to be requested again. */
async function findProposal(
  balancer: BalancerApi,
  taskId: string | undefined,
): Promise<SubmittedTask | undefined> {
  const task = taskId === undefined ? undefined : await balancer.fetchTask(taskId)
  if (task === undefined) return undefined
  const { UserTaskId, Status, originalResponse } = task
  if (Status === 'Active') return { taskId: UserTaskId, result: undefined }
  if (Status === 'CompletedWithError') {
    const error = errorOfTask(task)
    if (error.isRetriable) return undefined
    throw error
  }
  if (originalResponse === undefined) return undefined
  return { taskId: UserTaskId, result: JSON.parse(originalResponse) as OptimizationResult }
}

async function awaitApproval(work: RebalanceWork): Promise<StepResult> {
  const { context, cluster, tracked } = work
  const automatic = tracked.resource.metadata.annotations?.[annotation.rebalanceAutoApproval]
  const isApproved = tracked.request === 'approve' || automatic?.toLowerCase() === 'true'
  if (!cluster.ok) {
    await tracked.setState('NotReady', { ...noProposal, ...cluster.failure })
    return {}
  }
  const obstacle = isApproved ? await findObstacle(work, cluster.value) : undefined
  if (!isApproved || obstacle !== undefined) {
    await tracked.setState('ProposalReady', obstacle === undefined ? {} : { message: obstacle })
    return isApproved ? poll : {}
  }
  // This write fails if the spec or the approval has changed since it was read. Draining also records its intent
  // before it checks for this finalizer, so the two never both proceed.
  await tracked.setFinalizer(EXECUTION_FINALIZER, true)
  if (await isDraining(context.api, cluster.value.kafka)) return 'next'
  await tracked.setState('Rebalancing')
  await tracked.clearRequest('approve')
  const isDue = stateOf(tracked.resource) === 'Rebalancing' && !isWithdrawn(tracked)
  return isDue ? requestExecution(cluster.value.balancer, tracked) : poll
}

/** Explains why an approved proposal cannot be executed yet. */
async function findObstacle(
  { context: { api }, tracked, others }: RebalanceWork,
  { kafka, balancer }: BalancedCluster,
): Promise<string | undefined> {
  const other = others.find(({ resource }) => hasFinalizer(resource, EXECUTION_FINALIZER))
  if (other !== undefined) {
    return `The execution starts when KafkaRebalance ${other.resource.metadata.name} has ended.`
  }
  const unreadiness = await describeUnreadiness(api, kafka, tracked.resource.spec)
  if (unreadiness !== undefined) return unreadiness
  if (await isDraining(api, kafka)) {
    return 'The execution starts when the brokers and volumes that are being removed are empty.'
  }
  const { state, error } = await balancer.describeExecutor()
  if (state === 'NO_TASK_IN_PROGRESS') return error
  return "The execution starts when the balancer's current one has ended."
}
