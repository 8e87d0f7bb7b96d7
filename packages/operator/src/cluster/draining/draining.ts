import type { Outcome } from '@samsa/client'
import type { ClusterAdmin, PassFindings } from '../cluster-pass.ts'
import type { DrainRecord } from './drain-record.ts'

/** State shared by the draining steps of one pass. */
export interface DrainContext {
  readonly admin: ClusterAdmin
  readonly record: DrainRecord
  readonly findings: PassFindings
  /** The ids of the brokers whose pods are ready. */
  readonly running: ReadonlySet<number>
}

/** Reasons of the Warning conditions about draining. */
export const MOVING = 'PartitionsMoving'
export const REFUSED = 'ScaleDownRefused'

/** Reports draining progress and the first rejected reassignment, which the next pass retries. */
export function reportProgress(
  findings: PassFindings,
  progress: string,
  outcomes: readonly Outcome<void>[],
): void {
  const [problem] = outcomes.flatMap((outcome) => (outcome.ok ? [] : outcome.failure.message))
  findings.warnings.push({ reason: MOVING, message: [progress, problem].filter(Boolean).join(' ') })
  findings.isInProgress = true
}
