import { type Clock, partitionNameOf } from '@samsa/base'
import { Execution, type Move } from '@samsa/reassignment'
import type { ClusterAdmin, PassFindings } from '../cluster-pass.ts'
import type { DrainRecord } from './drain-record.ts'

/** State shared by the steps that move replicas off removed brokers and volumes, for one reconciliation. */
export interface DrainContext {
  readonly clock: Clock
  readonly record: DrainRecord
  readonly findings: PassFindings
  /** The ids of the brokers whose pods are ready. */
  readonly running: ReadonlySet<number>
  /** Runs an admin query. If it fails, reports that in the status and returns undefined. */
  readonly attempt: <Value>(
    query: (admin: ClusterAdmin) => Promise<Value>,
  ) => Promise<Value | undefined>
  /** Keeps KafkaRebalances from starting. Returns false, and reports why, if one is executing already. */
  readonly claimMoves: () => Promise<boolean>
}

/** The `reason` values of Warning conditions about moving replicas off removed brokers and volumes. */
export const MOVING = 'PartitionsMoving'
export const REFUSED = 'ScaleDownRefused'

/**
 * Maximum concurrent reassignments in the cluster, including those that others started. Kept low so that partitions
 * finish early and cancelling wastes little.
 */
export const REASSIGNMENTS_MAX = 20
/** Maximum concurrent moves between log directories on one broker. */
export const COPIES_MAX = 10

/**
 * Starts as many of the moves as the limits allow. Reports the progress in the status, with the first rejected move,
 * which the next reconciliation plans again.
 */
export async function startMoves(
  { attempt, claimMoves, clock, findings }: DrainContext,
  moves: readonly Move[],
  progress: string,
): Promise<void> {
  findings.isInProgress = true
  if (!(await claimMoves())) return
  const concurrency = {
    replicaMovesPerCluster: REASSIGNMENTS_MAX,
    replicaMovesPerBroker: REASSIGNMENTS_MAX,
    directoryMovesPerBroker: COPIES_MAX,
  }
  const results = await attempt(async (admin) => {
    // `redirects` also takes the leaving brokers out of the reassignments that others started.
    const options = { concurrency, redirects: true }
    const execution = await Execution.start({ admin, clock }, moves, options)
    await execution.step()
    return execution.results()
  })
  if (results === undefined) return
  const rejected = results.find(({ state }) => state === 'failed' || state === 'skipped')
  const problem = rejected ? ` ${partitionNameOf(rejected.move)}: ${rejected.reason}` : ''
  findings.warnings.push({ reason: MOVING, message: progress + problem })
}
