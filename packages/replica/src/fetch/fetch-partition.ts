import { NO_LEADER_EPOCH, NO_NODE_ID, NO_OFFSET } from '@samsa/base'
import type { NodeId, Offset, Uuid } from '@samsa/base'
import type { EpochEndOffset, LogRead } from '@samsa/log'
import { ErrorCode, type FetchRequestTopicPartition } from '@samsa/protocol'
import { Watcher, type WatchList } from '../waiting/watch-list.ts'
import { canServeFetch } from './read-replica.ts'
import { CONSUMER, readsToEnd } from './replica-id.ts'
import type { LocalPartition } from '../partition/local-partition.ts'

/** The session or sessionless fetch that a `FetchPartition` belongs to. */
export interface FetchOwner {
  /**
   * Called while one of the fetch's partitions is changing. The change is not complete yet, so the fetch must only
   * note it and act later.
   */
  onPartitionChange(partition: FetchPartition): void
}

/**
 * One partition of a fetch. In a session it persists between requests, and holds what the client requested, what it
 * was last sent, and whether anything may have changed since (`isDirty`). An unchanged partition watches its
 * replica, so a request needs to check only the partitions that changed.
 */
export class FetchPartition extends Watcher {
  owner: FetchOwner
  /** Topic name; '' until the topic ID is resolved. It then stays, even if the topic is deleted. */
  topic: string
  /** The topic ID; the zero UUID if the client identified the topic by name. */
  readonly topicId: Uuid
  readonly index: number
  replica: LocalPartition | undefined

  /** The fetch offset, size limit and epochs from the client's latest request. An epoch of −1 means none. */
  fetchOffset: Offset
  maxBytes: number
  currentLeaderEpoch: number
  lastFetchedEpoch: number
  /** Log start offset of the fetching follower; −1 for a consumer. */
  replicaLogStart: Offset
  /** Replica ID of the request that last checked this partition; negative for a consumer. */
  replicaId: number
  acceptsFollower: boolean

  /** The high watermark and log start offset last sent to the client; −1 if never sent, or after an error. */
  sentHighWatermark: Offset
  sentLogStart: Offset
  /** The partition's position in the order in which its fetch session reads partitions, lowest first. */
  order: number
  isDirty: boolean
  isForgotten: boolean

  /** The error code found when a fetch last checked this partition. That check also sets the fields below. */
  errorCode: number
  /** Whether the partition was rejected before its log was consulted, because it is unknown or not authorized. */
  isErroneous: boolean
  /**
   * Whether the current Fetch request has yet to find this partition's log. Once the log is found, the partition no
   * longer counts as unknown or unauthorized in that request.
   */
  isUnresolved: boolean
  divergingEpoch: EpochEndOffset | undefined
  /** The preferred read replica for the client; −1 to keep reading from this broker. */
  preferredReadReplica: NodeId
  highWatermark: Offset
  lastStableOffset: Offset
  logStartOffset: Offset
  /** First offset that the client was not allowed to read when the partition was last checked. */
  upTo: Offset
  read: LogRead | undefined
  /** Whether the follower's reads of this partition are subject to the leader's replication throttle. */
  isThrottled: boolean
  /**
   * Bytes that the fetch could read from this partition at its last check. The next field is the total number of
   * bytes appended to the partition at that time.
   */
  availableBytes: number
  appendedBytesThen: number
  /**
   * Whether the partition may have had more records than `availableBytes` counted at the fetch's last check. That
   * is the case if the log extended beyond the offset that the client could read, or if this broker was a follower.
   */
  hadMore: boolean

  constructor(
    owner: FetchOwner,
    topic: string,
    topicId: Uuid,
    requested: FetchRequestTopicPartition,
  ) {
    super()
    this.owner = owner
    this.topic = topic
    this.topicId = topicId
    this.index = requested.partition
    this.replica = undefined
    this.fetchOffset = NO_OFFSET
    this.maxBytes = 0
    this.currentLeaderEpoch = NO_LEADER_EPOCH
    this.lastFetchedEpoch = NO_LEADER_EPOCH
    this.replicaLogStart = NO_OFFSET
    this.replicaId = CONSUMER
    this.acceptsFollower = false
    this.sentHighWatermark = NO_OFFSET
    this.sentLogStart = NO_OFFSET
    this.order = 0
    this.isDirty = true
    this.isForgotten = false
    this.errorCode = ErrorCode.NONE
    this.isErroneous = false
    this.isUnresolved = true
    this.divergingEpoch = undefined
    this.preferredReadReplica = NO_NODE_ID
    this.highWatermark = NO_OFFSET
    this.lastStableOffset = NO_OFFSET
    this.logStartOffset = NO_OFFSET
    this.upTo = NO_OFFSET
    this.read = undefined
    this.isThrottled = false
    this.availableBytes = 0
    this.appendedBytesThen = 0
    this.hadMore = false
    this.update(requested)
  }

  update(requested: FetchRequestTopicPartition): void {
    this.fetchOffset = requested.fetchOffset as Offset
    this.maxBytes = requested.partitionMaxBytes
    this.currentLeaderEpoch = Math.max(requested.currentLeaderEpoch, NO_LEADER_EPOCH)
    this.lastFetchedEpoch = Math.max(requested.lastFetchedEpoch, NO_LEADER_EPOCH)
    this.replicaLogStart = requested.logStartOffset as Offset
  }

