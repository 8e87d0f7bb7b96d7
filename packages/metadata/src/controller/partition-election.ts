import { NO_NODE_ID, type NodeId } from '@samsa/base'
import type { PartitionImage } from '../image/image.ts'

/** A partition that may need a new leader, and its election rules. */
export interface ElectionContext {
  readonly partition: Pick<PartitionImage, 'lastKnownLeaderReplicas' | 'leader'>
  /** True if ELR (KIP-966) is enabled. */
  readonly usesEligibleLeaderReplicas: boolean
  /** `unclean.leader.election.enable` of the topic. */
  readonly allowsUncleanElection: boolean
  /** True if an unclean election picks the replica with the most complete log (see `unclean-recovery.ts`). */
  readonly usesUncleanRecovery: boolean
  readonly uncleanLeader?: NodeId | undefined
  /** True for a preferred leader election, which picks the first replica if it is eligible. */
  readonly prefersFirstReplica?: boolean
  isAcceptableLeader(id: NodeId): boolean
}

/** The partition's target replicas, ISR and ELR. Electing a leader from the ELR moves it into the ISR. */
export interface ElectionTargetState {
  readonly replicas: readonly NodeId[]
  isr: readonly NodeId[]
  eligible: readonly NodeId[]
}

export interface PartitionElection {
  /** The elected partition leader; −1 if no replica can lead. */
  readonly leader: NodeId
  readonly isUnclean: boolean
}

/**
 * Chooses the next leader (KIP-966), in this order: the current leader; an ISR member (an ELR member if the ISR is
 * empty) in assignment order; the replica chosen by unclean recovery. Without unclean recovery the fallback is
 * Apache Kafka's: the last known leader, then any replica if unclean election is enabled. A preferred leader
 * election tries the first replica before all others.
 */
export function elect(context: ElectionContext, targets: ElectionTargetState): PartitionElection {
  const { leader } = context.partition
  const pool = targets.isr.length > 0 ? targets.isr : targets.eligible
  const mayLead = (id: NodeId): boolean => pool.includes(id) && context.isAcceptableLeader(id)
  const first = context.prefersFirstReplica === true ? targets.replicas.slice(0, 1) : []
  const clean = [...first, leader, ...targets.replicas].find(mayLead)
  if (clean !== undefined) return { leader: clean, isUnclean: false }
  const unclean = uncleanLeader(context, targets)
  return { leader: unclean ?? NO_NODE_ID, isUnclean: unclean !== undefined }
}

function uncleanLeader(context: ElectionContext, targets: ElectionTargetState): NodeId | undefined {
  const { partition, usesEligibleLeaderReplicas } = context
  if (context.usesUncleanRecovery) return context.uncleanLeader
  const [lastKnown, ...others] = partition.lastKnownLeaderReplicas
  const isPoolEmpty = targets.isr.length === 0 && targets.eligible.length === 0
  if (usesEligibleLeaderReplicas && isPoolEmpty && lastKnown !== undefined && others.length === 0) {
    if (context.isAcceptableLeader(lastKnown)) return lastKnown
  }
  if (!context.allowsUncleanElection) return undefined
  return targets.replicas.find((id) => context.isAcceptableLeader(id))
}
