import { isoTime } from '@samsa/base'
import type { Condition, KubeObject } from '../kube/objects.ts'
import { annotation } from '../resources/labels.ts'

/** Something in a resource that has no effect, or not the one that it has under Strimzi. */
export interface Warning {
  /** One word in upper camel case; Strimzi's where it has one. */
  readonly reason: string
  /** Names the field, and says what to do. */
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

/** A condition that held before keeps its time, so that a status which says nothing new is equal to the last. */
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