  override onChange(): void {
    this.owner.onPartitionChange(this)
  }

  /** Clears the error code and offsets from the previous check of this partition. */
  resetResults(replicaId: number, acceptsFollower: boolean): void {
    this.replicaId = replicaId
    this.acceptsFollower = acceptsFollower
    this.preferredReadReplica = NO_NODE_ID
    this.isThrottled = false
    this.errorCode = ErrorCode.NONE
    this.isErroneous = false
    this.divergingEpoch = undefined
    this.highWatermark = NO_OFFSET
    this.lastStableOffset = NO_OFFSET
    this.logStartOffset = NO_OFFSET
    this.availableBytes = 0
  }

  /**
   * Sets the partition's error code and clears its offsets, because a Fetch response has no offsets for a failed
   * partition.
   */
  fail(errorCode: number): void {
    this.errorCode = errorCode
    this.divergingEpoch = undefined
    this.highWatermark = NO_OFFSET
    this.lastStableOffset = NO_OFFSET
    this.logStartOffset = NO_OFFSET
  }

  dropRead(): void {
    const { read } = this
    if (read === undefined) return
    this.read = undefined
    read.release()
  }

  watch(): void {
    if (this.replica !== undefined) this.#watchersOf(this.replica).add(this)
  }

  #watchersOf({ endWatchers, watchers }: LocalPartition): WatchList {
    return readsToEnd(this.replicaId) ? endWatchers : watchers
  }

  /**
   * Returns how many bytes the fetch could read below offset `upTo`, without reading the log; −1 if that cannot be
   * determined.
   */
  bytesNow(replica: LocalPartition, upTo: Offset): number {
    if (upTo <= this.fetchOffset || this.isThrottled) return 0
    let bytes = this.availableBytes
    if (upTo !== this.upTo) {
      // If the whole log was readable at the last check and still is, the newly readable bytes are just those appended
      // since. Otherwise the log must be read to find out.
      if (this.hadMore || !replica.isLeader || upTo < replica.log.logEndOffset) return -1
      bytes += replica.appendedBytes - this.appendedBytesThen
    }
    return Math.min(bytes, Math.max(0, this.maxBytes))
  }

  /** Whether an incremental response must include this partition. */
  get hasChanges(): boolean {
    return (
      this.read !== undefined ||
      this.errorCode !== ErrorCode.NONE ||
      this.divergingEpoch !== undefined ||
      this.preferredReadReplica >= 0 ||
      this.sentHighWatermark !== this.highWatermark ||
      this.sentLogStart !== this.logStartOffset
    )
  }

  /**
   * If the client has not been sent a high watermark yet, treats the current one as sent. A new high watermark ends
   * a follower's wait, so without this a follower that has no fetch session would never wait. The response still
   * includes the partition, to report its log start offset.
   */
  assumeHighWatermarkSent(highWatermark: Offset): void {
    if (this.sentHighWatermark === NO_OFFSET) this.sentHighWatermark = highWatermark
  }

  /** Records that the partition's high watermark and log start offset were sent to the client. */
  markSent(): void {
    const isError = this.errorCode !== ErrorCode.NONE
    this.sentHighWatermark = isError ? NO_OFFSET : this.highWatermark
    this.sentLogStart = this.logStartOffset
  }

  /**
   * Whether the client already has all records of this partition, so there is nothing to send. For a consumer this
   * compares with the high watermark regardless of isolation level, because the level may change between requests.
   * A follower outside the ISR never counts as up to date, because the leader must keep checking its fetches to let
   * it rejoin.
   */
  isUpToDate(replica: LocalPartition): boolean {
    return (
      this.errorCode === ErrorCode.NONE &&
      this.divergingEpoch === undefined &&
      this.preferredReadReplica < 0 &&
      canServeFetch(replica, this.acceptsFollower) &&
      replica.checkLeaderEpoch(this.currentLeaderEpoch) === ErrorCode.NONE &&
      this.fetchOffset >= this.#endOf(replica) &&
      this.sentHighWatermark === replica.highWatermark &&
      this.sentLogStart === replica.log.logStartOffset &&
      (this.replicaId < 0 || replica.isInSync(this.replicaId as NodeId))
    )
  }

  #endOf(replica: LocalPartition): Offset {
    return readsToEnd(this.replicaId) ? replica.log.logEndOffset : replica.highWatermark
  }

  /**
   * Marks the partition as unchanged and watches its replica for changes. Only bytes appended from now on count as
   * available.
   */
  markClean(replica: LocalPartition): void {
    this.isDirty = false
    this.availableBytes = 0
    this.highWatermark = replica.highWatermark
    this.recordBaseline(replica, this.#endOf(replica))
    this.#watchersOf(replica).add(this)
  }

  /**
   * Records that a follower was still caught up at its latest Fetch request (`polledMs`), because this partition
   * had not changed until then.
   */
  endCleanPeriod(polledMs: number): void {
    if (this.replicaId >= 0) this.replica?.noteCaughtUp(this.replicaId as NodeId, polledMs)
  }

  /**
   * Remembers the total number of bytes appended to the partition so far, so that a parked fetch can later work out
   * how many are new.
   */
  recordBaseline(replica: LocalPartition, upTo: Offset): void {
    this.upTo = upTo
    this.appendedBytesThen = replica.appendedBytes
    this.hadMore = replica.log.logEndOffset > upTo || !replica.isLeader
  }
}
