import {
  assert,
  AssertionError,
  Completion,
  NO_LEADER_EPOCH,
  NO_NODE_ID,
  NO_OFFSET,
  offset,
} from '@samsa/base'
import type { BrokerError, LeaderEpoch, NodeId, Offset, Uuid } from '@samsa/base'
import type { AppendOutcome, LogListener, PartitionLog } from '@samsa/log'
import { ErrorCode } from '@samsa/protocol'
import type { TopicConfig } from '@samsa/config'
import type { PartitionImage } from '@samsa/metadata'
import type { FollowedPartition } from '../follower/followers.ts'
import { type CommitWaiter, CommitWaiters } from '../waiting/commit-waiters.ts'
import { type RemovalOutcome, Removals } from '../waiting/removals.ts'
import { WatchList } from '../waiting/watch-list.ts'
import { AppendQueue, type AppendPlace } from './append-queue.ts'
import { AppendRulesCache } from './append-rules.ts'
import { LogHold } from './log-hold.ts'
import type { OpeningWaiter } from './opening-waiter.ts'
import type { PartitionEnvironment } from './partition-environment.ts'
import type { InternalAppend, Partition } from './partition.ts'
import { PartitionReplicas } from './partition-replicas.ts'
import type { FollowerIdentity } from './role/follower-progress.ts'
import { followerIn, minInSyncOf, type Role } from './role/role.ts'
import type { TopicTraffic } from './topic-traffic.ts'
import { appendWritten } from './written-append.ts'

/** What a partition has in common with the others of its topic on this node. */
export interface PartitionTopic {
  readonly name: string
  readonly id: Uuid
  readonly config: TopicConfig
  readonly traffic: TopicTraffic
}

/**
 * A replica on this node. `refusal` says what clients are told:
 *
 * | state   | refusal                    | becomes                                                   |
 * | ------- | -------------------------- | --------------------------------------------------------- |
 * | opening | NOT_LEADER_OR_FOLLOWER     | leads or follows, when its log is open; offline; stopped  |
 * | leads   | NONE                       | follows, by a new leader; offline; stopped                |
 * | follows | NOT_LEADER_OR_FOLLOWER     | opening, by a new leader epoch; offline; stopped          |
 * | offline | KAFKA_STORAGE_ERROR        | stopped                                                   |
 * | stopped | UNKNOWN_TOPIC_OR_PARTITION | –                                                         |
 *
 * One that is stopped because it has moved to other nodes says NOT_LEADER_OR_FOLLOWER.
 *
 * One that is to lead after it has followed is opening until replication has let go of its log.
 *
 * The high watermark is what all replicas in sync have (`committedEndOf`), and stays where it is while there
 * are fewer of them than `min.insync.replicas` (KIP-966). A leader begins with the one that it knew as a
 * follower.
 */
export class LocalPartition implements Partition, FollowedPartition, LogListener {
  readonly hosted: PartitionTopic
  readonly partition: number
  /** `topic-partition`. */
  readonly name: string
  refusal: number
  isStopped: boolean
  highWatermark: Offset
  /** Moves with the high watermark, and with the log start; never further than the former. */
  lastStableOffset: Offset
  /** Bytes of all appends of this node's life: two values tell how much came in between. */
  appendedBytes: number
  /** Of the last Produce that named it: tells a partition that is named twice. */
  produceTicket: number
  /** The same for Fetch, and where in it the partition stands. */
  fetchTicket: number
  fetchPlace: number
  /** Told of everything but records that are not committed. */
  readonly watchers: WatchList
  /** Told of those too. */
  readonly endWatchers: WatchList
  readonly rules: AppendRulesCache
  readonly #environment: PartitionEnvironment<LocalPartition>
  readonly #replicas: PartitionReplicas
  readonly #hold: LogHold
  readonly #commits: CommitWaiters
  readonly #removals: Removals
  readonly #appends: AppendQueue
  /** Who waits until fewer bytes wait for the disk. */
  #waitingForRoom: Completion<void>[]
  readonly #openingWaiters: Set<OpeningWaiter>
  #log: PartitionLog | undefined
  #isOffline: boolean
  #stopRefusal: number
  /** Something waits until what this node appended in an earlier epoch is written. */
  #isQueueAwaited: boolean

