import {
  assert,
  AssertionError,
  type Completion,
  NO_LEADER_EPOCH,
  NO_NODE_ID,
  NO_OFFSET,
  offset,
  queueMicrotask,
} from '@samsa/base'
import type { BrokerError, LeaderEpoch, NodeId, Offset, Timer, Uuid } from '@samsa/base'
import type { LogListener, PartitionLog } from '@samsa/log'
import { ErrorCode, type Handover } from '@samsa/protocol'
import type { TopicConfig } from '@samsa/config'
import { type PartitionImage, RECOVERING } from '@samsa/metadata'
import type { FollowedPartition } from '../follower/followers.ts'
import { TransactionGate } from '../produce/transaction-gate.ts'
import type { RemoteTier } from '../tier/remote-tier.ts'
import { type CommitWaiter, CommitWaiters } from '../waiting/commit-waiters.ts'
import {
  type DeleteRecordsOutcome,
  DeleteRecordsWaiters,
} from '../waiting/delete-records-waiters.ts'
import { WatchList } from '../waiting/watch-list.ts'
import type { AppendRulesCache } from './append-rules.ts'
import { LogHold } from './log-hold.ts'
import type { OpeningWaiter } from './opening-waiter.ts'
import type { PartitionEnvironment } from './partition-environment.ts'
import type { InternalAppend, Partition } from './partition.ts'
import { PartitionReplicas } from './partition-replicas.ts'
import { PendingAppends } from './pending-appends.ts'
import type { FollowerIdentity } from './role/follower-progress.ts'
import { followerIn, minInSyncOf, type ReplicaRole } from './role/role.ts'
import type { TopicTraffic } from './topic-traffic.ts'
import { appendLocal } from './local-append.ts'

/** The state that a topic's partitions on this node share. */
export interface PartitionTopic {
  readonly name: string
  readonly id: Uuid
  readonly config: TopicConfig
  readonly rules: AppendRulesCache
  readonly traffic: TopicTraffic
}

/**
 * A replica on this node. `errorCode` is what clients get:
 *
 * | state | error code | next states |
 * | --- | --- | --- |
 * | opening | NOT_LEADER_OR_FOLLOWER | leader or follower, once its log is open; offline; stopped |
 * | leader | NONE | follower, on a new leader; offline; stopped |
 * | follower | NOT_LEADER_OR_FOLLOWER | opening, on a new leader epoch; offline; stopped |
 * | offline | KAFKA_STORAGE_ERROR | stopped |
 * | stopped | UNKNOWN_TOPIC_OR_PARTITION | – |
 *
 * A replica that was stopped because of a reassignment returns NOT_LEADER_OR_FOLLOWER. A follower that becomes
 * leader is opening until replication has released its log. A leader that must first start from remote storage
 * returns REPLICA_NOT_AVAILABLE (`EmptyLeaders`).
 *
 * The high watermark is the offset that all ISR members have reached (`committedEndOf`). It does not advance while
 * the ISR is smaller than `min.insync.replicas` (KIP-966). A new leader starts with the high watermark it had as a
 * follower.
 */
