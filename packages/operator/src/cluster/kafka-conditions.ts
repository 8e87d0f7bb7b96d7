import { isoTime } from '@samsa/base'
import { KubeError } from '../kube/kube-error.ts'
import type { Condition } from '../kube/objects.ts'
import { notReady } from '../runtime/conditions.ts'
import { messageOf } from '../runtime/message-of.ts'
import { InvalidResourceError } from '../runtime/invalid-resource-error.ts'
import type { ClusterPass, PassWait } from './cluster-pass.ts'

const CREATING = 'Creating'
/** The NotReady condition's reason for a cluster that has been ready before. */
export const RECONCILING = 'Reconciling'
export const OVERDUE = 'TimeoutException'

export const creating: Condition = notReady(CREATING, 'Kafka cluster is being deployed')

/**
 * Builds the NotReady condition for a cluster that the operator is waiting on. Only the condition's
 * `lastTransitionTime` records how long it has waited.
 */
export function waitCondition(pass: ClusterPass, { message }: PassWait): Condition {
  const { context, options, kafka, findings } = pass
  const { conditions, observedGeneration, operatorLastSuccessfulVersion } = findings.status ?? {}
  const reason = operatorLastSuccessfulVersion === undefined ? CREATING : RECONCILING
  const before = conditions?.find(({ type }) => type === 'NotReady')
  const since = before?.reason === reason ? before.lastTransitionTime : undefined
  const isOverdue =
    since === undefined
      ? before?.reason === OVERDUE && observedGeneration === kafka.metadata.generation
      : since <= isoTime(context.clock.wallMs() - options.operationMsMax)
  return notReady(isOverdue ? OVERDUE : reason, message)
}

export function failureCondition(step: string, error: unknown): Condition {
  if (error instanceof InvalidResourceError) return notReady(error.reason, error.message)
  const reason =
    error instanceof KubeError ? 'KubernetesClientException' : 'ReconciliationException'
  return notReady(reason, `The step "${step}" failed: ${messageOf(error)}`)
}
