import {
  type Address,
  assert,
  type Clock,
  type Disk,
  type LeaderEpoch,
  type Logger,
  NO_NODE_ID,
  type NodeId,
  offset,
  type Offset,
  type Random,
  type Uuid,
} from '@samsa/base'
import { FileShortage, type PartitionLog } from '@samsa/log'
import type { BatchTools } from '@samsa/protocol'
import {
  awaitedVoters,
  finalizableVoters,
  type InboundId,
  initialState,
  isActive,
  isKnownOnlyVoter,
  isCaughtUp,
  isEmptyLog,
  latestVoters,
  leaderAddressOf,
  leaderOf,
  nextDeadlineMs,
  type RaftConfig,
  type RaftEvent,
  type RaftRequest,
  type RaftResponse,
  type RaftState,
  type ReplicaProgress,
  step,
  type VoterEndpoint,
  votersBelow,
  type VoterSet,
} from '../core/index.ts'
import { RaftBatchTooLargeError, RaftLogFailedError, RaftNotLeaderError } from '../errors.ts'
import { MetadataLog } from '../log/metadata-log.ts'
import type {
  LeaderAndEpoch,
  RaftClient,
  RaftListener,
  ReplicaState,
  Standing,
} from '../raft-client.ts'
import { buildRecordBatch } from '../record/batch-codec.ts'
import type { MetadataRecord } from '../record/metadata-record.ts'
import { votersRecordOf } from '../record/voters-record.ts'
import type { SnapshotStream } from '../snapshot/snapshot.ts'
import { checkNothingLost } from '../store/data-lost.ts'
import { isMarkedNew, markNew } from '../store/new-log.ts'
import { readQuorumState } from '../store/quorum-state.ts'
import type { RaftService, RaftTransport } from '../transport.ts'
import { DeadlineTimer } from './deadline-timer.ts'
import { EffectRunner } from './effect-runner.ts'
import { ForeignVoters } from './foreign-voters.ts'
import { ListenerFeed } from './listener-feed.ts'
import { votersOfMoved } from './moved-log.ts'
import { checkContinuity, readVoters } from './open-raft.ts'
import { RelocatingTransport } from './relocating-transport.ts'
import { type SnapshotRetention, SnapshotStore } from './snapshot-store.ts'

/** Kafka's MAX_BATCH_SIZE_BYTES: a larger batch would not be fetched by other voters. */
const BATCH_BYTES_MAX = 8_388_608

/** State of the metadata at an offset; the voters are the quorum's own affair. */
export type SnapshotContent = Omit<SnapshotStream, 'kraftVersion' | 'voters'>

export interface RaftNodeOptions {
  readonly clock: Clock
  readonly disk: Disk
  readonly random: Random
  readonly logger: Logger
  readonly tools: BatchTools
  readonly config: RaftConfig
  /** `__cluster_metadata-0`, open. */
  readonly log: PartitionLog
  /** `controller.quorum.voters`, or this node alone: who votes while the log does not say. */
  readonly staticVoters: VoterSet
  /** Log directories of this node: the log of a lone voter may have been moved here from one of them. */
  readonly formerDirectories?: ReadonlySet<Uuid>
  /** `controller.quorum.append.linger.ms`. */
  readonly appendLingerMs: number
  readonly retention: SnapshotRetention
  readonly transport: RaftTransport
  /** Called once when the log can no longer be written or a listener threw. */
  onFailure(error: Error): void
}

/**
 * A replica of the metadata log: the core over real doors.
 *
 * | phase | call | what holds after it |
 * | --- | --- | --- |
 * | made | `load` | all is read; a lone voter's listeners have everything, others' the newest snapshot; of the log only what a crash left half done has changed |
 * | loaded | `start` | it takes part: votes, follows or leads |
 * | started | `append` | as `RaftClient` says, while it leads |
 * | any | `close` | it takes no part any more |
 */
