import { type Clock, Completion, type Timer, type Wheel } from '@samsa/base'
import { ErrorCode, type FetchRequest, type FetchResponse } from '@samsa/protocol'
import type { ReplicaManager } from '../partition/replica-manager.ts'
import type { Peer, Requester } from '../requester.ts'
import { FetchAnswer, fetchResponseOf } from './fetch-answer.ts'
import { type FetchLimits, waitEndMs } from './fetch-limits.ts'
import type { FetchPartition } from './fetch-partition.ts'
import type { FetchSession, SessionPoll } from './fetch-session.ts'
import type { FetchOutcome } from './fetch-sessions.ts'
import { FetchSweep } from './fetch-sweep.ts'
import { RequestTerms } from './fetch-terms.ts'
import { isCounted, type LeaderPace } from './leader-throttle.ts'
import { endOf, isCommitUntold } from './look.ts'
import { isServed } from './nearby.ts'

/** What the fetches of a node share. */
export interface FetchEnvironment {
  readonly replicas: ReplicaManager
  readonly clock: Clock
  readonly wheel: Wheel
  readonly limits: FetchLimits
  readonly pace: LeaderPace
  /** Consumers are sent to a replica in their rack. */
  readonly selectsByRack: boolean
  /** Fetches that are answered later. */
  waitingCount: number
  /** `operation.onWoken` is called once the current turn is over. */
  wake(operation: FetchOperation): void
  /** It had no session, and may be used for another fetch. */
  giveBack(operation: FetchOperation): void
  /** A session of these partitions; undefined when there is no place for it. */
  create(
    replicaId: number,
    usesTopicIds: boolean,
    partitions: readonly FetchPartition[],
  ): FetchSession | undefined
  /** The connection of the session's latest poll is gone. */
  leave(session: FetchSession): void
}

/**
 * A Fetch under way. A session uses one object for all its polls.
 *
 * | state   | event                                            | next                          |
 * | ------- | ------------------------------------------------ | ----------------------------- |
 * | idle    | begin                                            | looking                       |
 * | looking | enough, an error, nothing to wait for, or final  | idle, answered                |
 * | looking | too little                                       | parked                        |
 * | parked  | a partition changed: enough by now               | looking, final                |
 * | parked  | a partition changed: still too little            | parked                        |
 * | parked  | a throttled partition may have its turn          | looking                       |
 * | parked  | deadline                                         | looking, final                |
 * | any     | connection closed, or the session polled anew    | idle, answered with nothing   |
 *
 * Changes are only noted when they come, in the middle of somebody's append; the work is done in a
 * turn of its own (`FetchEnvironment.wake`).
 */
export class FetchOperation implements SessionPoll {
  readonly #environment: FetchEnvironment
  /** Undefined without one; a full fetch gets it with its answer. */
  readonly #session: FetchSession | undefined
  readonly #sweep: FetchSweep
  readonly #onDeadline: () => void
  readonly #onClose: () => void
  #state: 'idle' | 'looking' | 'parked'
  #isFinal: boolean
  #isQueued: boolean
  #wantsSession: boolean
  #requester: Requester | undefined
  #terms: RequestTerms | undefined
  #partitions: FetchPartition[]
  #bytesMax: number
  #minBytes: number
  #waitMs: number
  #deadlineMs: number
  #timer: Timer | undefined
  #turnTimer: Timer | undefined
  #answer: FetchResponse | undefined
  #completion: Completion<FetchResponse> | undefined
  #peer: Peer | undefined
  #stopWatching: (() => void) | undefined

