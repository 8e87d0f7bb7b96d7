import { type LeaderEpoch, NO_LEADER_EPOCH, type NodeId, type Offset, ZERO_UUID } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import type { FollowerIdentity } from '../partition/role/follower-progress.ts'
import type { LocalPartition } from '../partition/local-partition.ts'
import type { ReplicaManager } from '../partition/replica-manager.ts'
import type { FetchPartition } from './fetch-partition.ts'
import { isServed } from './nearby.ts'

/** Parameters of a Fetch request that apply to all its partitions. */
export interface FetchTerms {
  readonly replicas: ReplicaManager
  /** Whether topics are identified by ID. The zero ID then matches no topic. */
  readonly usesTopicIds: boolean
  /** Negative for a consumer. */
  readonly replicaId: number
  /** Set for a replication fetch, from another broker or a client that claims to be one. */
  readonly follower: FollowerIdentity | undefined
  /** Whether records of open and aborted transactions must be excluded. */
  readonly isReadCommitted: boolean
  /** Whether the fetch reads to the log end offset, beyond the high watermark. */
  readonly isReadToEnd: boolean
  /** Whether this is a consumer that followers may also serve, up to their high watermark. */
  readonly acceptsFollower: boolean
  /**
   * Whether a follower is sent a new high watermark immediately. This is enabled only with follower fetching,
   * because it doubles the fetches of a partition with occasional writes.
   */
  readonly tellsCommits: boolean
  /** Whether the request has just arrived, so that a follower's fetch offset reflects its current progress. */
  readonly isNews: boolean
  mayRead(topic: string): boolean
  /** Returns the replica that the consumer should read from instead, or −1 for this one. */
  nearbyReplica(replica: LocalPartition, at: Offset): NodeId
}

/**
 * Examines a partition without reading it. Returns true if there are records to read below `upTo`. Errors are
 * checked in Apache Kafka's order: unknown, unauthorized, offline, inconsistent topic ID, wrong epoch, not leader,
 * diverged, out of range.
 */
export function lookAt(partition: FetchPartition, terms: FetchTerms): boolean {
  partition.beginLook(terms.replicaId, terms.acceptsFollower)
  const replica = resolve(partition, terms)
  if (replica === undefined) return false
  const refusal = refusalOf(partition, replica, terms)
  if (refusal !== ErrorCode.NONE) {
    partition.fail(refusal)
    return false
  }
  const position = positionRefusalOf(partition, replica)
  if (position !== ErrorCode.NONE) {
    partition.fail(position)
    return false
  }
  const isDiverged = partition.divergingEpoch !== undefined
  if (terms.follower !== undefined && terms.isNews && !isDiverged) {
    const { fetchOffset, replicaLogStart } = partition
    if (terms.tellsCommits) partition.assumeTold(replica.highWatermark)
    if (!replica.noteFetch(terms.follower, fetchOffset, replicaLogStart)) {
      partition.fail(ErrorCode.NOT_LEADER_OR_FOLLOWER)
      return false
    }
  }
  partition.noteLog(replica, endOf(replica, terms))
  partition.highWatermark = replica.highWatermark
  partition.lastStableOffset = replica.lastStableOffset
  partition.logStartOffset = replica.log.logStartOffset
  if (isDiverged) return false
  partition.nearbyReplica = terms.nearbyReplica(replica, partition.fetchOffset)
  return partition.nearbyReplica < 0 && partition.fetchOffset < partition.upTo
}

/** Whether an in-sync follower that may serve consumers must be sent the high watermark now. */
export function isCommitUntold(
  partition: FetchPartition,
  replica: LocalPartition,
  { follower, tellsCommits }: FetchTerms,
): boolean {
  if (!tellsCommits || partition.toldHighWatermark === replica.highWatermark) return false
  return replica.isInSync(follower!.id)
}

