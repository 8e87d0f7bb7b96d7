import { type LeaderEpoch, NO_LEADER_EPOCH, type NodeId, type Offset, ZERO_UUID } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import type { FollowerIdentity } from '../partition/role/follower-progress.ts'
import type { LocalPartition } from '../partition/local-partition.ts'
import type { ReplicaManager } from '../partition/replica-manager.ts'
import type { FetchPartition } from './fetch-partition.ts'
import { isServed } from './nearby.ts'

/** Whose eyes a partition is looked at with. */
export interface FetchTerms {
  readonly replicas: ReplicaManager
  /** Topics are named by id; the zero id is one that nobody has. */
  readonly usesTopicIds: boolean
  /** Below 0 for whoever is none. */
  readonly replicaId: number
  /** Who asks for replication: another broker, or somebody who says so. */
  readonly follower: FollowerIdentity | undefined
  /** Wants neither open transactions nor aborted ones. */
  readonly isReadCommitted: boolean
  /** Reads to the log's end, committed or not. */
  readonly isReadToEnd: boolean
  /** A consumer that is served by followers too, up to their high watermark. */
  readonly acceptsFollower: boolean
  /**
   * A follower is told of a new high watermark at once. Only where consumers are sent to followers: it doubles
   * the fetches of a partition that is written to now and then.
   */
  readonly tellsCommits: boolean
  /** The request has just come: what a follower asks for tells what it has. */
  readonly isNews: boolean
  mayRead(topic: string): boolean
  /** Another replica that is to be read from; −1 for this one. */
  nearbyReplica(replica: LocalPartition, at: Offset): NodeId
}

/**
 * Finds out what a partition has for its client, short of reading; true when there is something to
 * read below `upTo`. In Apache Kafka's order: unknown, forbidden, offline, another topic's id, wrong
 * epoch, no leader, diverged, out of range.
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

/** Whether a follower that consumers may be sent to has to hear of the high watermark now. */
export function isCommitUntold(
  partition: FetchPartition,
  replica: LocalPartition,
  { follower, tellsCommits }: FetchTerms,
): boolean {
  if (!tellsCommits || partition.toldHighWatermark === replica.highWatermark) return false
  return replica.isInSync(follower!.id)
}

/** First offset that may not be given. */
export function endOf(replica: LocalPartition, terms: FetchTerms): Offset {
  if (terms.isReadToEnd) return replica.log.logEndOffset
  return terms.isReadCommitted ? replica.lastStableOffset : replica.highWatermark
}

/** The replica here; undefined with the reason in the partition. */
function resolve(partition: FetchPartition, terms: FetchTerms): LocalPartition | undefined {
  const { replicas } = terms
  if (partition.topic === '' && terms.usesTopicIds) {
    partition.topic = replicas.topicName(partition.topicId) ?? ''
    // A follower's right is to the cluster, and is checked before anything is revealed.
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

/** What vanishes while the fetch is parked has been let in: it is an error like those of its log. */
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
  // It may have heard of the replicas of today before this node.
  return partition.currentLeaderEpoch === NO_LEADER_EPOCH
    ? ErrorCode.NOT_LEADER_OR_FOLLOWER
    : ErrorCode.UNKNOWN_LEADER_EPOCH
}

/**
 * Whether the log has what is asked for. It may have been cut off since, and gone on in another way: then
 * `divergingEpoch` says so (KIP-595).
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