export class LocalPartition implements Partition, FollowedPartition, LogListener {
  readonly hosted: PartitionTopic
  readonly partition: number
  /** The partition's name, in the form `topic-partition`. */
  readonly name: string
  errorCode: number = ErrorCode.NOT_LEADER_OR_FOLLOWER
  isStopped = false
  /** Whether the partition's leader was elected uncleanly, and has not changed the ISR since. */
  isElectedUncleanly = false
  /** The monotonic time at which this node last began to serve a leader epoch. */
  leadingSinceMs: number = -Infinity
  /** The log end offset when the log was opened. */
  openedEndOffset: Offset = offset(0)
  highWatermark: Offset = offset(0)
  /**
   * The last stable offset. It advances with the high watermark and the log start offset, and never exceeds the
   * high watermark.
   */
  lastStableOffset: Offset = offset(0)
  /**
   * Total bytes appended to the partition since the broker started. Comparing two values gives the bytes appended
   * in between.
   */
  appendedBytes = 0
  /**
   * A unique number that identifies the last Produce request for this partition. It detects a request that lists
   * the partition twice.
   */
  produceTicket = -1
  /**
   * A unique number that identifies the last Fetch request for this partition. It detects a request that lists the
   * partition twice. The next field is the partition's index in that request.
   */
  fetchTicket = -1
  fetchIndex = -1
  /** Watchers that are notified of every change to the partition except uncommitted appends. */
  readonly watchers: WatchList = new WatchList()
  /** Watchers that are notified of every change to the partition, including uncommitted appends. */
  readonly endWatchers: WatchList = new WatchList()
  readonly appends: PendingAppends
  commits: CommitWaiters = new CommitWaiters()
  readonly #environment: PartitionEnvironment<LocalPartition>
  readonly #replicas: PartitionReplicas
  readonly #hold: LogHold
  readonly #removals = new DeleteRecordsWaiters()
  readonly #openingWaiters = new Set<OpeningWaiter>()
  #log: PartitionLog | undefined
  #transactions: TransactionGate | undefined
  #isOffline = false
  /** The partition epoch for which this leader has offered a handover. */
  #handoverEpoch: number | undefined = undefined
  #stopErrorCode: number = ErrorCode.NONE
  /**
   * Whether this replica is waiting for appends from an earlier leader epoch to be written before it takes up its
   * new role.
   */
  #isQueueAwaited = false

  constructor(
    hosted: PartitionTopic,
    partition: number,
    environment: PartitionEnvironment<LocalPartition>,
  ) {
    this.hosted = hosted
    this.partition = partition
    this.name = `${hosted.name}-${partition}`
    this.appends = new PendingAppends(this)
    this.#environment = environment
    this.#replicas = new PartitionReplicas(hosted.id, partition, environment, () => this.recheck())
    this.#hold = new LogHold(environment.followers, this, () => this.#changed(true))
  }

  get topic(): string {
    return this.hosted.name
  }

  get topicId(): Uuid {
    return this.hosted.id
  }

  get tier(): RemoteTier | undefined {
    return this.#environment.tiering?.tier
  }

  /** Runs a callback after a delay, unless the node has stopped. */
  schedule(delayMs: number, callback: () => void): Timer | undefined {
    const { clock, wheel } = this.#environment
    return wheel.isClosed ? undefined : wheel.schedule(clock.monotonicMs() + delayMs, callback)
  }

  get role(): ReplicaRole {
    return this.#replicas.role
  }

  /** The partition leader's node ID; −1 while there is none. */
  get leader(): NodeId {
    return this.#replicas.role.leader
  }

  get leaderEpoch(): LeaderEpoch {
    return this.#replicas.role.epoch
  }

  /** Whether the metadata names this node as leader, even if it cannot serve yet. */
  get isLeader(): boolean {
    return this.#replicas.role.name === 'leading'
  }

  get isRestoring(): boolean {
    return this.hosted.config.isRestoring
  }

