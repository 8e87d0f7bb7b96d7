import type { NodeId } from '@samsa/base'
import { mostCompleteReplicas, type ReplicaLogEnd } from '@samsa/protocol'
import { UNCLEAN_RECOVERY, usesEligibleLeaderReplicas } from '../image/features.ts'
import type { MetadataImage, PartitionImage } from '../image/image.ts'

/*
 * Unclean recovery (KIP-966) finds a leader for a partition that has no ISR or ELR member to elect.
 * Brokers report the logs of their leaderless partitions in heartbeats, and the most complete one leads:
 *
 * | replicas that have reported | before the timeout | after it |
 * | --- | --- | --- |
 * | all | elect | elect |
 * | enough intact ones to overlap every set that could have acknowledged a write | wait | elect |
 * | fewer | wait | wait |
 *
 * With `unclean.leader.election.enable` the controller waits only for replicas that are online.
 */

/** One replica of a leaderless partition, as the controller knows it. */
export interface RecoveryReplica {
  readonly id: NodeId
  /**
   * Where the replica's log ends; undefined if its broker is not active or has not reported that in this leader
   * epoch.
   */
  readonly log: ReplicaLogEnd | undefined
  /** True if the replica's broker is active and its log directory is online. */
  readonly canLead: boolean
}

export interface RecoveryInput {
  /** The partition's replicas in assignment order. If two logs are equally complete, the earlier replica is elected. */
  readonly replicas: readonly RecoveryReplica[]
  /** The partition's minimum ISR size: every committed write is on at least this many replicas. */
  readonly minInsyncReplicas: number
  readonly allowsUncleanElection: boolean
  /** True if `samsa.unclean.recovery.timeout.ms` has passed since the first replica reported its log. */
  readonly isOverdue: boolean
}

export interface RecoveryPlan {
  /**
   * The replica to elect as partition leader; undefined while the controller must wait for more replicas to report
   * their logs.
   */
  readonly leader: NodeId | undefined
  /**
   * The replicas whose logs are not available for comparison. Unclean recovery is either waiting for them or has
   * elected a leader without them.
   */
  readonly absent: readonly NodeId[]
}

export function planRecovery(input: RecoveryInput): RecoveryPlan {
  const { replicas } = input
  const absent = replicas.filter(({ log }) => log === undefined).map(({ id }) => id)
  if (!hasWaitedEnough(input)) return { leader: undefined, absent }
  const best = mostCompleteReplicas(replicas)
  const leader = best.find(({ canLead }) => canLead)?.id
  // If none of the replicas with the most complete log can lead, their log directories are offline. Keep waiting
  // for them, because electing another replica would lose records.
  return {
    leader,
    absent: leader === undefined ? [...absent, ...best.map(({ id }) => id)] : absent,
  }
}

function hasWaitedEnough(input: RecoveryInput): boolean {
  const { replicas, minInsyncReplicas, allowsUncleanElection, isOverdue } = input
  if (replicas.every(({ log }) => log !== undefined)) return true
  if (allowsUncleanElection) {
    return isOverdue || replicas.every(({ canLead, log }) => log !== undefined || !canLead)
  }
  const intact = replicas.filter(({ log }) => log?.isIntact === true).length
  return isOverdue && intact > replicas.length - minInsyncReplicas
}

/**
 * Returns a predicate for whether a partition uses unclean recovery instead of Apache Kafka's rule of electing the
 * last known leader. This requires ELR, because only then may the ISR be empty, and every voter and replica must
 * support the feature.
 */
export function uncleanRecoveryScope(
  { cluster, features }: MetadataImage,
  voters: readonly NodeId[],
): (partition: PartitionImage) => boolean {
  const isSupported =
    usesEligibleLeaderReplicas(features) &&
    voters.every((id) => supportsRecovery(cluster.controllers.get(id)))
  return ({ replicas }) =>
    isSupported &&
    replicas.length > 1 &&
    replicas.every((id) => supportsRecovery(cluster.brokers.get(id)))
}

/**
 * Whether a node supports unclean recovery. An unregistered node counts as supporting it, because it is not
 * running.
 */
function supportsRecovery(
  node: { readonly features: readonly { readonly name: string }[] } | undefined,
): boolean {
  return node === undefined || node.features.some(({ name }) => name === UNCLEAN_RECOVERY)
}