  constructor(
    hosted: PartitionTopic,
    partition: number,
    environment: PartitionEnvironment<LocalPartition>,
  ) {
    this.hosted = hosted
    this.partition = partition
    this.name = `${hosted.name}-${partition}`
    this.refusal = ErrorCode.NOT_LEADER_OR_FOLLOWER
    this.isStopped = false
    this.highWatermark = offset(0)
    this.lastStableOffset = offset(0)
    this.appendedBytes = 0
    this.produceTicket = -1
    this.fetchTicket = -1
    this.fetchPlace = -1
    this.watchers = new WatchList()
    this.endWatchers = new WatchList()
    this.rules = new AppendRulesCache(this.name)
    this.#environment = environment
    this.#replicas = new PartitionReplicas(hosted.id, partition, environment, () => this.recheck())
    this.#hold = new LogHold(environment.followers, this, () => this.#changed(true))
    this.#commits = new CommitWaiters()
    this.#removals = new Removals()
    this.#appends = new AppendQueue()
    this.#waitingForRoom = []
    this.#openingWaiters = new Set()
    this.#log = undefined
    this.#isOffline = false
    this.#stopRefusal = ErrorCode.NONE
    this.#isQueueAwaited = false
  }

  get topic(): string {
    return this.hosted.name
  }

  get topicId(): Uuid {
    return this.hosted.id
  }

  get role(): Role {
    return this.#replicas.role
  }

  /** −1 while there is none. */
  get leader(): NodeId {
    return this.#replicas.role.leader
  }

  get leaderEpoch(): LeaderEpoch {
    return this.#replicas.role.epoch
  }

  /** As the metadata has it, whether it can lead yet or not. */
  get isLeader(): boolean {
    return this.#replicas.role.name === 'leading'
  }

  /** Where the leader epoch began; −1 where this node does not lead. */
  get epochStartOffset(): Offset {
    return this.#replicas.leading?.epochStartOffset ?? NO_OFFSET
  }

  get isOpen(): boolean {
    return this.#log !== undefined
  }

