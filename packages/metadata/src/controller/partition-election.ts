import { NO_NODE_ID, type NodeId } from '@samsa/base'
import type { PartitionImage } from '../image/image.ts'

/** A partition that may need another leader, and the rules by which it gets one. */
export interface ElectionContext {
  readonly partition: Pick<PartitionImage, 'lastKnownLeaderReplicas' | 'leader'>
  /** KIP-966 is finalized. */
  readonly usesEligibleLeaderReplicas: boolean
  /** `unclean.leader.election.enable` of the topic. */
  readonly allowsUncleanElection: boolean
  /** An unclean leader is chosen by comparing logs (`unclean-recovery.ts`), and comes as `uncleanLeader`. */
  readonly usesUncleanRecovery: boolean
  readonly uncleanLeader?: NodeId | undefined
  /** An election of the preferred leader: the first replica leads where it may. */
  readonly prefersFirstReplica?: boolean
  isAcceptableLeader(id: NodeId): boolean
}

/** What is to be; an election from the eligible replicas moves one of them into the ISR. */
export interface Targets {
  readonly replicas: readonly NodeId[]
  isr: readonly NodeId[]
  eligible: readonly NodeId[]
}

export interface Election {
  /** −1 where nobody may lead. */
  readonly leader: NodeId
  readonly isUnclean: boolean
}

/**
 * Who leads next: the present leader, a replica of the ISR (of the ELR when the ISR is empty) in order
 * of assignment, then the replica that unclean recovery has chosen. Without unclean recovery, as in Apache
 * Kafka: the last known leader, and any replica if that is allowed. An election of the preferred leader
 * begins with the first replica. KIP-966.
 */
export function elect(context: ElectionContext, targets: Targets): Election {
  const { leader } = context.partition
  const pool = targets.isr.length > 0 ? targets.isr : targets.eligible
  const mayLead = (id: NodeId): boolean => pool.includes(id) && context.isAcceptableLeader(id)
  const first = context.prefersFirstReplica === true ? targets.replicas.slice(0, 1) : []
  const clean = [...first, leader, ...targets.replicas].find(mayLead)
  if (clean !== undefined) return { leader: clean, isUnclean: false }
  const unclean = uncleanLeader(context, targets)
  return { leader: unclean ?? NO_NODE_ID, isUnclean: unclean !== undefined }
}

function uncleanLeader(context: ElectionContext, targets: Targets): NodeId | undefined {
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
