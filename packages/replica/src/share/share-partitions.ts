import { Completion, LogThrottle, type Uuid } from '@samsa/base'
import { failoverTimesOf, type NodeConfig, SHARE_VERSION, shareGroupConfig } from '@samsa/config'
import {
  emptyImage,
  type MetadataDelta,
  type MetadataImage,
  type MetadataPublisher,
} from '@samsa/metadata'
import {
  ErrorCode,
  type ShareAcknowledgeRequest,
  type ShareAcknowledgeResponse,
  shareAcknowledgeResponse,
  type ShareFetchRequest,
  type ShareFetchResponse,
  shareFetchResponse,
  type ShareStartOffset,
} from '@samsa/protocol'
import { fetchLimitsOf } from '../fetch/fetch-limits.ts'
import type { Requester } from '../requester.ts'
import { type AcknowledgementBatch, parseAcknowledgements } from './acknowledgements.ts'
import { LeaderFinder } from './find-leader.ts'
import { graceLeftMs } from './leader-grace.ts'
import type { GroupRules, ShareEnvironment } from './share-environment.ts'
import { ShareFetch } from './share-fetch.ts'
import { LocalShareGroup } from './share-group.ts'
import { ShareMetrics } from './share-metrics.ts'
import { NOT_LOADED } from './share-partition.ts'
import {
  type AcknowledgedPartition,
  buildAcknowledgeResponse,
  buildFetchResponse,
} from './share-responses.ts'
import type { ShareResult } from './share-services.ts'
import { CLOSING_EPOCH, OPENING_EPOCH, ShareSession } from './share-session.ts'
import type { SharePartitionStatus } from './share-status.ts'

/** The most partitions in a share session that this node does not host. A client can name any number of them. */
const ABSENT_PARTITIONS_MAX = 1000
const LOG_INTERVAL_MS = 60_000

export interface SharePartitionsOptions extends Omit<
  ShareEnvironment,
  'leaseMs' | 'limits' | 'logThrottle' | 'metrics'
> {
  readonly config: NodeConfig
}

/** The member that sends a request. The handler has validated both IDs, and authorized the group. */
export interface ShareMember {
  readonly groupId: string
  readonly memberId: string
}

interface OpenSession {
  readonly group: LocalShareGroup
  readonly session: ShareSession
}

interface RequestedTopic {
  readonly topicId: Uuid
  readonly partitions: readonly {
    readonly partitionIndex: number
    readonly acknowledgementBatches: readonly AcknowledgementBatch[]
  }[]
}

/** Serves ShareFetch and ShareAcknowledge (KIP-932) for the partitions that this node leads. */
export class SharePartitions implements MetadataPublisher {
  readonly name: string = 'share partitions'
  readonly metrics: ShareMetrics = new ShareMetrics()
  sessionCount: number = 0
  sessionPartitionCount: number = 0
  readonly #config: NodeConfig
  readonly #environment: ShareEnvironment
  readonly #groups = new Map<string, LocalShareGroup>()
  #image: MetadataImage = emptyImage
  #isShuttingDown = false

