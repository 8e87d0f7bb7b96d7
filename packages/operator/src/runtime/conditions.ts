import { isoTime, messageOf } from '@samsa/base'
import { KubeError } from '../kube/kube-error.ts'
import type { Condition, KubeObject } from '../kube/objects.ts'
import { annotation } from '../resources/labels.ts'
import { InvalidResourceError } from './invalid-resource-error.ts'

/** A status warning, for example about a field that has no effect or behaves differently than in Strimzi. */
export interface Warning {
  /** The condition reason, in UpperCamelCase. Uses Strimzi's reason if there is one. */
  readonly reason: string
  /** The condition message, which names the field and says what to do. */
  readonly message: string
  /** Set if the outcome for the user is the same as with Strimzi. The condition's type is then `Note`. */
  readonly isNote?: true
}

export interface Status {
  readonly conditions?: readonly Condition[]
  readonly observedGeneration?: number | undefined
}

export const CREATING = 'Creating'
/** The NotReady condition's reason for a resource that has been ready before. */
export const RECONCILING = 'Reconciling'
export const OVERDUE = 'TimeoutException'

export const ready: Condition = { type: 'Ready', status: 'True' }
export const paused: Condition = { type: 'ReconciliationPaused', status: 'True' }

export function isPaused({ metadata }: KubeObject): boolean {
  return metadata.annotations?.[annotation.pauseReconciliation]?.toLowerCase() === 'true'
}

export function notReady(reason: string, message: string): Condition {
  return { type: 'NotReady', status: 'True', reason, message }
}

/**
 * Builds the NotReady condition for a resource that the operator is waiting on. A wait that began before
 * `overdueMs` gets the reason `OVERDUE`. Only the condition's `lastTransitionTime` records when it began.
 */
export function waitingCondition(
  { metadata, status }: KubeObject & { readonly status?: Status | undefined },
  { reason, message }: Warning,
  overdueMs: number,
): Condition {
  const before = status?.conditions?.find(({ type }) => type === 'NotReady')
  const since = before?.reason === reason ? before.lastTransitionTime : undefined
  const isOverdue =
    since === undefined
      ? before?.reason === OVERDUE && status?.observedGeneration === metadata.generation
      : since <= isoTime(overdueMs)
  return notReady(isOverdue ? OVERDUE : reason, message)
}

export function failureCondition(step: string, error: unknown): Condition {
  if (error instanceof InvalidResourceError) return notReady(error.reason, error.message)
  const reason =
    error instanceof KubeError ? 'KubernetesClientException' : 'ReconciliationException'
  return notReady(reason, `The step "${step}" failed: ${messageOf(error)}`)
}

export function warningCondition({ reason, message, isNote }: Warning): Condition {
  return { type: isNote ? 'Note' : 'Warning', status: 'True', reason, message }
}

/** Lists a resource's conditions. Notes come last, so that the others have the same positions as in Strimzi. */
export function listConditions(warnings: readonly Warning[], condition: Condition): Condition[] {
  const { Warning = [], Note = [] } = Object.groupBy(
    warnings.map(warningCondition),
    ({ type }) => type,
  )
  return [...Warning, condition, ...Note]
}

/**
 * Sets `lastTransitionTime` on each condition. An unchanged condition keeps its time, so that an unchanged status
 * is not rewritten.
 */
export function withTransitionTimes(
  conditions: readonly Condition[],
  previous: readonly Condition[] | undefined,
  nowMs: number,
): Condition[] {
  return conditions.map((condition) => {
    const before = previous?.find(
      ({ type, status, reason }) =>
        type === condition.type && status === condition.status && reason === condition.reason,
    )
    return { ...condition, lastTransitionTime: before?.lastTransitionTime ?? isoTime(nowMs) }
  })
}
