import { NO_LEADER_EPOCH, NO_NODE_ID, NO_OFFSET } from '@samsa/base'
import type { NodeId, Offset, Uuid } from '@samsa/base'
import type { LogRead } from '@samsa/log'
import { type EpochEndOffset, ErrorCode, type FetchRequestTopicPartition } from '@samsa/protocol'
import { Watcher, type WatchList } from '../waiting/watch-list.ts'
import { canServeFetch } from './read-replica.ts'
import { CONSUMER, readsToEnd } from './replica-id.ts'
import type { LocalPartition } from '../partition/local-partition.ts'

/** The fetch session or sessionless Fetch request that a fetched partition belongs to. */
export interface FetchOwner {
  /**
   * Called while one of the fetch's partitions is changing. The change is not complete yet, so the fetch must only
   * note it and act later.
   */
  onPartitionChange(partition: FetchPartition): void
}

/**
 * One partition of a Fetch request. In a fetch session it persists between requests, and remembers what the client
 * requested and was last sent. The local replica notifies it of changes, so that a request needs to check only the
 * partitions that changed.
 */
export class FetchPartition extends Watcher {
  owner: FetchOwner
  /** The topic name; '' until it has been looked up by topic ID. The name is kept even if the topic is then deleted. */
  topic: string
  /** The topic ID; the zero UUID if the client identified the topic by name. */
  readonly topicId: Uuid
  readonly index: number
  replica: LocalPartition | undefined

  /** The fetch offset, size limit and epochs from the client's latest request. An epoch of −1 means none. */
  fetchOffset: Offset = NO_OFFSET
  maxBytes = 0
  currentLeaderEpoch: number = NO_LEADER_EPOCH
  lastFetchedEpoch: number = NO_LEADER_EPOCH
  /** Log start offset of the fetching follower; −1 for a consumer. */
  replicaLogStart: Offset = NO_OFFSET
  /** Replica ID from the latest Fetch request that examined this partition; negative for a consumer. */
  replicaId: number = CONSUMER
  acceptsFollower = false

  /** The high watermark and log start offset last sent to the client; −1 if never sent, or after an error. */
  sentHighWatermark: Offset = NO_OFFSET
  sentLogStart: Offset = NO_OFFSET
  /** The partition's position in the order in which its fetch session reads partitions, lowest first. */
  order = 0
  isDirty = true
  isForgotten = false

  /**
   * The error code for this partition's Fetch response. It and the fields below are recomputed each time a fetch
   * examines the partition.
   */
  errorCode: number = ErrorCode.NONE
  /** Whether the partition was rejected before its log was consulted, because it is unknown or not authorized. */
  isErroneous = false
  /**
   * True until the current Fetch request has found this partition's log. After that, the request no longer rejects
   * the partition as unknown or unauthorized.
   */
  isUnresolved = true
  divergingEpoch: EpochEndOffset | undefined
  /** The preferred read replica for the client; −1 to keep reading from this broker. */
  preferredReadReplica: NodeId = NO_NODE_ID
  highWatermark: Offset = NO_OFFSET
  lastStableOffset: Offset = NO_OFFSET
  logStartOffset: Offset = NO_OFFSET
  /** First offset that the client was not allowed to read when the partition was last checked. */
  upTo: Offset = NO_OFFSET
  read: LogRead | undefined
  /** Whether the read is subject to the leader's replication throttle or, for a consumer, is waiting for memory. */
  isThrottled = false
  /**
   * Bytes that the fetch could read from this partition at its last check. The next field is the total number of
   * bytes appended to the partition at that time.
   */
  availableBytes = 0
  appendedBytesThen = 0
  /**
   * Whether the log may have had records that the client could not read yet when this partition was last checked.
   * True if the log extended beyond the readable offset, or if this broker was a follower.
   */
  hadMore = false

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

  /** Clears the error code and offsets that were last computed for this partition's Fetch response. */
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
   * Returns how many bytes the fetch could read below the given offset; −1 if that cannot be determined without
   * reading the log.
   */
  bytesNow(replica: LocalPartition, upTo: Offset): number {
    if (upTo <= this.fetchOffset || this.isThrottled) return 0
    let bytes = this.availableBytes
    if (upTo !== this.upTo) {
      // If the client could read up to the log end at the last check and still can, just add the bytes appended
      // since. Otherwise only reading the log can tell how many bytes are available.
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
   * If the client has not been sent a high watermark yet, treats the current one as sent. A follower's fetch
   * returns at once when it has an unsent high watermark, so otherwise a sessionless fetch would never long-poll.
   * The response still includes the partition, to report its log start offset.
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
   * Marks this fetched partition as having nothing new to send, and subscribes to changes of the local replica.
   * Only bytes appended from now on count as available.
   */
  markClean(replica: LocalPartition): void {
    this.isDirty = false
    this.availableBytes = 0
    this.highWatermark = replica.highWatermark
    this.recordBaseline(replica, this.#endOf(replica))
    this.#watchersOf(replica).add(this)
  }

  /**
   * Records that the follower was still caught up at the given time of its latest Fetch request, because this
   * partition had not changed until then.
   */
  endCleanPeriod(polledMs: number): void {
    if (this.replicaId >= 0) this.replica?.noteCaughtUp(this.replicaId as NodeId, polledMs)
  }

  /**
   * Remembers the total number of bytes appended to the partition so far, so that a waiting fetch can later work
   * out how many are new.
   */
  recordBaseline(replica: LocalPartition, upTo: Offset): void {
    this.upTo = upTo
    this.appendedBytesThen = replica.appendedBytes
    this.hadMore = replica.log.logEndOffset > upTo || !replica.isLeader
  }
}