/** Returns the first offset that this fetch must not read. */
export function endOf(replica: LocalPartition, terms: FetchTerms): Offset {
  if (terms.isReadToEnd) return replica.log.logEndOffset
  return terms.isReadCommitted ? replica.lastStableOffset : replica.highWatermark
}

/** Returns the local replica, or undefined after setting the partition's error code. */
function resolve(partition: FetchPartition, terms: FetchTerms): LocalPartition | undefined {
  const { replicas } = terms
  if (partition.topic === '' && terms.usesTopicIds) {
    partition.topic = replicas.topicName(partition.topicId) ?? ''
    // A follower is authorized on the cluster, and that is checked before revealing whether the topic exists.
    const isUnknown = partition.topic === '' && (terms.follower === undefined || terms.mayRead(''))
    if (isUnknown) return refuse(partition, ErrorCode.UNKNOWN_TOPIC_ID, true)
  }
  const { topic } = partition
  if (!terms.mayRead(topic)) return refuse(partition, ErrorCode.TOPIC_AUTHORIZATION_FAILED, true)
  let { replica } = partition
  if (replica === undefined || replica.isStopped) {
    replica = replicas.topic(topic)?.partitions[partition.index]
    partition.replica = replica
    if (replica === undefined) {
      const errorCode = replicas.absence(topic, partition.index)
      const isUnknown = errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
      return refuse(partition, errorCode, isUnknown)
    }
  }
  partition.isAtDoor = false
  const isAnother = partition.topicId !== ZERO_UUID && partition.topicId !== replica.topicId
  return isAnother ? refuse(partition, ErrorCode.INCONSISTENT_TOPIC_ID, false) : replica
}

/**
 * Sets an error. A partition that disappears while the fetch is parked was already resolved, so it counts as a log
 * error and not as erroneous.
 */
function refuse(partition: FetchPartition, errorCode: number, isAtDoor: boolean): undefined {
  partition.fail(errorCode)
  if (!isAtDoor) partition.isAtDoor = false
  partition.isErroneous = partition.isAtDoor
  return undefined
}

function refusalOf(
  partition: FetchPartition,
  replica: LocalPartition,
  { acceptsFollower, follower }: FetchTerms,
): number {
  const { refusal } = replica
  if (refusal !== ErrorCode.NONE && refusal !== ErrorCode.NOT_LEADER_OR_FOLLOWER) return refusal
  const epochRefusal = replica.epochRefusal(partition.currentLeaderEpoch)
  if (epochRefusal !== ErrorCode.NONE) return epochRefusal
  if (!isServed(replica, acceptsFollower)) return refusal
  if (follower === undefined || replica.isFollowedBy(follower.id)) return ErrorCode.NONE
  // The follower may have learned the current replica set before this broker.
  return partition.currentLeaderEpoch === NO_LEADER_EPOCH
    ? ErrorCode.NOT_LEADER_OR_FOLLOWER
    : ErrorCode.UNKNOWN_LEADER_EPOCH
}

/**
 * Checks that the fetch offset is in the log. If the follower's log has diverged from this one, sets
 * `divergingEpoch` (KIP-595).
 */
function positionRefusalOf(partition: FetchPartition, { log }: LocalPartition): number {
  const { lastFetchedEpoch, fetchOffset } = partition
  const isInLog = fetchOffset >= log.logStartOffset && fetchOffset <= log.logEndOffset
  if (lastFetchedEpoch === NO_LEADER_EPOCH) return isInLog ? ErrorCode.NONE : OUT_OF_RANGE
  const end = log.endOffsetForEpoch(lastFetchedEpoch as LeaderEpoch)
  if (end.leaderEpoch < 0 || end.endOffset < 0 || fetchOffset < log.logStartOffset) {
    return OUT_OF_RANGE
  }
  if (end.leaderEpoch >= lastFetchedEpoch && end.endOffset >= fetchOffset) return ErrorCode.NONE
  partition.divergingEpoch = end
  return ErrorCode.NONE
}

const OUT_OF_RANGE = ErrorCode.OFFSET_OUT_OF_RANGE
