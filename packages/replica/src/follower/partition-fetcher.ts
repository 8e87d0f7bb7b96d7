import {
  BrokerError,
  type Clock,
  type LeaderEpoch,
  type Logger,
  NO_LEADER_EPOCH,
  NO_OFFSET,
  type NodeId,
  type Offset,
  offset,
  partitionName,
  type TurnJob,
  type TurnQueue,
  type Uuid,
} from '@samsa/base'
import type { AppendOutcome, PartitionLog } from '@samsa/log'
import {
  BatchView,
  type Checksum,
  ErrorCode,
  type FetchResponseTopicPartition,
} from '@samsa/protocol'
import type { Truncator } from '../recovery/truncator.ts'
import type { RemoteTier, TierStart } from '../tier/remote-tier.ts'
import {
  FETCHING,
  FINDING,
  type FetchEffect,
  type FetchState,
  type FetchStep,
  type FollowerFetchParams,
  onResponse,
  onAppended,
  onLogTruncated,
  onError,
  onLeaderRange,
  onLogChanged,
  onPauseOver,
  onRecopyBlocked,
  onTierUnavailable,
} from './core/fetch-state.ts'
import type { FetchPosition, SessionMember } from './core/follower-session.ts'
import { mayMissMarker } from './core/missed-marker.ts'
import type { TombstoneWindow } from './core/tombstone-window.ts'
import type { LeaderRange } from './core/truncation.ts'
import type { FollowedPartition } from './followers.ts'
import type { LogUse } from './log-use.ts'

const MISSED_TOMBSTONES = 'the leader may have removed tombstones that this replica has not fetched'
const LOST_SUCCESSORS =
  'compaction removed records from this replica, and the leader does not have the newer records that replaced them'
const MISSED_MARKER =
  'the leader may have lost the marker of a transaction that is open in this replica'
const UNKNOWN_EPOCHS = "this replica's log has leader epochs that the cluster metadata has lost"
const UNFINISHED =
  'the local log had a gap or was otherwise unusable at startup, or an earlier copy was interrupted'

type AppendEffect = Extract<FetchEffect, { kind: 'append' }>

/** Services shared by all partition fetchers of a node. */
export interface PartitionFetcherTools {
  readonly clock: Clock
  readonly logger: Logger
  readonly checksum: Checksum
  readonly backOffMs: number
  /**
   * If another broker advertises the same address as the partition leader, returns text that describes the conflict
   * for a log message.
   */
  readonly addressConflictOf?: ((leader: NodeId) => string | undefined) | undefined
  readonly truncator: Truncator
  readonly tier?: RemoteTier | undefined
  /** Total size of the batches that the fetchers have appended. */
  readonly traffic: { bytesIn: number }
  /** Whether the metadata has this node in the partition's ISR or ELR. */
  isElectable(partition: FollowedPartition): boolean
  /**
   * Durably records that the replica may lack acknowledged records until it rejoins the ISR, and whether its log
   * still has to be discarded.
   */
  markIncomplete(log: PartitionLog, needsRecopy: boolean): Promise<void>
  /**
   * Whether the follower's log must be discarded and copied again from the leader, as recorded by `markIncomplete`
   * or detected at startup.
   */
  needsRecopy(log: PartitionLog): boolean
  /**
   * Whether the follower's log must be copied again from the leader, because it contains leader epochs that the
   * cluster metadata has lost. The partition leader may not have the records of those epochs.
   */
  hasUnknownEpochs(log: PartitionLog): boolean
}

/** The state of a follower replica that survives a leader change. */
export interface FollowerState {
  readonly use: LogUse
  readonly tombstones: TombstoneWindow
}

/** The replica fetcher that sends this partition's Fetch requests to the leader. */
export interface PartitionFetcherOwner {
  /** Counts the appends that still need the bytes of the current Fetch response. */
  readonly appends: LogUse
  /** Completes the written appends in one loop, once their logs have finished their own work. */
  readonly written: TurnQueue
  /** Notifies the fetcher that the partition's fetch state or log has changed other than through a Fetch response. */
  onChange(replication: PartitionFetcher): void
}

/**
 * Replicates one partition from one leader, in one leader epoch. `core/fetch-state.ts` makes the decisions, and
 * this class applies them to the log. Once stopped, it starts no new work, but log operations may still be in
 * flight (see `LogUse`).
 */
