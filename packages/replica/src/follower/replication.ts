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
  type Uuid,
} from '@samsa/base'
import type { AppendEntry, PartitionLog } from '@samsa/log'
import {
  BatchView,
  type Checksum,
  ErrorCode,
  type FetchResponseTopicPartition,
} from '@samsa/protocol'
import type { Truncator } from '../recovery/truncator.ts'
import {
  FETCHING,
  FINDING,
  type FetchEffect,
  type FetchState,
  type FetchStep,
  type FetchTerms,
  onAnswer,
  onAppended,
  onCut,
  onError,
  onLeaderRange,
  onMoved,
  onPauseOver,
  onRecopyBlocked,
} from './core/fetch-state.ts'
import type { FetchPosition, SessionMember } from './core/follower-session.ts'
import type { TombstoneWindow } from './core/tombstone-window.ts'
import type { LeaderRange } from './core/truncation.ts'
import type { FollowedPartition } from './followers.ts'
import type { LogUse } from './log-use.ts'

const MISSED_TOMBSTONES = 'the leader may have removed tombstones that this replica has not fetched'
const LOST_SUCCESSORS =
  'this replica has removed values in favour of later records that the leader does not have'
const UNKNOWN_EPOCHS = 'this replica has leader epochs that the metadata has lost'
const UNFINISHED = 'its log was found unusable at start, or an earlier attempt was interrupted'

/** What the replications of a node share. */
export interface ReplicationTools {
  readonly clock: Clock
  readonly logger: Logger
  readonly checksum: Checksum
  readonly backOffMs: number
  /** For the log: a description if another broker advertises the leader's address too. */
  readonly addressConflictOf?: ((leader: NodeId) => string | undefined) | undefined
  readonly truncator: Truncator
  /** Of all batches that they have appended. */
  readonly traffic: { bytesIn: number }
  /** Whether the metadata has this node in the partition's ISR or ELR. */
  isElectable(partition: FollowedPartition): boolean
  /**
   * Records on disk that the replica may lack acknowledged records, until it is in the ISR again, and whether its
   * log has yet to be dropped.
   */
  markIncomplete(log: PartitionLog, needsRecopy: boolean): Promise<void>
  /** As last marked, or as found when the log was loaded. */
  needsRecopy(log: PartitionLog): boolean
  /** The reason for that is leader epochs which the metadata has lost, so the leader may lack its records. */
  hasUnknownEpochs(log: PartitionLog): boolean
}

/** The state of a followed replica that outlasts a change of leader. */
export interface FollowerState {
  readonly use: LogUse
  readonly tombstones: TombstoneWindow
}

/** Who asks the leader on behalf of a replication. */
export interface ReplicationOwner {
  /** Its phase or its log has changed, outside `onAnswer`. */
  onChange(replication: Replication): void
}

/**
 * Replicates one partition from one leader, in one epoch: `core/fetch-state.ts` decides, this works on the log.
 * Once it is over it begins nothing more, and `use` says when what it had begun has ended.
 */
export class Replication implements SessionMember {
  readonly partition: FollowedPartition
  readonly leader: NodeId
  readonly leaderEpoch: LeaderEpoch
  readonly name: string
  readonly topicId: Uuid
  readonly index: number
  /** The leader's high watermark less the own log end; −1 while the leader has not been heard. */
  lag: number
  isOver: boolean
  heard: object
  /** Monotonic; when its pause is over. */
  retryAtMs: number
  /** What its throttle lets it ask for: 0 while it is held back, undefined where it needs no turn. */
  turnBytes: number | undefined
  readonly #log: PartitionLog
  readonly #use: LogUse
  readonly #tombstones: TombstoneWindow
  readonly #tools: ReplicationTools
  readonly #terms: FetchTerms
  #owner: ReplicationOwner | undefined
  #state: FetchState