export class RaftNode implements RaftClient, RaftService {
  readonly nodeId: NodeId
  readonly #options: RaftNodeOptions
  readonly #shortage: FileShortage
  readonly #feed: ListenerFeed
  readonly #snapshots: SnapshotStore
  readonly #foreignVoters: ForeignVoters
  readonly #timer: DeadlineTimer
  readonly #answers: Map<InboundId, (response: RaftResponse) => void>
  #config: RaftConfig
  #state: RaftState | undefined
  #log: MetadataLog | undefined
  #runner: EffectRunner | undefined
  #nextInbound: InboundId
  #hasMoved: boolean
  #isStarted: boolean
  #isOver: boolean
  /** The listeners have been told of a leader. */
  readonly #led: PromiseWithResolvers<void>
  /** Settled once this replica has had all that was committed. */
  readonly #caughtUp: PromiseWithResolvers<void>

  constructor(options: RaftNodeOptions) {
    const { clock, config, log, tools } = options
    this.nodeId = config.self.id
    this.#shortage = new FileShortage(clock, options.logger)
    this.#options = {
      ...options,
      disk: this.#shortage.patientDisk(options.disk),
      transport: new RelocatingTransport(options),
    }
    this.#config = config
    this.#feed = new ListenerFeed({
      clock,
      log,
      tools,
      loadSnapshot: (tell) => this.#snapshots.readNewest(tell),
      isPast: (leader) => this.#isPast(leader),
      onFailed: (error) => this.#fail(error),
    })
    this.#snapshots = new SnapshotStore(this.#options)
    this.#foreignVoters = new ForeignVoters(config.self, options.logger)
    this.#timer = new DeadlineTimer(clock, (event) => this.#handle(event))
    this.#answers = new Map()
    this.#state = undefined
    this.#log = undefined
    this.#runner = undefined
    this.#nextInbound = 1
    this.#hasMoved = false
    this.#isStarted = false
    this.#isOver = false
    this.#led = Promise.withResolvers<void>()
    // Whoever waits for it is told by the rejection, everybody else by `onFailure`.
    this.#led.promise.catch(() => undefined)
    this.#caughtUp = Promise.withResolvers<void>()
    this.#caughtUp.promise.catch(() => undefined)
  }

  /** As the core has it; for tests and tools. */
  get state(): RaftState {
    assert(this.#state !== undefined, 'a replica has a state once it is loaded')
    return this.#state
  }

  /**
   * The log came from another log directory of the node. Until there is a snapshot behind the record that says
   * so, Apache Kafka takes the log for one that two quorums have written.
   */
  get hasMoved(): boolean {
    return this.#hasMoved
  }

  leaderAndEpoch(): LeaderAndEpoch {
    return { leaderId: leaderOf(this.state, this.#config.self), epoch: this.state.epoch }
  }

  leaderAddress(): Address | undefined {
    return leaderAddressOf(this.#config, this.state)
  }

  /** Whether it leads, or hears the leader. An observer stays the follower of one that is long silent. */
  get hasLiveLeader(): boolean {
    const { role } = this.state
    if (role.name !== 'follower') return role.name === 'leader'
    return role.isLeaderHeard && role.fetchDeadlineMs > this.#options.clock.monotonicMs()
  }

  standing(): Standing {
    const { role, voted } = this.state
    // Who stands votes for itself.
    const isOwn = role.name === 'candidate' || role.name === 'leader'
    return { role: role.name, votedId: isOwn ? this.nodeId : (voted?.id ?? NO_NODE_ID) }
  }

  /**
   * The voters that this node has yet to hear from before it votes, because its log is new: the quorum may have
   * no leader before they are there. Empty once it may vote, and while it follows a leader.
   */
  get awaitedVoters(): readonly NodeId[] {
    return awaitedVoters(this.#config, this.state)
  }

  /** This node has lost its log, and knows no voter that may have a copy. */
  get needsCopyOfLog(): boolean {
    const { log, newLog, voters } = this.state
    const hasHeardAll = newLog === null || isKnownOnlyVoter(voters, this.#config.self, true)
    return this.#config.hasLostLog === true && hasHeardAll && isEmptyLog(log)
  }

  highWatermark(): Offset {
    return offset(Math.max(0, this.state.highWatermark))
  }

  nextOffset(): Offset {
    return this.#runner?.nextOffset ?? this.#options.log.logEndOffset
  }

  kraftVersion(): number {
    return latestVoters(this.state.voters).kraftVersion
  }

  voters(): readonly NodeId[] {
    return latestVoters(this.state.voters).voters.map(({ id }) => id)
  }

  voterStates(): readonly ReplicaState[] {
    const { role } = this.state
    return role.name === 'leader' ? this.#told(role.voters) : []
  }

  observerStates(): readonly ReplicaState[] {
    const { role } = this.state
    if (role.name !== 'leader') return []
    return this.#told(role.observers.filter(isActive(this.#options.clock.monotonicMs())))
  }

  register(listener: RaftListener): void {
    this.#feed.register(listener)
  }

  /**
   * Reads what is there, and tells the listeners what is known to be committed. Rejects with
   * `RaftDataLostError`, `RaftFileFormatError`, `MetadataBatchError`, `DiskError`.
   */
  async load(): Promise<void> {
    const { clock, config, disk, log, random, staticVoters, tools } = this.#options
    await checkNothingLost(disk, log.path)
    const kept = await this.#snapshots.list()
    const newest = kept.at(-1)?.id
    checkContinuity(log, newest?.offset)
    this.#log = new MetadataLog(
      log,
      kept.map(({ id }) => id),
      tools,
    )
    const head = newest && (await this.#snapshots.check(newest))
    if (newest !== undefined && this.#log.isBehind(newest)) await this.#log.beginAfter(newest)
    // What a process wrote before it was killed is in the log, and perhaps not on the platter.
    await log.flush('quorum')
    const found = await readVoters(log, head, staticVoters, clock, tools)
    const { endOffset } = found
    const { formerDirectories = new Set<Uuid>() } = this.#options
    const moved = votersOfMoved(found.history, config.self, formerDirectories)
    const history = moved ?? found.history
    this.#hasMoved = moved !== undefined
    // To others this node would say that it has what nobody has any more.
    if (endOffset < log.logEndOffset) await this.#log.truncate(endOffset)
    const isMarked = await isMarkedNew(disk, log.path)
    // Without the log, the snapshot of formatting says only that this node was the only voter once.
    const isLone = config.hasLostLog !== true && isKnownOnlyVoter(history, config.self, isMarked)
    // A lone voter has nobody to catch up with.
    const isFirst = !isMarked && !isLone && isEmptyLog(this.#log.view)
    if (isFirst) await markNew(disk, log.path)
    const election = await readQuorumState(disk, log.path)
    const replica = {
      election: election && { ...election, epoch: election.leaderEpoch },
      log: this.#log.view,
      isNew: isMarked || isFirst,
      voters: history,
    }
    const seed = random.integer(0xffffffff)
    this.#state = initialState(config, replica, clock.monotonicMs(), seed)
    this.#runner = this.#newRunner(this.#log)
    // With one voter all that its log holds is what will be committed.
    this.#feed.register({
      handleCommit: () => {},
      handleLoadSnapshot: () => {},
      handleLeaderChange: ({ leaderId }) => {
        if (leaderId !== NO_NODE_ID) this.#led.resolve()
      },
    })
    this.#feed.commit(isLone ? log.logEndOffset : (newest?.offset ?? offset(0)))
    await this.#feed.whenIdle()
  }

  /** Takes part from now on. Resolves once the listeners know a leader; rejects when the node fails. */
  start(): Promise<void> {
    assert(this.#runner !== undefined && !this.#isStarted, 'a loaded node starts once')
    this.#isStarted = true
    const leader = this.leaderAndEpoch()
    // Whom it followed when it stopped: that is no change, and nobody would be told.
    if (leader.leaderId !== NO_NODE_ID) this.#feed.changeLeader(leader, offset(-1))
    this.#handle({ kind: 'tick' })
    return this.#led.promise
  }

  /**
   * Resolves once the listeners have been told of everything that was committed when this replica first
   * found a leader; rejects when the node fails.
   */
  async whenCaughtUp(): Promise<void> {
    await this.#caughtUp.promise
    await this.#feed.whenIdle()
  }

  handle(request: RaftRequest, answer: (response: RaftResponse) => void): void {
    if (!this.#isStarted || this.#isOver) return
    const refusal = this.#foreignVoters.refuse(this.state, request)
    if (refusal !== undefined) return answer(refusal)
    const from = this.#nextInbound++
    this.#answers.set(from, answer)
    this.#handle({ kind: 'request', from, request })
  }

  append(epoch: LeaderEpoch, records: readonly MetadataRecord[]): Offset {
    const runner = this.#leading(epoch)
    assert(records.length > 0, 'a batch has records')
    const { clock, tools } = this.#options
    const place = { baseOffset: runner.nextOffset, leaderEpoch: epoch, nowMs: clock.wallMs() }
    const bytes = buildRecordBatch(tools, place, records)
    if (bytes.length > BATCH_BYTES_MAX) {
      throw new RaftBatchTooLargeError(bytes.length, BATCH_BYTES_MAX)
    }
    return runner.append(place, bytes, records, [])
  }

  canFinalizeVoters(): boolean {
    return finalizableVoters(this.#config, this.state) !== undefined
  }

  finalizeVoters(epoch: LeaderEpoch, endpoints: readonly VoterEndpoint[]): Offset {
    const runner = this.#leading(epoch)
    assert(this.kraftVersion() === 0, 'voters are finalized once')
    this.#config = { ...this.#config, endpoints }
    const before = runner.nextOffset
    this.#handle({ kind: 'finalizeVoters' })
    assert(runner.nextOffset > before, 'all voters are known where they are finalized')
    return offset(runner.nextOffset - 1)
  }

  /**
   * Writes a snapshot of everything below `content.id.offset`, which is committed and ends a batch, and
   * lets go of what the retention does not keep. One at a time. Rejects with `DiskError`,
   * `LogOfflineError`.
   */
  async createSnapshot(content: SnapshotContent): Promise<void> {
    assert(content.id.offset <= this.highWatermark(), 'a snapshot has what is committed')
    // A newer one has come from the leader, and the log begins behind it.
    if (content.id.offset < this.#options.log.logStartOffset) return
    const { kraftVersion, voters } = votersBelow(this.state.voters, content.id.offset)
    const record = kraftVersion === 0 ? null : votersRecordOf(voters)
    const { log } = this.#options
    // Others may have it on their platters before this node does, and it is committed then.
    if (log.recoveryPoint < content.id.offset) await log.flush('flush')
    await this.#snapshots.write({ ...content, kraftVersion, voters: record })
    await this.#noteSnapshots()
    await this.#snapshots.clean(this.highWatermark())
    await this.#noteSnapshots()
  }

  async #noteSnapshots(): Promise<void> {
    const kept = await this.#snapshots.list()
    this.#log!.setSnapshots(kept.map(({ id }) => id))
    this.#handle({ kind: 'trimmed', log: this.#log!.view })
  }

  /** Hands over where it leads others; then nothing is appended any more. Does not close the log. */
  async close(): Promise<void> {
    await this.#runner?.whenIdle()
    if (this.#isStarted) this.#handle({ kind: 'stop' })
    await this.#handedOver()
    await this.#runner?.whenIdle()
    await this.#feed.whenIdle()
    this.#end()
    // Whoever opens the directory next must not meet this node in it.
    await this.#runner?.whenIdle()
  }

  /** Takes no part any more, at once: others hear nothing of it, as after a crash. */
  abandon(): void {
    if (!this.#isOver) this.#end()
  }

  /** The voters know that they need another leader, or do not answer. */
  #handedOver(): Promise<void> {
    const { clock, config } = this.#options
    const untilMs = clock.monotonicMs() + config.requestTimeoutMs
    const isPending = (): boolean => {
      const role = this.#state?.role
      return !this.#isOver && role?.name === 'resigned' && role.unacknowledged.length > 0
    }
    return new Promise((resolve) => {
      const look = (): void => {
        if (!isPending() || clock.monotonicMs() >= untilMs) return resolve()
        clock.setTimer(config.retryBackoffMs, look)
      }
      look()
    })
  }

  /** This replica led then, and does no more: whoever heard of it now would append in vain. */
  #isPast({ epoch, leaderId }: LeaderAndEpoch): boolean {
    if (leaderId !== this.nodeId) return false
    const { epoch: own, role } = this.state
    return role.name !== 'leader' || own !== epoch
  }

  /** Times are the core's own, and told as those of the wall clock. */
  #told(replicas: readonly ReplicaProgress[]): readonly ReplicaState[] {
    const { clock } = this.#options
    const [nowMs, wallMs] = [clock.monotonicMs(), clock.wallMs()]
    const wallOf = (ms: number): number => (ms < 0 ? -1 : Math.round(wallMs - (nowMs - ms)))
    return replicas.map(({ caughtUpMs, endOffset, fetchedMs, key }) => {
      const isSelf = key.id === this.nodeId
      return {
        ...key,
        logEndOffset: endOffset,
        lastFetchMs: isSelf ? wallMs : wallOf(fetchedMs),
        lastCaughtUpMs: isSelf ? wallMs : wallOf(caughtUpMs),
      }
    })
  }

  #leading(epoch: LeaderEpoch): EffectRunner {
    const { epoch: own, isStopping, role } = this.state
    assert(!isStopping, 'nothing is appended after the close')
    const runner = this.#runner
    if (this.#isOver)
      throw new RaftLogFailedError(this.#options.log.path, 'an earlier write failed')
    if (runner?.isLeading !== true || role.name !== 'leader' || own !== epoch) {
      throw new RaftNotLeaderError(epoch, own)
    }
    return runner
  }

  #handle(event: RaftEvent): void {
    const state = this.#state
    if (state === undefined || this.#isOver) return
    const nowMs = this.#options.clock.monotonicMs()
    const stallMs = this.#timer.stallMs(nowMs)
    if (stallMs > 0) {
      this.#timer.cancel()
      this.#handle({ kind: 'stalled', forMs: stallMs })
      return this.#handle(event)
    }
    try {
      const { effects, state: next } = step(this.#config, state, event, nowMs)
      this.#state = next
      this.#runner!.run(effects)
    } catch (error) {
      return this.#fail(error as Error)
    }
    if (this.#isOver) return
    if (isCaughtUp(this.state)) this.#caughtUp.resolve()
    this.#timer.set(nextDeadlineMs(this.#config, this.state, nowMs))
  }

  #newRunner(log: MetadataLog): EffectRunner {
    const { appendLingerMs, clock, disk, logger, tools, transport } = this.#options
    return new EffectRunner({
      clock,
      disk,
      logger,
      tools,
      log,
      feed: this.#feed,
      transport,
      appendLingerMs,
      state: () => this.state,
      onEvent: (event) => this.#handle(event),
      onReply: (to, response) => {
        const answer = this.#answers.get(to)
        this.#answers.delete(to)
        answer?.(response)
      },
      onFailed: (error) => this.#fail(error),
    })
  }

  #end(): void {
    this.#isOver = true
    this.#shortage.giveUp()
    this.#timer.cancel()
    this.#feed.stop()
    this.#runner?.stop()
    this.#answers.clear()
    this.#options.transport.close()
  }

  #fail(error: Error): void {
    if (this.#isOver) return
    this.#end()
    this.#led.reject(error)
    this.#caughtUp.reject(error)
    this.#options.onFailure(error)
  }
}
