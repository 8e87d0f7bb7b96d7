import type { Outcome } from '@samsa/client'
import type { ClusterAdmin, Findings } from '../cluster-pass.ts'
import type { DrainRecord } from './drain-record.ts'

/** What the parts of one pass's draining share. */
export interface Draining {
  readonly admin: ClusterAdmin
  readonly record: DrainRecord
  readonly findings: Findings
  /** The ids of the brokers whose pods are ready. */
  readonly running: ReadonlySet<number>
}

/** The reasons of warnings. */
export const MOVING = 'PartitionsMoving'
export const REFUSED = 'ScaleDownRefused'

/** Tells how far it has got, and the first move that the cluster did not take. The next pass asks for that again. */
export function reportProgress(
  findings: Findings,
  progress: string,
  outcomes: readonly Outcome<void>[],
): void {
  const [trouble] = outcomes.flatMap((outcome) => (outcome.ok ? [] : outcome.failure.message))
  findings.warnings.push({ reason: MOVING, message: [progress, trouble].filter(Boolean).join(' ') })
  findings.isUnderWay = true
}
