import { NO_LEADER_EPOCH, NO_NODE_ID, NO_OFFSET } from '@samsa/base'
import type { LeaderEpoch, NodeId, Offset } from '@samsa/base'
import type { PartitionImage } from '@samsa/metadata'
import { type FollowerProgress, unheard } from './follower-progress.ts'

/** Another node leads the partition, or none does. */
export interface Following {
  readonly name: 'following'
  /** −1 while there is none. */
  readonly leader: NodeId
  readonly epoch: LeaderEpoch
  /** Version of what the metadata says of the partition. */
  readonly partitionEpoch: number
}

/** In-sync replicas that the controller was asked for, and has not refused. */
export interface InSyncProposal {
  readonly inSync: readonly NodeId[]
  /**
   * As they were when it was made. Every request names their broker epochs of then (KIP-903): a broker that
   * has registered anew since may have lost what it had.
   */
  readonly followers: readonly FollowerProgress[]
}

/** This node leads the partition. */
export interface Leading {
  readonly name: 'leading'
  readonly leader: NodeId
  readonly epoch: LeaderEpoch
  readonly partitionEpoch: number
  /** Where the log ended when the epoch began; −1 until it can be led here. */
  readonly epochStartOffset: Offset
  /** The replicas on other nodes. */
  readonly followers: readonly FollowerProgress[]
  /** As they are committed; this node among them. */
  readonly inSync: readonly NodeId[]
  readonly proposal: InSyncProposal | undefined
  /** Replicas that the partition has without those that a move adds. */
  readonly replicationFactor: number
  /** A move is under way. */
  readonly isReassigning: boolean
}

/** What this node is to one of its partitions. */
export type Role = Leading | Following

/** Before the metadata has said anything. */
export const unassigned: Following = {
  name: 'following',
  leader: NO_NODE_ID,
  epoch: NO_LEADER_EPOCH,
  partitionEpoch: -1,
}

/**
 * The role that committed metadata gives to `self`. A leader keeps what it knows of its followers as long as
 * nobody else can have led in between: their logs might have been cut. A change that it has proposed ends
 * with the next version of the partition.
 */
export function roleOf(image: PartitionImage, self: NodeId, before: Role): Role {
  const { addingReplicas, leader, leaderEpoch: epoch, partitionEpoch, replicas } = image
  if (leader !== self) return { name: 'following', leader, epoch, partitionEpoch }
  const led = before.name === 'leading' && epoch - before.epoch <= 1 ? before : undefined
  const progressOf = (id: NodeId): FollowerProgress => (led && followerIn(led, id)) ?? unheard(id)
  return {
    name: 'leading',
    leader,
    epoch,
    partitionEpoch,
    epochStartOffset: led?.epoch === epoch ? led.epochStartOffset : NO_OFFSET,
    followers: replicas.filter((id) => id !== self).map(progressOf),
    inSync: image.isr,
    proposal: led?.partitionEpoch === partitionEpoch ? led.proposal : undefined,
    replicationFactor: replicas.filter((id) => !addingReplicas.includes(id)).length,
    isReassigning: addingReplicas.length > 0 || image.removingReplicas.length > 0,
  }
}

/** The epoch begins, with the log as it is: who is in sync has all of `replica.lag.time.max.ms` from now on. */
export function begun(role: Leading, logEndOffset: Offset, nowMs: number): Leading {
  const followers = role.followers.map((follower) => {
    const heardMs = role.inSync.includes(follower.id) ? nowMs : -Infinity
    return {
      ...follower,
      leaderEndOffset: logEndOffset,
      fetchedMs: heardMs,
      caughtUpMs: heardMs,
    }
  })
  return { ...role, epochStartOffset: logEndOffset, followers }
}

/** The replica on another node, if it has one. */
export function followerIn(
  { followers }: Leading | InSyncProposal,
  id: NodeId,
): FollowerProgress | undefined {
  for (const follower of followers) if (follower.id === id) return follower
  return undefined
}

/** It is one of the followers. */
export function withProgress(role: Leading, progress: FollowerProgress): Leading {
  const at = role.followers.findIndex(({ id }) => id === progress.id)
  return { ...role, followers: role.followers.with(at, progress) }
}

/** Committed in-sync replicas and those that are proposed: what is committed has to be on all of them. */
export function isMaximallyInSync({ inSync, proposal }: Leading, id: NodeId): boolean {
  return inSync.includes(id) || proposal?.inSync.includes(id) === true
}

/** Replicas in sync that acks=all asks for; a partition never needs more than it has. */
export function minInSyncOf({ followers }: Leading, minInsyncReplicas: number): number {
  return Math.min(minInsyncReplicas, followers.length + 1)
}