  constructor(
    partition: FollowedPartition,
    leader: NodeId,
    { tombstones, use }: FollowerState,
    tools: ReplicationTools,
  ) {
    const { leaderEpoch, log, topic, topicId, partition: index } = partition
    this.partition = partition
    this.leader = leader
    this.leaderEpoch = leaderEpoch
    this.name = partitionName(topic, index)
    this.topicId = topicId
    this.index = index
    this.lag = -1
    this.isOver = false
    this.heard = {}
    this.retryAtMs = 0
    this.turnBytes = undefined
    this.#log = log
    this.#use = use
    this.#tombstones = tombstones
    this.#tools = tools
    this.#terms = { leaderEpoch, backOffMs: tools.backOffMs, checksum: tools.checksum }
    this.#owner = undefined
    this.#state = FETCHING
  }

  get phase(): FetchState['phase'] {
    return this.#state.phase
  }

  get position(): FetchPosition | undefined {
    if (this.isOver || this.phase !== 'fetching' || this.turnBytes === 0) return undefined
    const { latestLeaderEpoch, logEndOffset, logStartOffset } = this.#log
    return {
      leaderEpoch: this.leaderEpoch,
      fetchOffset: logEndOffset,
      lastFetchedEpoch: latestLeaderEpoch,
      logStartOffset,
      bytesMax: this.turnBytes,
    }
  }

