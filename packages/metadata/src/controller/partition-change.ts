import { NO_NODE_ID, type NodeId, type Uuid } from '@samsa/base'
import {
  type PartitionChangeRecord,
  partitionChangeRecord,
  partitionChangeRecordSchema,
} from '@samsa/protocol'
import { type MetadataRecord, metadataRecord } from '@samsa/raft'
import { NO_LEADER_CHANGE } from '../delta/topics-delta-builder.ts'
import type { PartitionImage } from '../image/image.ts'
import {
  bumpsLeaderEpochOnIsrShrink,
  hasDirectoryAssignment,
  partitionRecordVersion,
} from '../image/metadata-version.ts'
import { RECOVERING } from '../image/unclean-elections.ts'
import {
  elect,
  type Election,
  type ElectionContext,
  type Targets as ElectionTargets,
} from './partition-election.ts'
import { assignmentOf, completed, type ReplicaAssignment } from './reassignment.ts'

/** What is to become of a partition, and by which rules. */
export interface PartitionChange extends ElectionContext {
  readonly topicId: Uuid
  readonly partitionId: number
  readonly partition: PartitionImage
  readonly metadataVersion: number
  /** `min.insync.replicas` of the topic. */
  readonly minInsyncReplicas: number
  readonly targetIsr: readonly NodeId[]
  /** The leader says that it has recovered; by default that stays as it is. */
  readonly targetLeaderRecoveryState?: number
  /** A move begins, or is taken back; by default the partition stays where it is. */
  readonly targetAssignment?: ReplicaAssignment
  /** Where the replicas lie, which was not known or has changed; `partition` has them already. */
  readonly targetDirectories?: readonly Uuid[]
  /** Lost its unsynced records: not eligible any more; undefined when none did. */
  readonly uncleanReplica: NodeId | undefined
  /** Where a replica goes that the partition did not have. */
  directoryForNewReplica(id: NodeId): Uuid
}

/**
 * The record that takes a partition to its target ISR and replicas, ends its move where that is done,
 * and elects a leader where the present one cannot stay; undefined when nothing changes.
 */
export function partitionChange(change: PartitionChange): MetadataRecord | undefined {
  const { partition, topicId, partitionId, metadataVersion } = change
  const record = partitionChangeRecord({ topicId, partitionId })
  const targets = targetsOf(change)
  const election = elect(change, targets)
  if (election.leader !== partition.leader) setLeader(record, change, targets, election)
  const losesReplica = partition.replicas.some((id) => !targets.replicas.includes(id))
  if (losesReplica) keepLeaderInNewEpoch(record, partition)

  setEligibleReplicas(record, change, targets)
  setIsr(record, change, targets)
  setLastKnownLeader(record, change)
  setAssignment(record, change, targets)
  if (!election.isUnclean) setRecoveryState(record, change)
  if (change.targetDirectories !== undefined) record.directories = [...change.targetDirectories]
  if (isNoChange(record)) return undefined
  return metadataRecord(
    partitionChangeRecordSchema,
    record,
    partitionRecordVersion(metadataVersion),
  )
}

type Targets = ElectionTargets & ReplicaAssignment

function targetsOf(change: PartitionChange): Targets {
  const { partition, uncleanReplica } = change
  const { eligibleLeaderReplicas } = partition
  const assignment = change.targetAssignment ?? assignmentOf(partition)
  const targets = completed({ ...assignment, isr: change.targetIsr })
  const { isr } = targets
  if (!change.usesEligibleLeaderReplicas) return { ...targets, eligible: eligibleLeaderReplicas }
  if (isr.length >= change.minInsyncReplicas) return { ...targets, eligible: [] }
  const candidates = new Set([...eligibleLeaderReplicas, ...partition.isr])
  const eligible = [...candidates].filter(
    (id) => targets.replicas.includes(id) && !isr.includes(id) && id !== uncleanReplica,
  )
  return { ...targets, eligible }
}