  constructor({ config, ...services }: SharePartitionsOptions) {
    this.#config = config
    const logThrottle = new LogThrottle(services.clock, LOG_INTERVAL_MS)
    // The controller replaces a leader that it cannot reach only after this stall, or a whole session.
    const { isFast, stallMsMax } = failoverTimesOf(config)
    const leaseMs = isFast ? stallMsMax : stallMsMax / 2
    this.#environment = {
      ...services,
      leaseMs,
      logThrottle,
      limits: fetchLimitsOf(config),
      metrics: this.metrics,
    }
  }

  /** The number of ShareFetch requests that have no response yet. */
  get waitingCount(): number {
    const sessions = this.#groups.values().flatMap((group) => group.sessions.values())
    return sessions.reduce((count, { fetch }) => count + Number(fetch !== undefined), 0)
  }

  get #isEnabled(): boolean {
    return (this.#image.features.levels.get(SHARE_VERSION) ?? 0) > 0
  }

  publish({ configs, featuresChanged }: MetadataDelta, image: MetadataImage): void {
    this.#image = image
    if (this.#groups.size === 0 || (configs.length === 0 && !featuresChanged)) return
    if (!this.#isEnabled) return this.close()
    for (const group of this.#groups.values()) {
      group.rules = this.#rulesOf(group.id)
      for (const partition of group.partitions.values()) partition.onChange()
    }
  }

  #rulesOf(groupId: string): GroupRules {
    const config = shareGroupConfig(this.#image.configs, this.#config, groupId)
    const { deadLetters, logger, logThrottle } = this.#environment
    const hasDeadLetterQueue = deadLetters.isEnabled(groupId)
    if (
      config.deadLetterTopic !== '' &&
      !hasDeadLetterQueue &&
      logThrottle.take(`dlq ${groupId}`)
    ) {
      logger.log('warn', 'dead letters are not written below share.version 2', {
        group: groupId,
        topic: config.deadLetterTopic,
        advice: 'run "samsa cluster upgrade --feature share.version=2"',
      })
    }
    return { ...config, hasDeadLetterQueue }
  }

  /** Applies the request's acknowledgements, and fetches once they are stored. */
  fetch(
    member: ShareMember,
    request: ShareFetchRequest,
    requester: Requester,
  ): Completion<ShareFetchResponse> {
    const done = new Completion<ShareFetchResponse>()
    const acknowledging = request.topics
      .map(({ topicId, partitions }) => ({
        topicId,
        partitions: partitions.filter((it) => it.acknowledgementBatches.length > 0),
      }))
      .filter(({ partitions }) => partitions.length > 0)
    const open = this.#sessionForFetch(member, request, acknowledging.length > 0)
    if (typeof open === 'number') return this.#rejectFetch(open, request.maxWaitMs)
    const { group, session } = open
    session.endFetch()
    const isClosing = request.shareSessionEpoch === CLOSING_EPOCH
    const fetch =
      isClosing || request.isRenewAck
        ? undefined
        : new ShareFetch(request, requester, session, this.#environment)
    this.#acknowledge(open, acknowledging, request.isRenewAck, requester, (acknowledged) => {
      const respond = (fetched: Parameters<typeof buildFetchResponse>[0]): void =>
        done.resolve(
          buildFetchResponse(fetched, acknowledged, group.rules.recordLockDurationMs, requester),
        )
      if (fetch === undefined) respond([])
      else fetch.start(group, respond)
    })
    this.#endRequest(open, request.shareSessionEpoch, requester)
    return done
  }

  acknowledge(
    member: ShareMember,
    request: ShareAcknowledgeRequest,
    requester: Requester,
  ): Completion<ShareAcknowledgeResponse> {
    const epoch = request.shareSessionEpoch
    const open =
      epoch === OPENING_EPOCH
        ? ErrorCode.INVALID_SHARE_SESSION_EPOCH
        : this.#continueSession(member, epoch)
    if (typeof open === 'number')
      return Completion.of(shareAcknowledgeResponse({ errorCode: open }))
    const done = new Completion<ShareAcknowledgeResponse>()
    open.session.endFetch()
    this.#acknowledge(open, request.topics, request.isRenewAck, requester, (acknowledged) => {
      const lockMs = open.group.rules.recordLockDurationMs
      done.resolve(buildAcknowledgeResponse(acknowledged, lockMs, requester))
    })
    this.#endRequest(open, epoch, requester)
    return done
  }

  /** Moves a share partition that this node leads to the log start offset, if its stored start offset is below that. */
  async skipDeleted({ groupId, topicId, partition, startOffset }: ShareStartOffset): Promise<void> {
    const replica = this.#environment.replicas.topicById(topicId)?.partitions[partition]
    if (replica?.errorCode !== ErrorCode.NONE || !this.#isEnabled) return
    // A share partition without a start offset must get it from the first fetch.
    if (startOffset < 0 || startOffset >= replica.log.logStartOffset) return
    // Closing a share partition of an earlier leader epoch can remove its group, so that comes first.
    this.#groups.get(groupId)?.find(replica)
    await this.#openGroup(groupId).skipDeleted(replica)
  }

  hasDeadLetterQueue(groupId: string): boolean {
    return this.#environment.deadLetters.isEnabled(groupId)
  }

  /** Describes the share partitions that are loaded. */
  describe(): SharePartitionStatus[] {
    const partitions = this.#groups.values().flatMap((group) => group.partitions.values())
    return [...partitions].flatMap((partition) => partition.describe() ?? [])
  }

  /** Call this before the node closes its connections, which must not release records. `close` ends their sessions. */
  beginShutdown(): void {
    this.#isShuttingDown = true
  }

  /** Ends all sessions. Their records are not released, because a shutdown is no failed delivery. */
  close(): void {
    for (const group of [...this.#groups.values()]) {
      group.closePartitions()
      for (const session of [...group.sessions.values()]) this.#closeSession({ group, session })
    }
  }

  /** Opens or continues the session of a ShareFetch and updates its partitions, or returns the error code. */
  #sessionForFetch(
    member: ShareMember,
    request: ShareFetchRequest,
    hasAcknowledgements: boolean,
  ): OpenSession | number {
    const epoch = request.shareSessionEpoch
    if (epoch === OPENING_EPOCH && hasAcknowledgements) return ErrorCode.INVALID_REQUEST
    const open =
      epoch === OPENING_EPOCH ? this.#openSession(member) : this.#continueSession(member, epoch)
    if (typeof open === 'number' || epoch === CLOSING_EPOCH) return open
    const { session } = open
    const sizeBefore = session.size
    session.update(request)
    this.sessionPartitionCount += session.size - sizeBefore
    if (session.size <= Math.max(sizeBefore, ABSENT_PARTITIONS_MAX)) return open
    const { replicas } = this.#environment
    const absent = session.count(
      ({ topicId, index }) => replicas.topicById(topicId)?.partitions[index] === undefined,
    )
    if (absent <= ABSENT_PARTITIONS_MAX) return open
    this.#closeSession(open)
    return ErrorCode.SHARE_SESSION_LIMIT_REACHED
  }

  /** A member that replaces its session keeps its locks. */
  #openSession({ groupId, memberId }: ShareMember): OpenSession | number {
    const replaced = this.#groups.get(groupId)?.sessions.get(memberId)
    const sessionsMax = this.#config.number('group.share.max.share.sessions')
    if (replaced === undefined && this.sessionCount >= sessionsMax)
      return ErrorCode.SHARE_SESSION_LIMIT_REACHED
    const group = this.#openGroup(groupId)
    const session = new ShareSession(memberId)
    group.sessions.set(memberId, session)
    this.sessionCount++
    if (replaced !== undefined) this.#forget(replaced)
    return { group, session }
  }

  #openGroup(groupId: string): LocalShareGroup {
    let group = this.#groups.get(groupId)
    if (group === undefined) {
      group = new LocalShareGroup(groupId, this.#rulesOf(groupId), this.#environment, (empty) => {
        if (this.#groups.get(groupId) === empty) this.#groups.delete(groupId)
      })
      this.#groups.set(groupId, group)
    }
    return group
  }

  #continueSession({ groupId, memberId }: ShareMember, epoch: number): OpenSession | number {
    const group = this.#groups.get(groupId)
    const session = group?.sessions.get(memberId)
    if (group === undefined || session === undefined) return ErrorCode.SHARE_SESSION_NOT_FOUND
    const errorCode = session.advance(epoch)
    return errorCode === ErrorCode.NONE ? { group, session } : errorCode
  }

  /** Runs after the acknowledgements, which count even if the request closes the session or its connection has closed. */
  #endRequest(open: OpenSession, epoch: number, { peer }: Requester): void {
    if (epoch === CLOSING_EPOCH) return this.#closeSession(open)
    open.session.watch(peer, () => {
      if (this.#isShuttingDown) return open.session.endFetch()
      this.metrics.sessionEvictions++
      this.#closeSession(open)
    })
  }

  #closeSession({ group, session }: OpenSession): void {
    if (session.isClosed) return
    group.sessions.delete(session.memberId)
    // The fetch ends first, so that the records that it has not sent do not count as delivered.
    this.#forget(session)
    group.releaseMember(session.memberId)
  }

  #forget(session: ShareSession): void {
    this.sessionCount--
    this.sessionPartitionCount -= session.size
    session.close()
  }

  /** As in Apache Kafka, a client that finds no free session waits, so that it does not retry without a pause. */
  #rejectFetch(errorCode: number, waitMs: number): Completion<ShareFetchResponse> {
    const { clock, limits, wheel } = this.#environment
    const response = shareFetchResponse({ errorCode })
    if (errorCode !== ErrorCode.SHARE_SESSION_LIMIT_REACHED || waitMs <= 0)
      return Completion.of(response)
    const done = new Completion<ShareFetchResponse>()
    const deadlineMs = clock.monotonicMs() + Math.min(waitMs, limits.waitMsMax)
    wheel.schedule(deadlineMs, () => done.resolve(response))
    return done
  }

  /** Applies acknowledgements, and calls back once all are stored or have failed. */
  #acknowledge(
    { group, session }: OpenSession,
    topics: readonly RequestedTopic[],
    isRenewAck: boolean,
    requester: Requester,
    onDone: (acknowledged: readonly AcknowledgedPartition[]) => void,
  ): void {
    if (topics.length === 0) return onDone([])
    const { clock, replicas } = this.#environment
    const leaders = new LeaderFinder(replicas, requester)
    const acknowledged: AcknowledgedPartition[] = []
    let pending = 1
    const settle = (): void => {
      if (--pending === 0) onDone(acknowledged)
    }
    for (const { topicId, partitions } of topics) {
      for (const { partitionIndex: index, acknowledgementBatches } of partitions) {
        const outcome = { topicId, index, result: resultOf(ErrorCode.NONE) }
        acknowledged.push(outcome)
        const replica = leaders.find(topicId, index)
        const parsed = parseAcknowledgements(acknowledgementBatches, isRenewAck)
        if (typeof parsed === 'string' && replica !== ErrorCode.UNKNOWN_TOPIC_ID) {
          outcome.result = resultOf(ErrorCode.INVALID_REQUEST, parsed)
        } else if (typeof replica === 'number') outcome.result = resultOf(replica)
        else if (typeof parsed !== 'string' && parsed.length > 0) {
          const isInGrace = isRenewAck && graceLeftMs(replica, group.rules, clock.monotonicMs()) > 0
          const partition = isInGrace ? group.open(replica) : group.find(replica)
          outcome.result = NOT_LOADED
          if (partition === undefined) continue
          pending++
          partition.acknowledge(session, parsed, (result) => {
            outcome.result = result
            settle()
          })
        }
      }
    }
    settle()
  }
}

const resultOf = (errorCode: number, errorMessage: string | null = null): ShareResult => ({
  errorCode,
  errorMessage,
})