  begin(owner: ReplicationOwner): void {
    const { isOffline, latestLeaderEpoch, logEndOffset, logStartOffset } = this.#log
    this.#owner = owner
    this.#tombstones.onStart(this.#tools.clock.wallMs())
    if (isOffline) return this.end()
    if (this.#tools.needsRecopy(this.#log)) this.#awaitLeader()
    else if (latestLeaderEpoch < 0 && logEndOffset > logStartOffset) void this.#findLastEpoch()
  }

  end(): void {
    if (this.isOver) return
    this.isOver = true
    this.#owner?.onChange(this)
  }

  /** Undefined where nothing was fetched; else resolves once it is written, and its bytes are free. */
  onAnswer(
    { fetchOffset }: FetchPosition,
    answer: FetchResponseTopicPartition,
  ): Promise<void> | undefined {
    if (this.isOver || this.phase !== 'fetching') return undefined
    const { appendQueueBytes, logEndOffset } = this.#log
    const isMoved = logEndOffset !== fetchOffset || appendQueueBytes > 0
    const step = isMoved
      ? onMoved(this.#state, this.#terms)
      : onAnswer(this.#state, this.#log, answer, this.#terms)
    this.#enter(step)
    if (step.effect.kind === 'append') return this.#append(step.effect, answer)
    if (step.effect.kind === 'keepUp') this.#keepUp(answer)
    return undefined
  }

  /** The leader has told what its log has. */
  onLeaderRange(range: LeaderRange): void {
    if (this.isOver || this.phase !== 'locating') return
    if (this.#tools.needsRecopy(this.#log)) void this.#resumeRecopy()
    else this.#enter(onLeaderRange(this.#state, this.#log, range, this.#terms))
  }

  /** The leader refuses to. */
  onNotLocated(errorCode: number): void {
    if (this.isOver || this.phase !== 'locating') return
    this.#enter(onError(this.#state, errorCode, this.#terms))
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
   * After an outage the metadata may name a leader that is dead, and this log may be the best one left. So it is
   * dropped only once the leader has responded, to a request that cannot put the replica into the ISR.
   */
  #awaitLeader(): void {
    this.#state = { ...this.#state, phase: 'locating' }
  }

  #enter({ state, effect }: FetchStep): void {
    const { clock, logger } = this.#tools
    const fields = { partition: this.name, leader: this.leader }
    if (this.#state.told !== '' && state.told === '') {
      logger.log('info', 'a partition is replicated again', fields)
    }
    this.#state = state
    if (effect.kind !== 'keepUp' && effect.kind !== 'append') this.heard = {}
    if (effect.kind === 'truncate') void this.#truncate(effect.to)
    if (effect.kind === 'restart') void this.#restart(effect.at)
    if (effect.kind !== 'pause') return
    this.retryAtMs = clock.monotonicMs() + effect.ms
    if (effect.news === '') return
    const cause = this.#tools.addressConflictOf?.(this.leader)
    const message = `a partition is not replicated${cause === undefined ? '' : `: ${cause}`}`
    logger.log('warn', message, { ...fields, reason: effect.news })
  }

  async #append(
    { bytes, hasGap, restartOffset }: Extract<FetchEffect, { kind: 'append' }>,
    answer: FetchResponseTopicPartition,
  ): Promise<void> {
    const { leaderEpoch } = this
    await this.#work(async () => {
      if (restartOffset >= 0) await this.#startAt(restartOffset)
      const { config, logEndOffset, logStartOffset } = this.#log
      const isEmpty = logEndOffset <= Math.max(logStartOffset, answer.logStartOffset)
      this.#tombstones.onRecords(this.leader, isEmpty)
      if (hasGap && config.isCompacted && !isEmpty && (await this.#mayHaveMissedTombstones())) {
        return this.#recopy(offset(answer.logStartOffset), MISSED_TOMBSTONES)
      }
      if (this.isOver) return
      const errorCode = await appended(this.#log, { origin: 'replication', leaderEpoch, bytes })
      if (errorCode === ErrorCode.NONE) this.#tools.traffic.bytesIn += bytes.length
      if (this.isOver) return
      if (errorCode === ErrorCode.NONE) this.#enter(onAppended())
      else this.#refused(errorCode)
      // On a full disk too: what the leader has deleted makes room.
      if (!this.isOver) this.#keepUp(answer)
    })
  }

  async #mayHaveMissedTombstones(): Promise<boolean> {
    const { clock, logger } = this.#tools
    const { maxTimestamp: lastTimestampMs } = await lastBatchOf(this.#log)
    const { deleteRetentionMs } = this.#log.config
    const nowMs = clock.wallMs()
    const decision = this.#tombstones.decide({ nowMs, deleteRetentionMs, lastTimestampMs })
    if (decision === 'append and warn') {
      const message =
        'copying a compacted partition takes too long for delete.retention.ms: this replica may keep deleted keys. ' +
        'Raise delete.retention.ms, then reassign the partition away from this broker and back'
      logger.log('warn', message, { partition: this.name, leader: this.leader, deleteRetentionMs })
    }
    return decision === 'recopy'
  }

  /**
   * Drops the log, so that the next fetch starts at `startOffset`. The decision is on disk before `truncate` or the
   * drop erases its evidence, so it survives a crash and a leader change.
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
      if (!this.isOver) this.#enter(onCut(this.#state, true, this.#terms))
    } else if (!this.isOver) this.#enter(onRecopyBlocked(this.#state, this.#terms))
  }

  /**
   * Runs before any fetch, which could put the replica into the ISR. So it is not known where the logs diverge, and
   * after an unclean election or a loss of metadata the truncator keeps all records.
   */
  #resumeRecopy(): Promise<void> {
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
    this.#state = { ...this.#state, phase: 'writing' }
    return this.#work(() =>
      this.#recopy(logStartOffset, isAhead ? UNKNOWN_EPOCHS : UNFINISHED, truncate),
    )
  }

