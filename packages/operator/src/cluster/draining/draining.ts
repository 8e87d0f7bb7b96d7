import type { Outcome } from '@samsa/client'
import type { ClusterAdmin, Findings } from '../cluster-pass.ts'
import type { DrainRecord } from './drain-record.ts'

/** State shared by the draining steps of one pass. */
export interface Draining {
  readonly admin: ClusterAdmin
  readonly record: DrainRecord
  readonly findings: Findings
  /** The ids of the brokers whose pods are ready. */
  readonly running: ReadonlySet<number>
}

/** Reasons of the Warning conditions about draining. */
export const MOVING = 'PartitionsMoving'
export const REFUSED = 'ScaleDownRefused'

/** Reports draining progress and the first rejected reassignment, which the next pass retries. */
export function reportProgress(
  findings: Findings,
  progress: string,
  outcomes: readonly Outcome<void>[],
): void {
  const [trouble] = outcomes.flatMap((outcome) => (outcome.ok ? [] : outcome.failure.message))
  findings.warnings.push({ reason: MOVING, message: [progress, trouble].filter(Boolean).join(' ') })
  findings.isUnderWay = true
}
