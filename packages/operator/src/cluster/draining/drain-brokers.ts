import { partitionNameOf } from '@samsa/base'
import { setCordons, WHOLE_BROKER } from './cordons.ts'
import { type DrainContext, MOVING, REFUSED, reportProgress } from './draining.ts'
import { nextReassignments } from './next-reassignments.ts'

/**
 * Starts the next reassignments that move replicas off the brokers being removed. No broker is cordoned and nothing
 * is reassigned unless every partition has a broker to move to.
 */
export async function drainBrokers(
  { admin, record, findings, running }: DrainContext,
  staying: readonly number[],
  leaving: readonly number[],
): Promise<void> {
  // List reassignments before topics. A reassignment that finishes between the two requests then counts as in
  // progress, not as a partition with extra replicas.
  const moving = await admin.listPartitionReassignments()
  const assignments = (await admin.listTopics()).flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partition, replicas, leaderId }) => ({
      topic,
      partition,
      replicas,
      leaderId,
    })),
  )
  const leaderless = new Set(
    assignments.flatMap((it) => (it.leaderId < 0 ? partitionNameOf(it) : [])),
  )
  const { brokers: unfenced } = await admin.describeCluster()
  const next = nextReassignments({ assignments, moving, leaderless, unfenced, staying, leaving })
  if (next.kind !== 'move') {
    findings.warnings.push({
      reason: next.kind === 'wait' ? MOVING : REFUSED,
      message: next.message,
    })
    return
  }
  await record.add('emptied', leaving)
  const reached = leaving.filter((id) => running.has(id) && unfenced.some((it) => it.nodeId === id))
  await setCordons(admin, record, new Map(reached.map((id) => [id, WHOLE_BROKER])))
  // Have the controller reject reassignments that change the replication factor. They could be planned by mistake,
  // because the queried broker may still list the extra replicas of a finished reassignment.
  const options = { allowsReplicationFactorChange: false }
  const outcomes =
    next.moves.length === 0 ? [] : await admin.alterPartitionReassignments(next.moves, options)
  const progress =
    `Partitions still to be reassigned from brokers ${leaving.join(', ')}: ${next.left}.` +
    (next.offline === undefined ? '' : ` Partition ${next.offline} has no leader to copy from.`)
  reportProgress(findings, progress, outcomes)
}

/**
 * Cancels reassignments that move replicas off brokers whose removal was reverted. A reassignment that cannot be
 * cancelled runs to completion.
 */
export async function cancelReassignments(
  { admin, record }: DrainContext,
  returned: readonly number[],
): Promise<void> {
  const cancels = (await admin.listPartitionReassignments())
    .filter(({ removingReplicas }) => removingReplicas.some((id) => returned.includes(id)))
    .map(({ topic, partition }) => ({ topic, partition, replicas: null }))
  if (cancels.length > 0) await admin.alterPartitionReassignments(cancels)
  await record.remove('emptied', returned)
}
