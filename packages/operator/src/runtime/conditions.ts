import { isoTime } from '@samsa/base'
import type { Condition, KubeObject } from '../kube/objects.ts'
import { annotation } from '../resources/labels.ts'

/** A status warning, for example about a field that has no effect or behaves differently than in Strimzi. */
export interface Warning {
  /** The condition reason, in UpperCamelCase. Uses Strimzi's reason if there is one. */
  readonly reason: string
  /** The condition message, which names the field and says what to do. */
  readonly message: string
}

export const ready: Condition = { type: 'Ready', status: 'True' }
export const paused: Condition = { type: 'ReconciliationPaused', status: 'True' }

export function isPaused({ metadata }: KubeObject): boolean {
  return metadata.annotations?.[annotation.pauseReconciliation]?.toLowerCase() === 'true'
}

export function notReady(reason: string, message: string): Condition {
  return { type: 'NotReady', status: 'True', reason, message }
}

export function warningCondition({ reason, message }: Warning): Condition {
  return { type: 'Warning', status: 'True', reason, message }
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