  #truncate(to: Offset): Promise<void> {
    const { firstDirtyOffset, logEndOffset: end, latestLeaderEpoch: epoch } = this.#log
    const { logStartOffset } = this.#log
    return this.#work(async () => {
      if (logStartOffset < to && to < firstDirtyOffset) {
        return this.#recopy(logStartOffset, LOST_SUCCESSORS, () => this.#cut(to))
      }
      await this.#cut(to)
      const isChanged = to < end || this.#log.latestLeaderEpoch !== epoch
      if (!this.isOver) this.#enter(onCut(this.#state, isChanged, this.#terms))
    })
  }

  #restart(at: Offset): Promise<void> {
    return this.#work(async () => {
      await this.#startAt(at)
      if (!this.isOver) this.#enter(onCut(this.#state, true, this.#terms))
    })
  }

  async #cut(at: Offset): Promise<void> {
    await this.#tools.truncator.truncate(this.partition, at, this.leader, () => this.isOver)
    this.#onTruncated()
  }

  /** Nothing is lost: the leader has deleted what is dropped here, or sends it again. */
  async #startAt(at: Offset): Promise<void> {
    const { logEndOffset: from } = this.#log
    await this.#log.truncateFullyAndStartAt(at)
    const fields = { partition: this.name, leader: this.leader, from, to: at }
    this.#tools.logger.log('info', "a log begins anew, where its leader's log begins", fields)
    this.#onTruncated()
  }

  /** The high watermark falls with the log end, whoever leads by now. */
  #onTruncated(): void {
    const { logEndOffset, logStartOffset } = this.#log
    const { partition } = this
    this.#tombstones.onTruncated()
    partition.followed(offset(Math.min(partition.highWatermark, logEndOffset)), logStartOffset)
  }

  /** Between two answers there is one such work; whoever waits for the log waits for its end. */
  async #work(run: () => Promise<void>): Promise<void> {
    this.#use.begin()
    try {
      await run()
    } catch (error) {
      if (!(error instanceof BrokerError)) this.#fail(error)
      else if (!this.isOver) this.#refused(ErrorCode.KAFKA_STORAGE_ERROR)
    }
    this.#use.end()
    if (!this.isOver) this.#owner?.onChange(this)
  }

  /**
   * The log's epochs were lost. Without the last one the leader could not tell that the logs diverge, and to cut
   * at the high watermark instead would throw away what may be nowhere else.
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

  /** The log does not take it. One that is offline, or closed, is no longer replicated, and says so itself. */
  #refused(errorCode: number): void {
    if (this.#log.isOffline) this.end()
    else this.#enter(onError(this.#state, errorCode, this.#terms))
  }

  /** A bug of ours: other partitions go on. */
  #fail(error: unknown): void {
    const fields = { partition: this.name, leader: this.leader, error }
    this.#tools.logger.log('error', 'the replication of a partition has failed', fields)
    this.end()
  }

  /** The log does not diverge from the leader's: high watermark and log start hold as far as it reaches. */
  #keepUp(answer: FetchResponseTopicPartition): void {
    const log = this.#log
    const { logEndOffset } = log
    const highWatermark = offset(Math.max(0, Math.min(answer.highWatermark, logEndOffset)))
    this.lag = Math.max(0, answer.highWatermark - logEndOffset)
    if (log.config.isCompacted) {
      this.#tombstones.onResponse(this.#tools.clock.wallMs(), this.#isCaughtUp(answer))
    }
    const startOffset = offset(Math.min(answer.logStartOffset, highWatermark))
    if (startOffset > log.logStartOffset) void this.#deleteBefore(startOffset)
    this.partition.followed(highWatermark, log.logStartOffset)
  }

  /**
   * Whether the log has every record that the leader can have compacted. A new leader's high watermark may be far
   * below those, so reaching it counts only in the leader's own epoch, or if the leader had nothing more to send.
   */
  #isCaughtUp({ highWatermark, records }: FetchResponseTopicPartition): boolean {
    const { latestLeaderEpoch, logEndOffset } = this.#log
    if (highWatermark < 0 || highWatermark > logEndOffset) return false
    if (latestLeaderEpoch === this.leaderEpoch) return true
    return highWatermark === logEndOffset && (records?.sizeBytes ?? 0) === 0
  }

  /** The start moves at once, and is on disk later; where it does not get there the log says so. */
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

/** The error code of the outcome. */
function appended(log: PartitionLog, entry: AppendEntry): Promise<number> {
  return new Promise((resolve) => {
    log.append(entry, ({ errorCode }) => resolve(errorCode))
  })
}

/** Header fields of the log's last batch; −1 if it cannot be read. */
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