export class PartitionFetcher implements SessionMember, TurnJob {
  /** If set, the follower fetches all of the leader's local records, because their copies may be damaged. */
  hasFailedTierStart = false
  readonly partition: FollowedPartition
  readonly leader: NodeId
  readonly leaderEpoch: LeaderEpoch
  readonly name: string
  readonly topicId: Uuid
  readonly index: number
  /** The leader's high watermark minus the local log end offset; −1 until the leader has responded. */
  lag = -1
  isOver = false
  /** Partitions get space in a full fetch in this order, lowest first. */
  order = 0
  resendToken: object
  /** Monotonic time at which this partition may be fetched again after a backoff. */
  retryAtMs = 0
  /**
   * Bytes of this partition that the replication throttle allows in the next Fetch: 0 while it must wait, undefined if
   * it is not throttled.
   */
  grantBytes: number | undefined
  /** While locating: whether the leader has the next offset only in remote storage. */
  isMovedToTier = false
  readonly #log: PartitionLog
  readonly #use: LogUse
  readonly #tombstones: TombstoneWindow
  readonly #tools: PartitionFetcherTools
  readonly #params: FollowerFetchParams
  #owner: PartitionFetcherOwner | undefined
  #state: FetchState = FETCHING
  #hasAppended = false
  /** The append in flight: the response that it came from, its size, and its result. */
  #response: FetchResponseTopicPartition | undefined
  #appendBytes = 0
  #appendErrorCode: number = ErrorCode.NONE
  readonly #onWritten = ({ errorCode }: AppendOutcome): void => {
    this.#appendErrorCode = errorCode
    this.#owner!.written.add(this)
  }

  constructor(
    partition: FollowedPartition,
    leader: NodeId,
    { tombstones, use }: FollowerState,
    tools: PartitionFetcherTools,
  ) {
    const { leaderEpoch, log, topic, topicId, partition: index } = partition
    this.partition = partition
    this.leader = leader
    this.leaderEpoch = leaderEpoch
    this.name = partitionName(topic, index)
    this.topicId = topicId
    this.index = index
    this.resendToken = {}
    this.#log = log
    this.#use = use
    this.#tombstones = tombstones
    this.#tools = tools
    this.#params = { leaderEpoch, backOffMs: tools.backOffMs, checksum: tools.checksum }
  }

  get phase(): FetchState['phase'] {
    return this.#state.phase
  }

  get position(): FetchPosition | undefined {
    if (this.isOver || this.phase !== 'fetching' || this.grantBytes === 0) return undefined
    const { latestLeaderEpoch, logEndOffset, logStartOffset } = this.#log
    return {
      leaderEpoch: this.leaderEpoch,
      fetchOffset: logEndOffset,
      lastFetchedEpoch: latestLeaderEpoch,
      logStartOffset,
      bytesMax: this.grantBytes,
    }
  }

  begin(owner: PartitionFetcherOwner): void {
    const { isOffline, latestLeaderEpoch, localLogStartOffset, logEndOffset } = this.#log
    this.#owner = owner
    this.#tombstones.onStart(this.#tools.clock.wallMs())
    if (isOffline) return this.end()
    if (this.#tools.needsRecopy(this.#log)) this.#awaitLeader()
    else if (latestLeaderEpoch < 0 && logEndOffset > localLogStartOffset) void this.#findLastEpoch()
  }

  end(): void {
    if (this.isOver) return
    this.isOver = true
    this.#owner?.onChange(this)
  }

  /**
   * Applies this partition's part of a Fetch response. Returns true if that has started an append. The CRCs in the
   * first `verifiedBytes` of the records are known to be valid.
   */
  onResponse(
    { fetchOffset }: FetchPosition,
    response: FetchResponseTopicPartition,
    verifiedBytes: number,
  ): boolean {
    if (this.isOver || this.phase !== 'fetching') return false
    const { appendQueueBytes, logEndOffset } = this.#log
    const hasLogChanged = logEndOffset !== fetchOffset || appendQueueBytes > 0
    const step = hasLogChanged
      ? onLogChanged(this.#state, this.#params)
      : onResponse(this.#state, this.#log, response, this.#params, verifiedBytes)
    this.#enter(step)
    if (step.effect.kind === 'append') this.#append(step.effect, response)
    if (step.effect.kind === 'keepUp') this.#keepUp(response)
    return step.effect.kind === 'append'
  }

  /** Truncates or empties the follower's log as needed, now that the leader's log start and end offsets are known. */
  onLeaderRange(range: LeaderRange): void {
    if (this.isOver || this.phase !== 'locating') return
    if (this.#tools.needsRecopy(this.#log)) void this.#resumeRecopy()
    else this.#enter(onLeaderRange(this.#state, this.#log, range, this.#params))
  }

  get tier(): RemoteTier | undefined {
    return this.#tools.tier
  }

  /** Continues after a remote segment, or backs off for the given reason. */
  onTierStart(start: TierStart | string): void {
    if (this.isOver || this.phase !== 'locating') return
    if (typeof start === 'string')
      return this.#enter(onTierUnavailable(this.#state, start, this.#params))
    this.#state = { ...this.#state, phase: 'writing' }
    void this.#startFromTier(start)
  }

  /** The download does not count as a use of the log, so that a slow bucket delays no change of leader. */
  async #startFromTier(start: TierStart): Promise<void> {
    const { logStartOffset, point } = start
    try {
      const state = await point.load(start)
      if (this.isOver) return
      await this.#work(async () => {
        const { logEndOffset: from } = this.#log
        await this.#log.tier.restart({ ...state, logStartOffset })
        const fields = { partition: this.name, leader: this.leader, from, to: state.nextOffset }
        this.#tools.logger.log('info', 'restarted log after a segment in remote storage', fields)
        this.#onTruncated()
        if (!this.isOver) this.#enter(onLogTruncated(this.#state, true, this.#params))
      })
    } catch (error) {
      if (this.isOver) return
      this.hasFailedTierStart = true
      this.#enter(onTierUnavailable(this.#state, (error as Error).message, this.#params))
      this.#owner?.onChange(this)
    }
  }

  onLeaderRangeError(errorCode: number): void {
    if (this.isOver || this.phase !== 'locating') return
    this.#enter(onError(this.#state, errorCode, this.#params))
  }

  onLogStart(): void {
    if (!this.isOver) this.#owner?.onChange(this)
  }

  onPauseOver(): void {
    if (this.phase !== 'pausing') return
    this.#state = onPauseOver(this.#state)
    if (!this.isOver && this.#tools.needsRecopy(this.#log)) this.#awaitLeader()
  }

  /**
   * Confirms that the partition leader is alive before the follower discards its log, by requesting the leader's
   * offsets. After an outage the metadata may name a dead leader, and the follower's log may be the best one left.
   * A fetch is not used for this check, because it could put the replica into the ISR.
   */
  #awaitLeader(): void {
    this.#state = { ...this.#state, phase: 'locating' }
  }

  #enter({ state, effect }: FetchStep): void {
    const { clock, logger } = this.#tools
    const fields = { partition: this.name, leader: this.leader }
    if (this.#state.lastWarning !== '' && state.lastWarning === '') {
      logger.log('info', 'partition replication resumed', fields)
    }
    this.#state = state
    if (effect.kind === 'keepUp' || effect.kind === 'append') return
    this.resendToken = {}
    this.isMovedToTier = effect.kind === 'locateInTier'
    if (effect.kind === 'truncate') void this.#truncate(effect.to)
    if (effect.kind === 'restart') void this.#restart(effect.at)
    if (effect.kind !== 'pause') return
    this.retryAtMs = clock.monotonicMs() + effect.ms
    if (effect.warning === '') return
    const cause = this.#tools.addressConflictOf?.(this.leader)
    const message = `cannot replicate partition${cause === undefined ? '' : `: ${cause}`}`
    logger.log('warn', message, { ...fields, reason: effect.warning })
  }

  #append(batches: AppendEffect, response: FetchResponseTopicPartition): void {
    const { bytes, hasGap, restartOffset } = batches
    if (!this.#hasAppended || restartOffset >= 0 || (hasGap && this.#log.config.isCompacted))
      return void this.#appendOrRecopy(batches, response)
    this.#tombstones.onRecords(this.leader, this.#isEmpty(response))
    this.#write(bytes, response)
  }

  /** The first batches from a leader, and those after a gap, may show that the log cannot simply be continued. */
  async #appendOrRecopy(
    { bytes, hasGap, restartOffset }: AppendEffect,
    response: FetchResponseTopicPartition,
  ): Promise<void> {
    const { appends } = this.#owner!
    appends.begin()
    await this.#work(async () => {
      if (restartOffset >= 0) await this.#startAt(restartOffset)
      const { isCompacted } = this.#log.config
      const isEmpty = this.#isEmpty(response)
      this.#tombstones.onRecords(this.leader, isEmpty)
      if (hasGap && isCompacted && !isEmpty && (await this.#mayHaveMissedTombstones())) {
        return this.#recopy(offset(response.logStartOffset), MISSED_TOMBSTONES)
      }
      if (this.isOver) return
      if (!isEmpty && this.#mayMissMarker(bytes)) return this.#saveAndRecopy(MISSED_MARKER)
      this.#write(bytes, response)
    })
    appends.end()
  }

  #isEmpty({ logStartOffset }: FetchResponseTopicPartition): boolean {
    return this.#log.logEndOffset <= Math.max(this.#log.localLogStartOffset, logStartOffset)
  }

  #write(bytes: Uint8Array, response: FetchResponseTopicPartition): void {
    this.#use.begin()
    this.#owner!.appends.begin()
    this.#response = response
    this.#appendBytes = bytes.length
    try {
      const { leaderEpoch } = this
      this.#log.append({ origin: 'replication', leaderEpoch, bytes }, this.#onWritten)
    } catch (error) {
      this.#onException(error)
      this.#endWrite()
    }
  }

  /** Completes an append that the log has written or rejected. */
  runTurn(): void {
    const errorCode = this.#appendErrorCode
    try {
      this.#hasAppended ||= errorCode === ErrorCode.NONE
      if (errorCode === ErrorCode.NONE) this.#tools.traffic.bytesIn += this.#appendBytes
      if (this.isOver) return
      if (errorCode === ErrorCode.NONE) this.#enter(onAppended())
      else this.#onLogError(errorCode)
      // Apply the leader's high watermark and log start offset even if the disk is full, because advancing the log
      // start offset frees space.
      if (!this.isOver) this.#keepUp(this.#response!)
    } catch (error) {
      this.#onException(error)
    } finally {
      this.#endWrite()
    }
  }

  #endWrite(): void {
    this.#response = undefined
    this.#endWork()
    this.#owner!.appends.end()
  }

  /** A damaged replica leads only after a restart, and only if no other replica is in the ISR or ELR. */
  #mayMissMarker(bytes: Uint8Array): boolean {
    if (this.#hasAppended || !mayMissMarker(this.#log, new BatchView(bytes))) return false
    return !this.#tools.isElectable(this.partition)
  }

  async #mayHaveMissedTombstones(): Promise<boolean> {
    const { clock, logger } = this.#tools
    const { maxTimestamp: lastTimestampMs } = await lastBatchOf(this.#log)
    const { deleteRetentionMs } = this.#log.config
    const nowMs = clock.wallMs()
    const decision = this.#tombstones.decide({ nowMs, deleteRetentionMs, lastTimestampMs })
    if (decision === 'append and warn') {
      const message =
        'copying a compacted partition takes too long for delete.retention.ms: this replica may keep ' +
        'deleted keys. Raise delete.retention.ms, then reassign the partition to another broker and back'
      logger.log('warn', message, { partition: this.name, leader: this.leader, deleteRetentionMs })
    }
    return decision === 'recopy'
  }

  /**
   * Discards the follower's log, so that it is copied again from `startOffset`. The decision to do so is written to
   * disk first, so that it survives a crash or a leader change: after a truncation, the log itself no longer shows
   * that it must be discarded.
   */
  async #recopy(
    startOffset: Offset,
    reason: string,
    truncate?: () => Promise<void>,
  ): Promise<void> {
    const tools = this.#tools
    const mayDrop = (): boolean => !this.isOver && !tools.isElectable(this.partition)
    if (mayDrop()) await tools.markIncomplete(this.#log, true)
    if (mayDrop()) await truncate?.()
    if (mayDrop()) {
      const message = `copying a ${this.#log.config.isCompacted ? 'compacted ' : ''}partition again: ${reason}`
      const { logEndOffset } = this.#log
      tools.logger.log('warn', message, { partition: this.name, leader: this.leader, logEndOffset })
      await this.#log.truncateFullyAndStartAt(startOffset)
      this.#onTruncated()
      await tools.markIncomplete(this.#log, false)
      if (!this.isOver) this.#enter(onLogTruncated(this.#state, true, this.#params))
    } else if (!this.isOver) this.#enter(onRecopyBlocked(this.#state, this.#params))
  }

  /**
   * Resumes an interrupted attempt to discard the follower's log and copy it again from the leader. This must
   * happen before any fetch, because a fetch could put the replica into the ISR.
   */
  #resumeRecopy(): Promise<void> {
    const reason = this.#tools.hasUnknownEpochs(this.#log) ? UNKNOWN_EPOCHS : UNFINISHED
    this.#state = { ...this.#state, phase: 'writing' }
    return this.#work(() => this.#saveAndRecopy(reason))
  }

  /**
   * Discards the follower's log in order to copy it again. After an unclean election or a loss of metadata, the
   * leader may lack any of its records, so they are first saved to a file.
   */
  #saveAndRecopy(reason: string): Promise<void> {
    const { log, partition, topicId } = this.partition
    const { logEndOffset, logStartOffset } = log
    const isAhead = this.#tools.hasUnknownEpochs(log)
    const replica = {
      log,
      partition,
      topicId,
      highWatermark: isAhead ? logEndOffset : logStartOffset,
    }
    const truncate = (): Promise<void> =>
      this.#tools.truncator.truncate(replica, logStartOffset, this.leader, () => this.isOver)
    return this.#recopy(logStartOffset, reason, truncate)
  }

  #truncate(to: Offset): Promise<void> {
    const { firstDirtyOffset, logEndOffset: end, latestLeaderEpoch: epoch } = this.#log
    const { logStartOffset } = this.#log
    return this.#work(async () => {
      if (logStartOffset < to && to < firstDirtyOffset) {
        return this.#recopy(logStartOffset, LOST_SUCCESSORS, () => this.#truncateLog(to))
      }
      await this.#truncateLog(to)
      const isChanged = to < end || this.#log.latestLeaderEpoch !== epoch
      if (!this.isOver) this.#enter(onLogTruncated(this.#state, isChanged, this.#params))
    })
  }

  #restart(at: Offset): Promise<void> {
    return this.#work(async () => {
      await this.#startAt(at)
      if (!this.isOver) this.#enter(onLogTruncated(this.#state, true, this.#params))
    })
  }

  async #truncateLog(at: Offset): Promise<void> {
    try {
      await this.#tools.truncator.truncate(this.partition, at, this.leader, () => this.isOver)
    } finally {
      // A postponed truncation may have removed the later segments.
      if (!this.#log.isOffline) this.#onTruncated()
    }
  }

  /**
   * Empties the follower's log and restarts it at the given offset. No data is lost, because the leader has deleted
   * these records or will send them again.
   */
  async #startAt(at: Offset): Promise<void> {
    const { logEndOffset: from } = this.#log
    await this.#log.truncateFullyAndStartAt(at)
    const fields = { partition: this.name, leader: this.leader, from, to: at }
    this.#tools.logger.log('info', "restarted log at the leader's log start offset", fields)
    this.#onTruncated()
  }

  /**
   * Updates the follower's state after a truncation. The high watermark is lowered to the new log end offset, even
   * if the partition leader has changed meanwhile.
   */
  #onTruncated(): void {
    const { logEndOffset, logStartOffset } = this.#log
    const { partition } = this
    this.#tombstones.onTruncated()
    partition.followed(offset(Math.min(partition.highWatermark, logEndOffset)), logStartOffset)
  }

  /**
   * Runs one operation on the follower's log; there is at most one per Fetch response. A leadership change waits
   * until it ends.
   */
  async #work(run: () => Promise<void>): Promise<void> {
    this.#use.begin()
    try {
      await run()
    } catch (error) {
      this.#onException(error)
    }
    this.#endWork()
  }

  #onException(error: unknown): void {
    if (!(error instanceof BrokerError)) this.#fail(error)
    else if (!this.isOver) this.#onLogError(ErrorCode.KAFKA_STORAGE_ERROR)
  }

  #endWork(): void {
    this.#use.end()
    if (!this.isOver) this.#owner?.onChange(this)
  }

  /**
   * Recovers the follower's last leader epoch from its last batch, after the log's leader epoch history was lost.
   * The leader needs that epoch to detect divergence. The alternative, truncating to the high watermark, could
   * discard records that exist nowhere else.
   */
  #findLastEpoch(): Promise<void> {
    const log = this.#log
    this.#state = FINDING
    return this.#work(async () => {
      const { baseOffset, leaderEpoch } = await lastBatchOf(log)
      if (leaderEpoch >= 0) log.assignEpochStartOffset(leaderEpoch, baseOffset)
      this.#state = FETCHING
    })
  }

  /**
   * Stops replicating the partition if its log is offline or closed; the log reports that failure itself. Any other
   * log error goes to the fetch state machine.
   */
  #onLogError(errorCode: number): void {
    if (this.#log.isOffline) this.end()
    else this.#enter(onError(this.#state, errorCode, this.#params))
  }

  /** Handles an unexpected error by stopping only this partition's replication. */
  #fail(error: unknown): void {
    const fields = { partition: this.name, leader: this.leader, error }
    this.#tools.logger.log(
      'error',
      'partition replication stopped after an unexpected error',
      fields,
    )
    this.end()
  }

  /**
   * Copies the leader's high watermark and log start offset to the follower, capped at its log end offset. Call it
   * only if the two logs have not diverged.
   */
  #keepUp(response: FetchResponseTopicPartition): void {
    const log = this.#log
    const { logEndOffset } = log
    const highWatermark = offset(Math.max(0, Math.min(response.highWatermark, logEndOffset)))
    this.lag = Math.max(0, response.highWatermark - logEndOffset)
    if (log.config.isCompacted) {
      this.#tombstones.onResponse(this.#tools.clock.wallMs(), this.#isCaughtUp(response))
    }
    const startOffset = offset(Math.min(response.logStartOffset, highWatermark))
    if (startOffset > log.logStartOffset) void this.#deleteBefore(startOffset)
    this.partition.followed(highWatermark, log.logStartOffset)
  }

  /**
   * Whether the follower has fetched every record that the leader may have compacted. It must have reached the high
   * watermark, but a new leader's high watermark may be far too low. So it must also have reached the leader's
   * current epoch, or the leader must have nothing more to send.
   */
  #isCaughtUp({ highWatermark, records }: FetchResponseTopicPartition): boolean {
    const { latestLeaderEpoch, logEndOffset } = this.#log
    if (highWatermark < 0 || highWatermark > logEndOffset) return false
    if (latestLeaderEpoch === this.leaderEpoch) return true
    return highWatermark === logEndOffset && (records?.sizeBytes ?? 0) === 0
  }

  /**
   * Deletes the follower's records before the given offset. The log start offset advances at once and is written to
   * disk later. The log itself reports a failure of that write.
   */
  async #deleteBefore(startOffset: Offset): Promise<void> {
    this.#use.begin()
    try {
      await this.#log.deleteRecordsBefore(startOffset)
    } catch (error) {
      if (!(error instanceof BrokerError)) this.#fail(error)
    }
    this.#use.end()
  }
}

/**
 * Returns the base offset, leader epoch and maximum timestamp of the log's last batch, or −1 for each if it cannot
 * be read.
 */
function lastBatchOf(
  log: PartitionLog,
): Promise<Pick<BatchView, 'baseOffset' | 'leaderEpoch' | 'maxTimestamp'>> {
  const { logEndOffset } = log
  const options = { maxBytes: 1, upTo: logEndOffset, minOneBatch: true }
  return new Promise((resolve) => {
    log.read(offset(logEndOffset - 1), options, (read) => {
      const [bytes] = read.pieces
      const batch = bytes === undefined ? undefined : new BatchView(bytes)
      const {
        baseOffset = NO_OFFSET,
        leaderEpoch = NO_LEADER_EPOCH,
        maxTimestamp = -1,
      } = batch ?? {}
      read.release()
      resolve({ baseOffset, leaderEpoch, maxTimestamp })
    })
  })
}