  /** The first state of the table. */
  get isOpening(): boolean {
    if (this.#isOffline || this.isStopped) return false
    return this.#log === undefined || (this.isLeader && !this.#hold.isFree)
  }

  /** Its log is open, and neither replication nor an earlier append is writing to it. */
  get isLogAtRest(): boolean {
    return this.#log?.appendQueueBytes === 0 && this.#hold.isFree
  }

  /** Asserts that it is open: whoever has no refusal knows it. */
  get log(): PartitionLog {
    // Not `assert`: the sentence would be made each time.
    if (this.#log === undefined) {
      throw new AssertionError(`${this.name} is used before its log is open`)
    }
    return this.#log
  }

  /** Led here, with fewer replicas in sync than acks=all asks for. */
  get isUnderMinInSync(): boolean {
    const { role } = this.#replicas
    if (role.name !== 'leading') return false
    return role.inSync.length < minInSyncOf(role, this.hosted.config.minInsyncReplicas)
  }

  /** What a client that believes in `currentLeaderEpoch` (−1: in none) is told; 0 when it is right. */
  epochRefusal(currentLeaderEpoch: number): number {
    if (currentLeaderEpoch === NO_LEADER_EPOCH) return ErrorCode.NONE
    const { leaderEpoch } = this
    if (currentLeaderEpoch === leaderEpoch) return ErrorCode.NONE
    return currentLeaderEpoch < leaderEpoch
      ? ErrorCode.FENCED_LEADER_EPOCH
      : ErrorCode.UNKNOWN_LEADER_EPOCH
  }

  /** Committed metadata says how it stands; nothing happens when something newer is known. */
  apply(image: PartitionImage): void {
    const { leaderEpoch } = this
    if (this.#replicas.apply(image)) this.#changed(image.leaderEpoch > leaderEpoch)
  }

  /** Its log is open; `checkpointed` is the high watermark it had when the node stopped, −1 for none. */
  opened(log: PartitionLog, checkpointed: Offset): void {
    this.#log = log
    this.#moveHighWatermark(log, withinLog(log, checkpointed))
    log.setListener(this)
    this.#isOffline = log.isOffline
    this.#changed(true)
  }

  /** Its log could not be opened: the disk is at fault. */
  failed(): void {
    this.#isOffline = true
    this.#changed(false)
  }

  /** It is deleted, or hosted elsewhere from now on: `refusal` tells clients which. */
  stop(refusal: number): void {
    this.#stopRefusal = refusal
    this.isStopped = true
    this.#log?.setListener(undefined)
    this.#changed(false)
  }

  /** For one that is stopped: resolves once nobody writes to its log any more. */
  whenLeft(): Promise<void> {
    return this.#hold.whenFree()
  }

  /** It is being opened: `waiter` is told once, in the call that ends that. */
  awaitOpening(waiter: OpeningWaiter): void {
    assert(this.isOpening, `${this.name} is not being opened`)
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
    this.#moveHighWatermark(log, offset(Math.max(this.highWatermark, log.logStartOffset)))
    this.#wakeAll()
    this.#environment.followers?.noteLogStart(this)
  }

  onOffline(_log: PartitionLog, _error: BrokerError): void {
    this.failed()
  }

  /** For replication, until it has let go of the log. */
  followed(highWatermark: Offset, logStartOffset: Offset): void {
    if (this.#hold.isFree) return
    const { log } = this
    const before = this.highWatermark
    this.#moveHighWatermark(log, withinLog(log, highWatermark))
    if (this.highWatermark !== before) this.#wakeAll()
    if (logStartOffset <= log.logStartOffset) return
    // What makes it fail takes the directory offline, which is how it is told.
    log.deleteRecordsBefore(logStartOffset).catch(() => undefined)
  }

  /** Whether a replica of it is on that node; for a leader. */
  isFollowedBy(id: NodeId): boolean {
    const { leading } = this.#replicas
    return leading !== undefined && followerIn(leading, id) !== undefined
  }

  /** Whether the node's replica is in sync; for a leader. */
  isInSync(id: NodeId): boolean {
    return this.#replicas.leading?.inSync.includes(id) === true
  }

  /**
   * A follower fetches from `at` on: it has everything below. False, and nothing is noted, when the request is
   * from a life of its node that is over.
   */
  noteFetch(follower: FollowerIdentity, at: Offset, logStartOffset: Offset): boolean {
    const { highWatermark } = this
    const { logEndOffset } = this.log
    const fetched = { at, logStartOffset, logEndOffset, highWatermark }
    const known = this.#replicas.noteFetch(follower, fetched)
    if (known === undefined) return false
    if (known.logEndOffset !== at && this.#advanceHighWatermark()) this.#wakeAll()
    if (known.logStartOffset !== logStartOffset) this.#noteRemoved()
    return true
  }

  /** A follower that had everything went on asking for more until `untilMs`, which was not noted. */
  noteRest(id: NodeId, untilMs: number): void {
    this.#replicas.noteRest(id, untilMs)
  }

  /** Followers that have not caught up since `sinceMs` are to leave the replicas in sync. */
  dropLagging(sinceMs: number): void {
    const { leading } = this.#replicas
    if (this.refusal !== ErrorCode.NONE || leading === undefined) return
    this.#replicas.dropLagging(leading, this.log.logEndOffset, sinceMs)
    this.recheck()
  }

  /** Brokers have changed or time has passed: some followers may not be waited for any longer. */
  recheck(): void {
    if (this.#advanceHighWatermark()) this.#wakeAll()
    this.#noteRemoved()
  }

  /**
   * Deletes the records before `upTo`, which is committed; answered once every live replica has, or after
   * `timeoutMs`. Rejects with the log's error.
   */
  async deleteRecords(upTo: Offset, timeoutMs: number): Promise<RemovalOutcome> {
    await this.log.deleteRecordsBefore(upTo)
    const lowWatermark = this.#lowWatermark()
    if (lowWatermark === undefined) return { errorCode: this.refusal, lowWatermark: NO_OFFSET }
    if (lowWatermark >= upTo) return { errorCode: ErrorCode.NONE, lowWatermark }
    const { clock, wheel } = this.#environment
    if (wheel.isClosed) return { errorCode: ErrorCode.REQUEST_TIMED_OUT, lowWatermark }
    const deadlineMs = clock.monotonicMs() + Math.max(0, timeoutMs)
    return this.#removals.wait(upTo, lowWatermark, wheel, deadlineMs).toPromise()
  }

  /** Undefined where it is not led. */
  #lowWatermark(): Offset | undefined {
    const { leading } = this.#replicas
    if (this.refusal !== ErrorCode.NONE || leading === undefined) return undefined
    return this.#replicas.lowWatermark(leading, this.log.logStartOffset)
  }

  #noteRemoved(): void {
    if (this.#removals.length === 0) return
    const lowWatermark = this.#lowWatermark()
    if (lowWatermark !== undefined) this.#removals.advance(lowWatermark)
  }

  /** Puts an append into its place in the order; it enters the log at once when nothing is before it. */
  submit(place: AppendPlace): void {
    this.#appends.submit(place)
  }

  /** What had a place is ready for the log, or will not come. */
  placeReady(): void {
    this.#appends.drain()
    this.#noteRoom()
  }

  /**
   * Undefined while what waits for the disk, or to be looked at, is within the log's limit; else
   * settles once it is again.
   */
  roomForAppends(): Completion<void> | undefined {
    if (!this.#isAppendQueueFull()) return undefined
    const room = new Completion<void>()
    this.#waitingForRoom.push(room)
    return room
  }

  #isAppendQueueFull(): boolean {
    const { log } = this
    return log.appendQueueBytes + this.#appends.waitingBytes > log.appendQueueBytesMax
  }

  #noteRoom(): void {
    if (this.#waitingForRoom.length === 0 || this.#isAppendQueueFull()) return
    const waiting = this.#waitingForRoom
    this.#waitingForRoom = []
    // Who goes on may fill the queue again at once: the others take their turns all the same.
    for (const room of waiting) room.resolve()
  }

  /** An append of `bytes` has left the log's queue, written or not. */
  noteAppended(
    { baseOffset, errorCode, isDuplicate, lastOffset }: AppendOutcome,
    bytes: number,
  ): void {
    if (errorCode === ErrorCode.NONE && !isDuplicate) {
      const { traffic } = this.hosted
      this.appendedBytes += bytes
      traffic.bytesIn += bytes
      traffic.messagesIn += lastOffset - baseOffset + 1
    }
    this.#noteRoom()
    if (this.#isQueueAwaited && this.log.appendQueueBytes === 0) this.#queueEmptied()
  }

  whenCommitted(waiter: CommitWaiter): void {
    // Where another node leads, that offset may be another record by now.
    if (this.refusal !== ErrorCode.NONE) waiter.onRefused(this.refusal)
    else if (this.highWatermark >= waiter.awaitedOffset) waiter.onCommitted()
    else this.#commits.add(waiter)
  }

  forgetCommit(waiter: CommitWaiter): void {
    this.#commits.remove(waiter)
  }

  /** What a client is told of an append that failed here: a log that is deleted answers as offline. */
  appendRefusal(errorCode: number): number {
    const isGone = this.isStopped && errorCode === ErrorCode.KAFKA_STORAGE_ERROR
    return isGone ? this.#stopRefusal : errorCode
  }

  appendWritten(batch: Uint8Array, expectedLeaderEpoch: LeaderEpoch): Completion<InternalAppend> {
    return appendWritten(this, batch, expectedLeaderEpoch)
  }

  #refusalNow(): number {
    if (this.isStopped) return this.#stopRefusal
    if (this.#isOffline) return ErrorCode.KAFKA_STORAGE_ERROR
    if (!this.isLeader || this.isOpening) return ErrorCode.NOT_LEADER_OR_FOLLOWER
    return ErrorCode.NONE
  }

  /** The one place where the state of the table changes. */
  #changed(isNewEpoch: boolean): void {
    const wasLeading = this.refusal === ErrorCode.NONE
    if (this.#leaderToFollow() === undefined) this.#hold.release()
    this.refusal = this.#refusalNow()
    const isLeading = this.refusal === ErrorCode.NONE
    const begins = isLeading && (!wasLeading || isNewEpoch)
    if (begins) this.#beginEpoch()
    if (isLeading) this.#advanceHighWatermark()
    this.#wakeAll()
    if (begins) this.#environment.onLeading(this)
    else if (wasLeading && !isLeading) {
      this.#commits.refuseAll(this.refusal)
      this.#removals.refuseAll(this.refusal)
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
    assert(leading !== undefined, `an epoch of ${this.name} begins where it is led`)
    this.#replicas.begin(leading, log.logEndOffset)
    this.#assignEpoch(log)
    // A follower's log may have been cut since it was told.
    if (this.highWatermark > log.logEndOffset) this.#moveHighWatermark(log, log.logEndOffset)
  }

  /** What this node appended in an epoch before comes first. */
  #assignEpoch(log: PartitionLog): void {
    if (log.appendQueueBytes > 0) this.#isQueueAwaited = true
    else log.assignEpochStartOffset(this.leaderEpoch, log.logEndOffset)
  }

  #queueEmptied(): void {
    this.#isQueueAwaited = false
    if (this.refusal === ErrorCode.NONE) this.#assignEpoch(this.log)
    else this.#followLeader(false)
  }

  #leaderToFollow(): NodeId | undefined {
    const { leader, name } = this.#replicas.role
    if (name === 'leading' || leader === NO_NODE_ID) return undefined
    return this.#log === undefined || this.#isOffline || this.isStopped ? undefined : leader
  }

  /** Its log goes to replication once what this node appended as the leader is written. */
  #followLeader(isNewEpoch: boolean): void {
    const leader = this.#leaderToFollow()
    if (leader === undefined) return
    const { isFree } = this.#hold
    if (isFree && this.log.appendQueueBytes > 0) this.#isQueueAwaited = true
    else if (isFree || isNewEpoch) this.#hold.follow(leader)
  }

  #wakeAll(): void {
    this.watchers.wakeAll()
    this.endWatchers.wakeAll()
  }

  /** Whether it has moved; those who waited for it are told. */
  #advanceHighWatermark(): boolean {
    const { role } = this.#replicas
    if (this.refusal !== ErrorCode.NONE || role.name !== 'leading') return false
    const { log } = this
    const end = this.#replicas.committedEnd(
      role,
      log.logEndOffset,
      this.hosted.config.minInsyncReplicas,
    )
    if (end <= this.highWatermark) return false
    this.#moveHighWatermark(log, end)
    this.#commits.advance(end)
    return true
  }

  #moveHighWatermark(log: PartitionLog, highWatermark: Offset): void {
    this.highWatermark = highWatermark
    this.lastStableOffset = log.lastStableOffset(highWatermark)
  }
}

function withinLog({ logStartOffset, logEndOffset }: PartitionLog, told: Offset): Offset {
  return offset(Math.min(Math.max(told, logStartOffset), logEndOffset))
}
