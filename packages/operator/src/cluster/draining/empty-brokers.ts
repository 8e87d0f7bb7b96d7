import { partitionNameOf } from '@samsa/base'
import { setCordons, WHOLE_BROKER } from './cordons.ts'
import { type Draining, MOVING, REFUSED, reportProgress } from './draining.ts'
import { nextMoves } from './next-moves.ts'

/** Begins the next moves off `leaving`. Nothing is cordoned or moved unless all of their partitions have a place. */
export async function emptyBrokers(
  { admin, record, findings, running }: Draining,
  staying: readonly number[],
  leaving: readonly number[],
): Promise<void> {
  // First: a move that ends between the two questions then counts as under way, and not as a partition of more replicas.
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
  const next = nextMoves({ assignments, moving, leaderless, unfenced, staying, leaving })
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
  // The broker that has told the replicas may be behind, and show those of a move that has ended.
  const options = { allowsReplicationFactorChange: false }
  const outcomes =
    next.moves.length === 0 ? [] : await admin.alterPartitionReassignments(next.moves, options)
  const progress =
    `Partitions that have yet to leave the brokers ${leaving.join(', ')}: ${next.left}.` +
    (next.offline === undefined ? '' : ` Partition ${next.offline} has no leader to copy from.`)
  reportProgress(findings, progress, outcomes)
}

/** Takes back the moves off brokers that stay after all. One that the cluster cannot take back goes on to its end. */
export async function cancelMoves(
  { admin, record }: Draining,
  returned: readonly number[],
): Promise<void> {
  const cancels = (await admin.listPartitionReassignments())
    .filter(({ removingReplicas }) => removingReplicas.some((id) => returned.includes(id)))
    .map(({ topic, partition }) => ({ topic, partition, replicas: null }))
  if (cancels.length > 0) await admin.alterPartitionReassignments(cancels)
  await record.remove('emptied', returned)
}
