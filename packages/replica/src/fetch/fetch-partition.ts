import { NO_LEADER_EPOCH, NO_NODE_ID, NO_OFFSET } from '@samsa/base'
import type { NodeId, Offset, Uuid } from '@samsa/base'
import type { EpochEndOffset, LogRead } from '@samsa/log'
import { ErrorCode, type FetchRequestTopicPartition } from '@samsa/protocol'
import { Watcher, type WatchList } from '../waiting/watch-list.ts'
import { isServed } from './nearby.ts'
import { CONSUMER, readsToEnd } from './replica-id.ts'
import type { LocalPartition } from '../partition/local-partition.ts'

/** The session, or the fetch without one, that a partition is fetched by. */
export interface FetchOwner {
  /** Inside the partition's change: note it, act later. */
  onPartitionChange(partition: FetchPartition): void
}

/**
 * One partition as somebody fetches it. In a session it lives from poll to poll: what was asked, what
 * the client was told last, and whether anything may have changed since (`isDirty`). One that is not
 * dirty watches its partition; so a poll looks only at what changed.
 */
export class FetchPartition extends Watcher {
  owner: FetchOwner
  /** '' until the id is known here; then it stays, even when the topic is deleted. */
  topic: string
  /** Zero when the client named the topic. */
  readonly topicId: Uuid
  readonly index: number
  replica: LocalPartition | undefined

  /** As the client asked last; epochs are −1 for none. */
  fetchOffset: Offset
  maxBytes: number
  currentLeaderEpoch: number
  lastFetchedEpoch: number
  /** Where the log of the replica begins that asks; −1 for whoever is none. */
  replicaLogStart: Offset
  /** Of who looked at it last; below 0 for whoever is none. */
  replicaId: number
  acceptsFollower: boolean

  /** As the client was told last; −1 for never, or in an error. */
  toldHighWatermark: Offset
  toldLogStart: Offset
  /** Place in the session's order, which begins with the smallest. */
  order: number
  isDirty: boolean
  isForgotten: boolean

  /** What the latest look found. */
  errorCode: number
  /** Refused before its log was asked: unknown, or not for this client. */
  isErroneous: boolean
  /** No look of this request has found its log yet: only until then can it be erroneous. */
  isAtDoor: boolean
  divergingEpoch: EpochEndOffset | undefined
  /** Where the client is to read instead; −1 for here. */
  nearbyReplica: NodeId
  highWatermark: Offset
  lastStableOffset: Offset
  logStartOffset: Offset
  /** First offset that might not be given at the latest look. */
  upTo: Offset
  read: LogRead | undefined
  /** Its follower gets records by the turns of the leader's throttle. */
  isPaced: boolean
  /** Bytes that lay there for it at the latest look, and `LocalPartition.appendedBytes` then. */
  availableBytes: number
  appendedBytesThen: number
  /** Records lay at `upTo` or behind it then, or came by replication: nobody counted their bytes. */
  hadMore: boolean

  constructor(owner: FetchOwner, topic: string, topicId: Uuid, asked: FetchRequestTopicPartition) {
    super()
    this.owner = owner
    this.topic = topic
    this.topicId = topicId
    this.index = asked.partition
    this.replica = undefined
    this.fetchOffset = NO_OFFSET
    this.maxBytes = 0
    this.currentLeaderEpoch = NO_LEADER_EPOCH
    this.lastFetchedEpoch = NO_LEADER_EPOCH
    this.replicaLogStart = NO_OFFSET
    this.replicaId = CONSUMER
    this.acceptsFollower = false
    this.toldHighWatermark = NO_OFFSET
    this.toldLogStart = NO_OFFSET
    this.order = 0
    this.isDirty = true
    this.isForgotten = false
    this.errorCode = ErrorCode.NONE
    this.isErroneous = false
    this.isAtDoor = true
    this.divergingEpoch = undefined
    this.nearbyReplica = NO_NODE_ID
    this.highWatermark = NO_OFFSET
    this.lastStableOffset = NO_OFFSET
    this.logStartOffset = NO_OFFSET
    this.upTo = NO_OFFSET
    this.read = undefined
    this.isPaced = false
    this.availableBytes = 0
    this.appendedBytesThen = 0
    this.hadMore = false
    this.ask(asked)
  }