  constructor(environment: FetchEnvironment, session: FetchSession | undefined) {
    this.#environment = environment
    this.#session = session
    this.#sweep = new FetchSweep(
      environment.clock,
      environment.pace,
      () => this.#swept(),
      (error) => this.#fail(error),
    )
    this.#onDeadline = () => this.#expire()
    this.#onClose = () => this.#closed()
    this.#state = 'idle'
    this.#isFinal = false
    this.#isQueued = false
    this.#wantsSession = false
    this.#requester = undefined
    this.#terms = undefined
    this.#partitions = NOTHING
    this.#bytesMax = 0
    this.#minBytes = 0
    this.#waitMs = 0
    this.#deadlineMs = 0
    this.#timer = undefined
    this.#turnTimer = undefined
    this.#answer = undefined
    this.#completion = undefined
    this.#peer = undefined
    this.#stopWatching = undefined
  }

  /** Ready for another `begin`. */
  get isIdle(): boolean {
    return this.#state === 'idle' && this.#sweep.isIdle
  }

  get isParked(): boolean {
    return this.#state === 'parked'
  }

  /** `partitions` is kept, and what is added to it while the fetch waits belongs to it too. */
  begin(
    request: FetchRequest,
    requester: Requester,
    partitions: FetchPartition[],
    wantsSession: boolean,
  ): FetchOutcome {
    const { limits, clock, replicas, selectsByRack } = this.#environment
    this.#isFinal = false
    this.#wantsSession = wantsSession
    this.#requester = requester
    this.#terms = new RequestTerms(request, requester, replicas, selectsByRack)
    this.#partitions = partitions
    this.#bytesMax = Math.min(request.maxBytes, limits.responseBytesMax)
    const { quota } = requester
    if (quota !== undefined) this.#bytesMax = Math.min(this.#bytesMax, quota.fetchBytesMax())
    this.#minBytes = Math.min(request.minBytes, this.#bytesMax)
    this.#waitMs = Math.min(request.maxWaitMs, limits.waitMsMax)
    this.#deadlineMs = this.#waitMs > 0 ? waitEndMs(clock.monotonicMs(), this.#waitMs) : 0
    // A session counts its polls itself.
    if (this.#session === undefined) countFetches(partitions)
    this.#look()
    const answer = this.#answer
    if (answer !== undefined) {
      this.#answer = undefined
      return answer
    }
    const completion = new Completion<FetchResponse>()
    this.#completion = completion
    this.#environment.waitingCount++
    this.#watch(requester.peer)
    return completion
  }

  /** Ends it now with an answer that names no partition. */
  abandon(errorCode: number): void {
    if (this.#state === 'idle') return
    this.#sweep.stop()
    for (const partition of this.#partitions) {
      partition.dropRead()
      partition.isAtDoor = true
    }
    this.#leavePartitions()
    this.#finish(fetchResponseOf(errorCode, this.#session?.id ?? 0))
  }

  /** Its session is gone: the connection is not listened to any more. */
  close(): void {
    this.#stopWatching?.()
    this.#stopWatching = undefined
    this.#peer = undefined
  }

  onPartitionChange(_partition: FetchPartition): void {
    if (this.#state !== 'parked' || this.#isQueued) return
    this.#isQueued = true
    this.#environment.wake(this)
  }

  /** In a turn of its own. A bug ends this fetch's connection and nobody else's. */
  onWoken(): void {
    this.#isQueued = false
    if (this.#state !== 'parked') return
    try {
      this.#check()
    } catch (error) {
      this.#fail(error as Error)
    }
  }

  #look(): void {
    this.#state = 'looking'
    this.#turnTimer?.cancel()
    this.#turnTimer = undefined
    sortByOrder(this.#partitions)
    this.#sweep.start(this.#partitions, this.#terms!, this.#bytesMax)
  }

  #swept(): void {
    const { countedBytes, erroneousCount, mustAnswer } = this.#sweep
    const count = this.#session?.size ?? this.#partitions.length
    // A follower may know a new topic first. It has to ask again: only a request that has just come counts
    // as its progress, and appends to a partition that is not here yet would not wake this one.
    const isFollowerRefused = erroneousCount > 0 && this.#terms!.follower !== undefined
    const isRefused = isFollowerRefused || erroneousCount === count
    const isEnough = countedBytes >= this.#minBytes || mustAnswer || isRefused
    if (this.#isFinal || this.#waitMs <= 0 || isEnough) return this.#respond()
    this.#park()
  }

  #park(): void {
    this.#state = 'parked'
    this.#terms!.isNews = false
    this.#terms!.forgetRights()
    for (const partition of this.#partitions) partition.dropRead()
    const { clock, wheel } = this.#environment
    this.#timer ??= wheel.schedule(this.#deadlineMs, this.#onDeadline)
    const { heldMs } = this.#sweep
    if (heldMs < Infinity) {
      this.#turnTimer = wheel.schedule(clock.monotonicMs() + heldMs, () => this.#lookAgain())
    }
    this.#check()
  }

  /** Enough by now: everything is looked at once more, for the answer. Else it waits on. */
  #check(): void {
    const bytes = this.#countNow()
    if (bytes >= 0 && bytes < this.#minBytes) {
      for (const partition of this.#partitions) {
        if (!partition.isErroneous && !partition.isForgotten) partition.watch()
      }
      return
    }
    this.#isFinal = bytes >= 0
    this.#look()
  }

  /** Bytes there by now, infinite when an answer cannot wait; −1 when only a look can tell. */
  #countNow(): number {
    const terms = this.#terms!
    let bytes = 0
    let isKnown = true
    for (const partition of this.#partitions) {
      const { replica } = partition
      if (replica === undefined || partition.isErroneous || partition.isForgotten) continue
      if (!isServed(replica, terms.acceptsFollower)) return Infinity
      if (isCommitUntold(partition, replica, terms)) return Infinity
      if (replica.epochRefusal(partition.currentLeaderEpoch) !== ErrorCode.NONE) return Infinity
      if (replica.log.logStartOffset > partition.fetchOffset) return Infinity
      const more = partition.bytesNow(replica, endOf(replica, terms))
      if (more < 0) isKnown = false
      else bytes += more
    }
    return isKnown || bytes >= this.#minBytes ? bytes : -1
  }

  #expire(): void {
    this.#timer = undefined
    this.#isFinal = true
    // While it looks the pass that is under way becomes the last one.
    this.#lookAgain()
  }

  #lookAgain(): void {
    if (this.#state !== 'parked') return
    try {
      this.#look()
    } catch (error) {
      this.#fail(error as Error)
    }
  }

  #fail(error: Error): void {
    const completion = this.#takeCompletion()
    this.abandon(ErrorCode.UNKNOWN_SERVER_ERROR)
    this.#answer = undefined
    if (completion?.isSettled === false) completion.reject(error)
  }

  #closed(): void {
    this.#peer = undefined
    this.#stopWatching = undefined
    if (this.#session !== undefined) this.#environment.leave(this.#session)
    this.abandon(ErrorCode.NONE)
  }

  #respond(): void {
    const session = this.#session
    if (this.#requester!.quota?.takeFetched(readBytesOf(this.#partitions)) === false) {
      // Nothing counts as sent: a session finds the same news at its next poll, a full fetch gets no session.
      if (session?.isClosed === true) session.unwatchAll()
      return this.abandon(ErrorCode.NONE)
    }
    if (this.#terms!.follower !== undefined) countUnpaced(this.#partitions, this.#environment.pace)
    const answer = new FetchAnswer(this.#requester!, this.#terms!.isReadCommitted)
    const hasErroneous = this.#sweep.erroneousCount > 0
    this.#addTo(answer, false)
    if (hasErroneous) this.#addTo(answer, true)
    if (session !== undefined) {
      if (session.isClosed) session.unwatchAll()
      else session.settle()
      return this.#finish(answer.finish(session.id))
    }
    const created = this.#wantsSession ? this.#createSession(hasErroneous) : undefined
    if (created === undefined) this.#leavePartitions()
    this.#finish(answer.finish(created?.id ?? 0))
  }

  /** Those that were refused at the door come last, as Apache Kafka has it. */
  #addTo(answer: FetchAnswer, isErroneous: boolean): void {
    const session = this.#session
    for (const partition of this.#partitions) {
      partition.isAtDoor = true
      if (partition.isErroneous !== isErroneous || partition.isForgotten) continue
      if (session !== undefined) {
        if (!partition.hasNews) continue
        if (partition.read !== undefined) session.moveToEnd(partition)
      }
      partition.tell()
      answer.add(partition)
    }
  }

  /** Its order is that of the answer. */
  #createSession(hasErroneous: boolean): FetchSession | undefined {
    const { follower, replicaId, usesTopicIds } = this.#terms!
    // A follower's session may evict others, so a client must not get one by naming a replica id.
    if (follower !== undefined && !this.#requester!.mayReplicate()) return undefined
    const partitions = this.#partitions
    if (hasErroneous) partitions.sort(erroneousLast)
    const session = this.#environment.create(replicaId, usesTopicIds, partitions)
    session?.settle()
    return session
  }

  /** Without a session nobody looks at them again. */
  #leavePartitions(): void {
    if (this.#session !== undefined) return
    for (const partition of this.#partitions) partition.unwatch()
  }

  /** The very last thing: settling may begin this session's next poll. */
  #finish(response: FetchResponse): void {
    this.#state = 'idle'
    this.#timer?.cancel()
    this.#timer = undefined
    this.#turnTimer?.cancel()
    this.#turnTimer = undefined
    this.#partitions = NOTHING
    this.#requester = undefined
    this.#terms = undefined
    if (this.#session === undefined) {
      this.close()
      if (this.#sweep.isIdle) this.#environment.giveBack(this)
    }
    const completion = this.#takeCompletion()
    if (completion === undefined) this.#answer = response
    else completion.resolve(response)
  }

  /** Whoever waits for the answer waits no longer. */
  #takeCompletion(): Completion<FetchResponse> | undefined {
    const completion = this.#completion
    if (completion === undefined) return undefined
    this.#completion = undefined
    this.#environment.waitingCount--
    return completion
  }

  /** A session listens to its connection once, not once per poll. */
  #watch(peer: Peer): void {
    if (this.#peer === peer) return
    this.close()
    this.#peer = peer
    this.#stopWatching = peer.onClose(this.#onClose)
  }
}

const NOTHING: FetchPartition[] = []

function countFetches(partitions: readonly FetchPartition[]): void {
  for (const { replica } of partitions) {
    if (replica !== undefined) replica.hosted.traffic.fetchRequests++
  }
}

/** Replicas in sync are never held back, but leave less of the rate to the others. */
function countUnpaced(partitions: readonly FetchPartition[], pace: LeaderPace): void {
  for (const { isPaced, read, replica } of partitions) {
    if (read !== undefined && !isPaced && isCounted(replica!, pace)) pace.count(read.sizeBytes)
  }
}

function readBytesOf(partitions: readonly FetchPartition[]): number {
  let bytes = 0
  for (const { read } of partitions) bytes += read?.sizeBytes ?? 0
  return bytes
}

/** `sort` is stable. */
function erroneousLast(one: FetchPartition, other: FetchPartition): number {
  return Number(one.isErroneous) - Number(other.isErroneous)
}

/** Nearly always in order already. */
function sortByOrder(partitions: FetchPartition[]): void {
  for (let index = 1; index < partitions.length; index++) {
    if (partitions[index - 1]!.order > partitions[index]!.order) {
      partitions.sort((one, other) => one.order - other.order)
      return
    }
  }
}