  get hasFollowers(): boolean {
    return (this.#replicas.leading?.followers.length ?? 0) > 0
  }

  get isAloneInSync(): boolean {
    return this.#replicas.leading?.inSync.length === 1
  }

  /** Start offset of the current leader epoch; −1 if this node is not the leader. */
  get epochStartOffset(): Offset {
    return this.#replicas.leading?.epochStartOffset ?? NO_OFFSET
  }

  get isOpen(): boolean {
    return this.#log !== undefined
  }

  /**
   * Whether the replica is waiting for its log to open or, as a new leader, for the follower fetcher's last writes
   * to end.
   */
  get isOpening(): boolean {
    if (this.#isOffline || this.isStopped) return false
    return this.#log === undefined || (this.isLeader && !this.#hold.isFree)
  }

  /** Whether the log is open and neither the follower fetcher nor an earlier append is writing to it. */
  get isLogIdle(): boolean {
    return this.#log?.appendQueueBytes === 0 && this.#hold.isFree && !this.#isStartingFromTier
  }

  get #isStartingFromTier(): boolean {
    return this.#environment.tiering?.emptyLeaders.isWriting(this) === true
  }

  /** Called when an empty leader may no longer have to wait for remote storage. */
  onTierChange(): void {
    if (!this.isStopped) this.#moveHighWatermark(this.log, withinLog(this.log, this.highWatermark))
    this.#changed(false)
  }

  /**
   * The partition's log. Throws if the log is not open. It is always open while the partition's `errorCode` is
   * NONE.
   */
  get log(): PartitionLog {
    // Throw directly instead of using `assert`, which would build the message on every call.
    if (this.#log === undefined) {
      throw new AssertionError(`partition ${this.name} is used before its log is open`)
    }
    return this.#log
  }

  /**
   * The queue in which transactional writes wait for the transaction coordinator to verify them. Created on first
   * use, because most partitions get no such writes.
   */
  get transactions(): TransactionGate {
    return (this.#transactions ??= new TransactionGate(this))
  }

  /** Whether this node is the leader and the ISR is smaller than acks=all requires. */
  get isUnderMinInSync(): boolean {
    const { role } = this.#replicas
    if (role.name !== 'leading') return false
    return role.inSync.length < minInSyncOf(role, this.hosted.config.minInsyncReplicas)
  }

  /** Whether the controller may replace this leader at any time, so that acks=1 must wait for the commit. */
  get isHandingOver(): boolean {
    return this.#handoverEpoch === this.#replicas.role.partitionEpoch
  }

  /**
   * Begins to hand over if the log directory is full, and returns the offer once all acknowledged records are committed.
   * A heartbeat can arrive late, so only a new partition epoch withdraws the offer, even if there is room again.
   */
  offerHandover(): Handover | undefined {
    const { commits, partition, role, topicId } = this
    const { partitionEpoch } = role
    if (this.#replicas.shouldHandOver(this.hosted.config.minInsyncReplicas))
      this.#handoverEpoch = partitionEpoch
    if (!this.isHandingOver || commits.hasUncommittedAcks) return undefined
    return { topicId, partition, partitionEpoch }
  }

  onFullDirectoriesChange(): void {
    this.#replicas.updateFull()
    this.recheck()
  }

  /** Checks a client's `currentLeaderEpoch` (−1 for none) and returns the error code, or NONE if it matches. */
  checkLeaderEpoch(currentLeaderEpoch: number): number {
    if (currentLeaderEpoch === NO_LEADER_EPOCH) return ErrorCode.NONE
    const { leaderEpoch } = this
    if (currentLeaderEpoch === leaderEpoch) return ErrorCode.NONE
    return currentLeaderEpoch < leaderEpoch
      ? ErrorCode.FENCED_LEADER_EPOCH
      : ErrorCode.UNKNOWN_LEADER_EPOCH
  }

  /** Applies the partition's committed metadata, unless a newer state is already known. */
  apply(image: PartitionImage): void {
    const { leaderEpoch } = this
    if (!this.#replicas.apply(image)) return
    this.isElectedUncleanly = image.leaderRecoveryState === RECOVERING
    this.#changed(image.leaderEpoch > leaderEpoch)
  }

  /**
   * Attaches the newly opened log to the replica. The second argument is the high watermark from the last
   * checkpoint, or −1.
   */
  opened(log: PartitionLog, checkpointed: Offset): void {
    this.#log = log
    this.openedEndOffset = log.logEndOffset
    this.#moveHighWatermark(log, withinLog(log, checkpointed))
    log.setListener(this)
    this.#isOffline = log.isOffline
    this.#changed(true)
  }

  /** Marks the replica as offline, because its log failed or could not be opened. */
  failed(): void {
    this.#isOffline = true
    this.#changed(false)
  }

  /** Stops a replica that was deleted or reassigned. Clients get `errorCode`, which distinguishes the two. */
  stop(errorCode: number): void {
    this.#stopErrorCode = errorCode
    this.isStopped = true
    this.#log?.setListener(undefined)
    // Resumed producers must not see the current metadata update half applied.
    queueMicrotask(() => this.appends.resumeIfRoom())
    this.#changed(false)
  }

  /** Resolves once nothing writes to this stopped replica's log any more. */
  whenLeft(): Promise<void> {
    return this.#hold.whenFree()
  }

  /**
   * Registers `waiter` to be notified once, synchronously, when the partition's log has opened or failed to open.
   * It must still be opening.
   */
  awaitOpening(waiter: OpeningWaiter): void {
    assert(
      this.isOpening,
      `cannot wait for partition ${this.name} to open: its log is not being opened`,
    )
    this.#openingWaiters.add(waiter)
  }

  forgetOpening(waiter: OpeningWaiter): void {
    this.#openingWaiters.delete(waiter)
  }

  onEndOffset(_log: PartitionLog): void {
    if (this.#advanceHighWatermark()) this.watchers.wakeAll()
    this.endWatchers.wakeAll()
  }

  onStartOffset(log: PartitionLog): void {
    this.#moveHighWatermark(log, offset(Math.max(this.highWatermark, log.localLogStartOffset)))
    this.#wakeAll()
    this.#environment.followers?.noteLogStart(this)
    if (log.config.isTiered) void this.#environment.tiering?.emptyLeaders.checkTransactions(this)
  }

  onOffline(_log: PartitionLog, _error: BrokerError): void {
    this.failed()
  }

  /**
   * Applies the high watermark and log start offset received from the partition leader. The follower fetcher may
   * call this until it has fully stopped.
   */
  followed(highWatermark: Offset, logStartOffset: Offset): void {
    if (this.#hold.isFree) return
    const { log } = this
    const before = this.highWatermark
    this.#moveHighWatermark(log, withinLog(log, highWatermark))
    if (this.highWatermark !== before) this.#wakeAll()
    if (logStartOffset <= log.logStartOffset) return
    // Errors are ignored here, because a disk failure is reported by taking the log directory offline.
    log.deleteRecordsBefore(logStartOffset).catch(() => undefined)
  }

  /** Whether this node is the leader and node `id` is one of its followers. */
  isFollowedBy(id: NodeId): boolean {
    const { leading } = this.#replicas
    return leading !== undefined && followerIn(leading, id) !== undefined
  }

  /** Whether this node is the leader and node `id` is in the ISR. */
  isInSync(id: NodeId): boolean {
    return this.#replicas.leading?.inSync.includes(id) === true
  }

  /**
   * Records a follower's fetch offset, which shows that the follower has all earlier records. Returns false and
   * records nothing if the request has a stale broker epoch.
   */
  noteFetch(follower: FollowerIdentity, at: Offset, logStartOffset: Offset): boolean {
    const { highWatermark } = this
    const { logEndOffset } = this.log
    const fetched = { at, logStartOffset, logEndOffset, highWatermark }
    const { degraded } = this.#environment
    const isSpare =
      this.#replicas.full?.includes(follower.id) === true ||
      (degraded.has(follower.id) && !this.isAloneInSync)
    const mayJoin = !isSpare || this.isUnderMinInSync
    const known = this.#replicas.noteFetch(follower, fetched, mayJoin)
    if (known === undefined) return false
    if (known.logEndOffset !== at && this.#advanceHighWatermark()) this.#wakeAll()
    if (known.logStartOffset !== logStartOffset) this.#noteRemoved()
    return true
  }

  /**
   * Records that a follower stayed caught up until the given time. Fetch sessions skip unchanged partitions, so
   * such a follower's fetches are not recorded one by one.
   */
  noteCaughtUp(id: NodeId, untilMs: number): void {
    this.#replicas.noteCaughtUp(id, untilMs)
  }

  /** Proposes removing from the ISR the followers that have not caught up since `sinceMs`. */
  dropLagging(sinceMs: number): void {
    const { leading } = this.#replicas
    if (this.errorCode !== ErrorCode.NONE || leading === undefined) return
    this.#replicas.dropLagging(leading, this.log.logEndOffset, sinceMs)
    this.recheck()
  }

  /**
   * Recomputes the high and low watermarks. Call it when broker registrations have changed or time has passed,
   * because a follower that was holding them back may no longer count.
   */
  recheck(): void {
    if (this.#advanceHighWatermark()) this.#wakeAll()
    this.#noteRemoved()
  }

  /**
   * Deletes the records before `upTo`, which must be committed. Resolves once every live replica has deleted them,
   * or after `timeoutMs`. Rejects with the log's error.
   */
  async deleteRecords(upTo: Offset, timeoutMs: number): Promise<DeleteRecordsOutcome> {
    await this.log.deleteRecordsBefore(upTo)
    const lowWatermark = this.#lowWatermark()
    if (lowWatermark === undefined) return { errorCode: this.errorCode, lowWatermark: NO_OFFSET }
    if (lowWatermark >= upTo) return { errorCode: ErrorCode.NONE, lowWatermark }
    const { clock, wheel } = this.#environment
    if (wheel.isClosed) return { errorCode: ErrorCode.REQUEST_TIMED_OUT, lowWatermark }
    const deadlineMs = clock.monotonicMs() + Math.max(0, timeoutMs)
    return this.#removals.wait(upTo, lowWatermark, wheel, deadlineMs).toPromise()
  }

  /**
   * Returns the smallest log start offset among the live replicas, or undefined if this node is not the partition's
   * leader.
   */
  #lowWatermark(): Offset | undefined {
    const { leading } = this.#replicas
    if (this.errorCode !== ErrorCode.NONE || leading === undefined) return undefined
    return this.#replicas.lowWatermark(leading, this.log.logStartOffset)
  }

  #noteRemoved(): void {
    if (this.#removals.length === 0) return
    const lowWatermark = this.#lowWatermark()
    if (lowWatermark !== undefined) this.#removals.advance(lowWatermark)
  }

  onDequeued(sizeBytes: number, recordCount: number): void {
    const { traffic } = this.hosted
    this.appendedBytes += sizeBytes
    traffic.bytesIn += sizeBytes
    traffic.messagesIn += recordCount
    this.appends.resumeIfRoom()
    if (this.#isQueueAwaited && this.log.appendQueueBytes === 0) this.#queueEmptied()
  }

  whenCommitted(waiter: CommitWaiter): void {
    // Check that this node still leads the partition before checking the high watermark. Under another leader, the
    // append's offset may hold a different record by now.
    if (this.errorCode !== ErrorCode.NONE) waiter.onFailed(this.errorCode)
    else if (this.highWatermark >= waiter.awaitedOffset) waiter.onCommitted()
    else this.commits.add(waiter)
  }

  forgetCommit(waiter: CommitWaiter): void {
    this.commits.remove(waiter)
  }

  /**
   * Converts a failed append's error code into the one for the client. If the replica was deleted or reassigned,
   * its log reports a storage error, but the client gets the error code for the deletion or reassignment.
   */
  mapAppendError(errorCode: number): number {
    const isGone = this.isStopped && errorCode === ErrorCode.KAFKA_STORAGE_ERROR
    return isGone ? this.#stopErrorCode : errorCode
  }

  appendLocal(
    batch: Uint8Array,
    leaderEpoch: LeaderEpoch,
    transactionVersion = 0,
  ): Completion<InternalAppend> {
    return appendLocal(this, batch, leaderEpoch, transactionVersion)
  }

  #computeErrorCode(): number {
    if (this.isStopped) return this.#stopErrorCode
    if (this.#isOffline) return ErrorCode.KAFKA_STORAGE_ERROR
    if (!this.isLeader || this.isOpening) return ErrorCode.NOT_LEADER_OR_FOLLOWER
    return ErrorCode.NONE
  }

  /** Applies a change to the replica's state. This is the only place where that state changes. */
  #changed(isNewEpoch: boolean): void {
    const before = this.errorCode
    const wasLeading = before === ErrorCode.NONE
    if (this.#leaderToFollow() === undefined) this.#hold.release()
    this.errorCode = this.#computeErrorCode()
    const { tiering } = this.#environment
    // One metadata delta can span another broker's whole leadership.
    const isElected = !wasLeading || (isNewEpoch && this.isElectedUncleanly)
    if (tiering?.emptyLeaders.delaysLeading(this, this.errorCode === ErrorCode.NONE && isElected))
      this.errorCode = ErrorCode.REPLICA_NOT_AVAILABLE
    if (
      (this.#log?.config ?? this.hosted.config.log).isTiered &&
      (isNewEpoch || this.errorCode !== before)
    )
      tiering?.noteChange()
    const isLeading = this.errorCode === ErrorCode.NONE
    const begins = isLeading && (!wasLeading || isNewEpoch)
    if (isLeading && !wasLeading) this.commits = new CommitWaiters()
    if (begins) this.#beginEpoch()
    if (isLeading) this.#advanceHighWatermark()
    this.#wakeAll()
    if (begins) this.#environment.onLeading(this)
    else if (wasLeading && !isLeading) {
      this.commits.failAll(this.errorCode)
      this.#removals.failAll(this.errorCode)
      this.#environment.onResigned(this)
    }
    if (this.#openingWaiters.size > 0 && !this.isOpening) this.#noteOpened()
    this.#followLeader(isNewEpoch)
  }

  #noteOpened(): void {
    const waiters = [...this.#openingWaiters]
    this.#openingWaiters.clear()
    for (const waiter of waiters) waiter.onOpeningEnded(this)
  }

  #beginEpoch(): void {
    const { log } = this
    const { leading } = this.#replicas
    assert(
      leading !== undefined,
      `only the leader of partition ${this.name} can start a leader epoch`,
    )
    this.#replicas.begin(leading, log.logEndOffset)
    this.leadingSinceMs = this.#environment.clock.monotonicMs()
    this.#assignEpoch(log)
    // Cap the high watermark at the log end offset. The value dates from when this replica was a follower, and the
    // log may have been truncated since.
    if (this.highWatermark > log.logEndOffset) this.#moveHighWatermark(log, log.logEndOffset)
    this.commits.highWatermark = this.highWatermark
  }

  /** Records the leader epoch's start offset in the log, once any queued appends from an earlier epoch are written. */
  #assignEpoch(log: PartitionLog): void {
    if (log.appendQueueBytes > 0) this.#isQueueAwaited = true
    else log.assignEpochStartOffset(this.leaderEpoch, log.logEndOffset)
  }

  #queueEmptied(): void {
    this.#isQueueAwaited = false
    if (this.errorCode === ErrorCode.NONE) this.#assignEpoch(this.log)
    else this.#followLeader(false)
  }

  #leaderToFollow(): NodeId | undefined {
    const { leader, name } = this.#replicas.role
    if (name === 'leading' || leader === NO_NODE_ID) return undefined
    return this.#log === undefined || this.#isOffline || this.isStopped ? undefined : leader
  }

  /**
   * Starts fetching from the partition leader. If this node was the previous leader, its queued appends are written
   * first.
   */
  #followLeader(isNewEpoch: boolean): void {
    const leader = this.#leaderToFollow()
    if (leader === undefined || this.#isStartingFromTier) return
    const { isFree } = this.#hold
    if (isFree && this.log.appendQueueBytes > 0) this.#isQueueAwaited = true
    else if (isFree || isNewEpoch) this.#hold.follow(leader)
  }

  #wakeAll(): void {
    this.watchers.wakeAll()
    this.endWatchers.wakeAll()
  }

  /** Advances the high watermark if possible and notifies the commit waiters. Returns whether it moved. */
  #advanceHighWatermark(): boolean {
    const { role } = this.#replicas
    if (this.errorCode !== ErrorCode.NONE || role.name !== 'leading') return false
    const { log } = this
    const end = this.#replicas.committedEnd(
      role,
      log.logEndOffset,
      this.hosted.config.minInsyncReplicas,
    )
    if (end <= this.highWatermark) return false
    this.#moveHighWatermark(log, end)
    this.commits.advance(end)
    return true
  }

  #moveHighWatermark(log: PartitionLog, highWatermark: Offset): void {
    this.highWatermark = highWatermark
    if (this.commits.errorCode === ErrorCode.NONE) this.commits.highWatermark = highWatermark
    this.lastStableOffset = log.lastStableOffset(highWatermark)
  }
}

function withinLog({ localLogStartOffset, logEndOffset }: PartitionLog, wanted: Offset): Offset {
  return offset(Math.min(Math.max(wanted, localLogStartOffset), logEndOffset))
}