  ask(asked: FetchRequestTopicPartition): void {
    this.fetchOffset = asked.fetchOffset as Offset
    this.maxBytes = asked.partitionMaxBytes
    this.currentLeaderEpoch = Math.max(asked.currentLeaderEpoch, NO_LEADER_EPOCH)
    this.lastFetchedEpoch = Math.max(asked.lastFetchedEpoch, NO_LEADER_EPOCH)
    this.replicaLogStart = asked.logStartOffset as Offset
  }

  override onChange(): void {
    this.owner.onPartitionChange(this)
  }

  /** Forgets what an earlier look found. */
  beginLook(replicaId: number, acceptsFollower: boolean): void {
    this.replicaId = replicaId
    this.acceptsFollower = acceptsFollower
    this.nearbyReplica = NO_NODE_ID
    this.isPaced = false
    this.errorCode = ErrorCode.NONE
    this.isErroneous = false
    this.divergingEpoch = undefined
    this.highWatermark = NO_OFFSET
    this.lastStableOffset = NO_OFFSET
    this.logStartOffset = NO_OFFSET
    this.availableBytes = 0
  }

  /** Errors tell nothing else. */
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

  /** Bytes that lie there below `upTo` by now, without reading; −1 when that cannot be told. */
  bytesNow(replica: LocalPartition, upTo: Offset): number {
    if (upTo <= this.fetchOffset || this.isPaced) return 0
    let bytes = this.availableBytes
    if (upTo !== this.upTo) {
      // Only what came since was counted: it has to be all that may be given now, and no less.
      if (this.hadMore || !replica.isLeader || upTo < replica.log.logEndOffset) return -1
      bytes += replica.appendedBytes - this.appendedBytesThen
    }
    return Math.min(bytes, Math.max(0, this.maxBytes))
  }

  /** Whether an incremental answer has to name it. */
  get hasNews(): boolean {
    return (
      this.read !== undefined ||
      this.errorCode !== ErrorCode.NONE ||
      this.divergingEpoch !== undefined ||
      this.nearbyReplica >= 0 ||
      this.toldHighWatermark !== this.highWatermark ||
      this.toldLogStart !== this.logStartOffset
    )
  }

  /**
   * For one that was told nothing yet: only a later high watermark ends its wait, or a follower without a session
   * would never wait. It is named in the answer all the same, for its log start.
   */
  assumeTold(highWatermark: Offset): void {
    if (this.toldHighWatermark === NO_OFFSET) this.toldHighWatermark = highWatermark
  }

  /** The client is told what the latest look found. */
  tell(): void {
    const isError = this.errorCode !== ErrorCode.NONE
    this.toldHighWatermark = isError ? NO_OFFSET : this.highWatermark
    this.toldLogStart = this.logStartOffset
  }

  /**
   * Whether the client knows all that `replica` has: nothing to give, nothing to tell. Judged by the
   * high watermark whatever the isolation level, which may change from poll to poll. A follower that is not
   * in sync is looked at each time: that is how it gets in.
   */
  isUpToDate(replica: LocalPartition): boolean {
    return (
      this.errorCode === ErrorCode.NONE &&
      this.divergingEpoch === undefined &&
      this.nearbyReplica < 0 &&
      isServed(replica, this.acceptsFollower) &&
      replica.epochRefusal(this.currentLeaderEpoch) === ErrorCode.NONE &&
      this.fetchOffset >= this.#endOf(replica) &&
      this.toldHighWatermark === replica.highWatermark &&
      this.toldLogStart === replica.log.logStartOffset &&
      (this.replicaId < 0 || replica.isInSync(this.replicaId as NodeId))
    )
  }

  #endOf(replica: LocalPartition): Offset {
    return readsToEnd(this.replicaId) ? replica.log.logEndOffset : replica.highWatermark
  }

  /** Nothing lies there now; what comes from here on counts. */
  rest(replica: LocalPartition): void {
    this.isDirty = false
    this.availableBytes = 0
    this.highWatermark = replica.highWatermark
    this.noteLog(replica, this.#endOf(replica))
    this.#watchersOf(replica).add(this)
  }

  /** It has rested until a poll at `polledMs`: a follower had everything then. */
  endRest(polledMs: number): void {
    if (this.replicaId >= 0) this.replica?.noteRest(this.replicaId as NodeId, polledMs)
  }

  /** What later counting begins with. */
  noteLog(replica: LocalPartition, upTo: Offset): void {
    this.upTo = upTo
    this.appendedBytesThen = replica.appendedBytes
    this.hadMore = replica.log.logEndOffset > upTo || !replica.isLeader
  }
}
