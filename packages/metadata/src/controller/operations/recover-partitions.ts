import { NO_NODE_ID, NO_OFFSET, type NodeId, partitionName } from '@samsa/base'
import {
  type LeaderlessLog,
  partitionChangeRecord,
  partitionChangeRecordSchema,
} from '@samsa/protocol'
import { metadataRecord } from '@samsa/raft'
import type { MetadataImage, PartitionImage } from '../../image/image.ts'
import { partitionRecordVersion } from '../../image/metadata-version.ts'
import type { ReportedLog } from '../broker-sessions.ts'
import type { ControllerOperation, DecisionContext, MetadataRecord } from '../controller.ts'
import { type PartitionChange, partitionChange } from '../partition-change.ts'
import { partitionRules } from '../partition-rules.ts'
import { TURN_PARTITIONS_MAX } from '../parts.ts'
import { isActive } from '../placement/new-partition.ts'
import { planRecovery, type RecoveryPlan, type RecoveryReplica } from '../unclean-recovery.ts'

/** The result of unclean recovery for one partition, for logging. */
export interface RecoveryOutcome extends RecoveryPlan {
  /** The partition name, as `topic-partition`. */
  readonly name: string
  readonly replicas: readonly RecoveryReplica[]
  /** Time since the first replica of the partition reported its log. */
  readonly waitedMs: number
}

/** Runs unclean recovery for the partitions that a broker has just reported as leaderless. */
export function recoverPartitions(
  reported: readonly LeaderlessLog[],
  timeoutMs: number,
): ControllerOperation<readonly RecoveryOutcome[]> {
  const from = (
    first: number,
    earlier: readonly RecoveryOutcome[],
  ): ControllerOperation<readonly RecoveryOutcome[]> => ({
    name: 'recoverPartitions',
    decide(image, context) {
      const rulesFor = partitionRules(image, context)
      const next = first + TURN_PARTITIONS_MAX
      const records: MetadataRecord[] = []
      const outcomes = [...earlier]
      const seen = new Set<unknown>()
      for (const { topicId, partition: partitionId } of reported.slice(first, next)) {
        const topic = image.topics.byId(topicId)
        const partition = topic?.partitions[partitionId]
        if (topic === undefined || partition?.leader !== NO_NODE_ID || seen.has(partition)) continue
        seen.add(partition)
        const rules = rulesFor(topic, partitionId)
        if (!rules.usesUncleanRecovery || hasCleanLeader(rules)) continue
        const replicas = reportedReplicas(image, context, rules)
        const outcome = recover(rules, replicas, context, timeoutMs)
        outcomes.push({ ...outcome, name: partitionName(topic.name, partitionId) })
        const { leader: uncleanLeader } = outcome
        if (uncleanLeader === undefined) continue
        records.push(
          ...skipUsedEpochs(rules, replicas),
          partitionChange({ ...rules, uncleanLeader })!,
        )
      }
      return next < reported.length
        ? { records, rest: from(next, outcomes), isAtomic: false }
        : { records, response: outcomes, isAtomic: false }
    },
  })
  return from(0, [])
}

/**
 * Limit on how far unclean recovery may raise a partition's leader epoch. Each increment takes one record, and a
 * damaged log could report any epoch.
 */
const SKIPPED_EPOCHS_MAX = 1000

/**
 * Returns records that raise a leaderless partition's leader epoch to the highest epoch in its replicas' logs. A
 * log can be ahead like this only if the KRaft quorum has lost metadata. Without these records, followers would
 * reject batches whose epoch is higher than their leader's.
 */
export function skipUsedEpochs(
  { metadataVersion, partition, partitionId, topicId }: PartitionChange,
  replicas: readonly RecoveryReplica[],
): MetadataRecord[] {
  const count = Math.max(...replicas.map(({ log }) => log?.lastEpoch ?? -1)) - partition.leaderEpoch
  if (count <= 0 || count > SKIPPED_EPOCHS_MAX) return []
  const change = partitionChangeRecord({ topicId, partitionId, leader: NO_NODE_ID })
  const version = partitionRecordVersion(metadataVersion)
  return Array.from({ length: count }, () =>
    metadataRecord(partitionChangeRecordSchema, change, version),
  )
}

interface ReportedReplica extends RecoveryReplica {
  readonly log: ReportedLog | undefined
}

/**
 * Returns each replica with the log state that its broker reported. A report counts only while that broker is
 * active, and only in the leader epoch in which it was sent.
 */
export function reportedReplicas(
  { cluster }: MetadataImage,
  { sessions }: DecisionContext,
  rules: PartitionChange,
): ReportedReplica[] {
  const { topicId, partitionId, partition } = rules
  return partition.replicas.map((id) => {
    const session = isActive(cluster, id)
      ? sessions.get(id, cluster.brokers.get(id)!.epoch)
      : undefined
    const log = session?.leaderlessLogs.get(topicId)?.get(partitionId)
    return {
      id,
      log: log?.leaderEpoch === partition.leaderEpoch ? log : undefined,
      // Require that the replica's broker has not reported its log as unreadable. The metadata shows a failed disk
      // only if it records which log directory holds the replica.
      canLead: rules.isAcceptableLeader(id) && log?.logEndOffset !== NO_OFFSET,
    }
  })
}

/**
 * Whether an ISR or ELR member could be elected without unclean recovery. This can be true briefly after its broker
 * is unfenced, until the controller updates this partition.
 */
function hasCleanLeader(rules: PartitionChange): boolean {
  const { isr, eligibleLeaderReplicas } = rules.partition
  const isAcceptable = (id: NodeId): boolean => rules.isAcceptableLeader(id)
  return (isr.length > 0 ? isr : eligibleLeaderReplicas).some(isAcceptable)
}

function recover(
  { partition, minInsyncReplicas, allowsUncleanElection }: PartitionChange,
  replicas: readonly ReportedReplica[],
  { monotonicMs }: DecisionContext,
  timeoutMs: number,
): Omit<RecoveryOutcome, 'name'> {
  const firstReportMs = Math.min(...replicas.map(({ log }) => log?.sinceMs ?? monotonicMs))
  const waitedMs = monotonicMs - firstReportMs
  // Compute the replication factor without the replicas that a reassignment is adding. The replication factor caps
  // the minimum ISR, and writes from before the reassignment were acknowledged under the lower cap.
  const originalCount = partition.replicas.length - partition.addingReplicas.length
  const isOverdue = waitedMs >= timeoutMs
  const plan = planRecovery({
    replicas: replicas.filter(
      ({ id, log }) => log !== undefined || !isOverdue || !isNeverInSync(partition, id),
    ),
    minInsyncReplicas: Math.min(minInsyncReplicas, originalCount),
    allowsUncleanElection,
    isOverdue,
  })
  return { ...plan, replicas, waitedMs }
}

/**
 * Whether this is the only replica that a reassignment is adding. It has then never been in the ISR, because
 * joining the ISR would have completed the reassignment.
 */
function isNeverInSync({ addingReplicas, removingReplicas }: PartitionImage, id: NodeId): boolean {
  return addingReplicas.length === 1 && addingReplicas[0] === id && removingReplicas.length <= 1
}
