import type { Outcome } from '@samsa/client'
import type { ClusterAdmin, PassFindings } from '../cluster-pass.ts'
import type { DrainRecord } from './drain-record.ts'

/** State shared by the steps that move replicas off removed brokers and volumes, for one reconciliation. */
export interface DrainContext {
  readonly admin: ClusterAdmin
  readonly record: DrainRecord
  readonly findings: PassFindings
  /** The ids of the brokers whose pods are ready. */
  readonly running: ReadonlySet<number>
}

/** The `reason` values of Warning conditions about moving replicas off removed brokers and volumes. */
export const MOVING = 'PartitionsMoving'
export const REFUSED = 'ScaleDownRefused'

/**
 * Reports in the status how many replicas are left to move, and the first rejected reassignment, which the next
 * reconciliation retries.
 */
export function reportProgress(
  findings: PassFindings,
  progress: string,
  outcomes: readonly Outcome<void>[],
): void {
  const [problem] = outcomes.flatMap((outcome) => (outcome.ok ? [] : outcome.failure.message))
  findings.warnings.push({ reason: MOVING, message: [progress, problem].filter(Boolean).join(' ') })
  findings.isInProgress = true
}