function setLeader(
  record: PartitionChangeRecord,
  { partition }: PartitionChange,
  targets: Targets,
  { leader, isUnclean }: Election,
): void {
  record.leader = leader
  if (targets.eligible.includes(leader)) {
    targets.isr = [leader]
    targets.eligible = targets.eligible.filter((id) => id !== leader)
  }
  if (!isUnclean) return
  record.isr = [leader]
  if (partition.leaderRecoveryState !== RECOVERING) record.leaderRecoveryState = RECOVERING
}

function setEligibleReplicas(
  record: PartitionChangeRecord,
  change: PartitionChange,
  targets: Targets,
): void {
  const isCleared = record.isr !== null || !change.usesEligibleLeaderReplicas
  const eligible = isCleared ? [] : targets.eligible
  if (!sameNodes(eligible, change.partition.eligibleLeaderReplicas)) {
    record.eligibleLeaderReplicas = [...eligible]
  }
}

function setIsr(record: PartitionChangeRecord, change: PartitionChange, targets: Targets): void {
  const { partition, metadataVersion, usesEligibleLeaderReplicas } = change
  const mayBeEmpty = usesEligibleLeaderReplicas
  if (record.isr === null && (targets.isr.length > 0 || mayBeEmpty)) {
    if (!sameNodes(targets.isr, partition.isr)) record.isr = [...targets.isr]
  }
  const { isr } = record
  const shrinks = isr !== null && partition.isr.some((id) => !isr.includes(id))
  if (shrinks && bumpsLeaderEpochOnIsrShrink(metadataVersion))
    keepLeaderInNewEpoch(record, partition)
}

function keepLeaderInNewEpoch(record: PartitionChangeRecord, partition: PartitionImage): void {
  if (record.leader === NO_LEADER_CHANGE) record.leader = partition.leader
}

/** Remembered when the partition first has no leader, forgotten when it has one again. */
function setLastKnownLeader(record: PartitionChangeRecord, change: PartitionChange): void {
  const { partition, usesEligibleLeaderReplicas } = change
  if (!usesEligibleLeaderReplicas) return
  const knowsLast = partition.lastKnownLeaderReplicas.length > 0
  const losesLeader = record.leader === NO_NODE_ID && partition.leader !== NO_NODE_ID
  if (losesLeader && !knowsLast) record.lastKnownElr = [partition.leader]
  else if (record.leader >= 0 && knowsLast) record.lastKnownElr = []
}

function setAssignment(
  record: PartitionChangeRecord,
  change: PartitionChange,
  { replicas, adding, removing }: Targets,
): void {
  const { partition, metadataVersion } = change
  if (!sameNodes(replicas, partition.replicas)) {
    record.replicas = [...replicas]
    if (hasDirectoryAssignment(metadataVersion)) {
      const directoryOf = (id: NodeId): Uuid =>
        partition.directories[partition.replicas.indexOf(id)] ?? change.directoryForNewReplica(id)
      record.directories = replicas.map(directoryOf)
    }
  }
  if (!sameNodes(removing, partition.removingReplicas)) record.removingReplicas = [...removing]
  if (!sameNodes(adding, partition.addingReplicas)) record.addingReplicas = [...adding]
}

function setRecoveryState(
  record: PartitionChangeRecord,
  { partition, targetLeaderRecoveryState: target = partition.leaderRecoveryState }: PartitionChange,
): void {
  if (target !== partition.leaderRecoveryState) record.leaderRecoveryState = target
}

function isNoChange(record: PartitionChangeRecord): boolean {
  return (
    record.isr === null &&
    record.leader === NO_LEADER_CHANGE &&
    record.leaderRecoveryState === -1 &&
    record.eligibleLeaderReplicas === null &&
    record.lastKnownElr === null &&
    record.replicas === null &&
    record.directories === null &&
    record.removingReplicas === null &&
    record.addingReplicas === null
  )
}

function sameNodes(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  return a.length === b.length && a.every((id, index) => id === b[index])
}
