import {
  leaderEpoch,
  type NodeId,
  nodeId,
  type Offset,
  offset,
  type Uuid,
  ZERO_UUID,
} from '@samsa/base'
import type { BrokerRegistrationImage, PartitionImage } from '@samsa/metadata'
import { brokerImage, partitionImage } from '@samsa/metadata/test-support'
import type { Brokers, FollowerProgress } from '../src/partition/role/follower-progress.ts'
import { initialProgress } from '../src/partition/role/follower-progress.ts'
import { beginLeaderEpoch, type Leading, roleOf, unassigned } from '../src/partition/role/role.ts'

export const SELF: NodeId = nodeId(1)
export const UNKNOWN_TOPIC: Uuid = ZERO_UUID

/** Builds brokers that are registered with epoch 1 and not fenced. `changes` overrides fields by node ID. */
export function brokersOf(
  ids: readonly number[],
  changes: Readonly<Record<number, Partial<BrokerRegistrationImage>>> = {},
): Brokers {
  return new Map(ids.map((id) => [nodeId(id), brokerImage(id, changes[id])]))
}

/** Builds a partition with these replicas, all in the ISR unless `more` overrides that. */
export function imageOf(
  replicas: readonly number[],
  more: Partial<PartitionImage> = {},
): PartitionImage {
  return { ...partitionImage(replicas), ...more }
}

/** Builds the state of node 1 as a partition leader since time 0. Its leader epoch begins at the given start offset. */
export function leadingOf(
  replicas: readonly number[],
  isr: readonly number[],
  start: number = 0,
): Leading {
  const image = imageOf(replicas, { isr: isr.map(nodeId), leaderEpoch: leaderEpoch(3) })
  return beginLeaderEpoch(roleOf(image, SELF, unassigned) as Leading, offset(start), 0)
}

/** Returns a copy of a partition leader's state, with one follower's replication progress replaced. */
export function knowing(role: Leading, id: number, known: Partial<FollowerProgress>): Leading {
  const followers = role.followers.map((follower) =>
    follower.id === id ? { ...initialProgress(follower.id), brokerEpoch: 1, ...known } : follower,
  )
  return { ...role, followers }
}

export const at = (end: number): { logEndOffset: Offset } => ({ logEndOffset: offset(end) })
