import type { NodeId, Uuid } from '@samsa/base'
import type { LeaderlessLog } from '@samsa/protocol'
import type { ClusterImage } from '../image/image.ts'

/** What a decision has learnt of a broker that no record says. */
export interface Heartbeat {
  readonly brokerId: NodeId
  readonly brokerEpoch: number
  /** Offset up to which the broker has applied the metadata. */
  readonly metadataOffset: number
  readonly isShuttingDown: boolean
  /** The broker was told to stop: its session is over, and its successor need not wait for the end. */
  readonly isLast: boolean
  /** The broker's replicas of all partitions that have no leader, for unclean recovery. */
  readonly leaderlessLogs: readonly LeaderlessLog[]
}

export interface ReportedLog extends LeaderlessLog {
  /** When it was first reported in this leader epoch, on the monotonic clock. */
  readonly sinceMs: number
}

/** By topic id and partition. */
type ReportedLogs = ReadonlyMap<Uuid, ReadonlyMap<number, ReportedLog>>

/** One life of a broker, as the active controller has heard of it. */
export interface BrokerSession {
  readonly brokerId: NodeId
  readonly brokerEpoch: number
  /** When it was last heard of, on the monotonic clock. */
  readonly heardMs: number
  /** Offset up to which it has applied the metadata; −1 until it says so. */
  readonly metadataOffset: number
  /**
   * While it shuts down: the offset that every other broker has to have applied before it may stop, so
   * that they know who leads in its place. Undefined otherwise.
   */
  readonly shutdownOffset: number | undefined
  /** An earlier process had it: this controller's own node does not wait for its end. */
  readonly isReplaceable: boolean
  /** A heartbeat has come since this controller became active. */
  readonly isHeard: boolean
  /** From the last heartbeat. */
  readonly leaderlessLogs: ReportedLogs
}

/** What decisions may read of the sessions. */
export type BrokerSessionsReader = Pick<BrokerSessions, 'get'>

/**
 * The brokers that the active controller has heard of within `broker.session.timeout.ms`. Lost with its
 * leadership; the next controller gives everybody a whole session.
 */
export class BrokerSessions {
  readonly #sessions: Map<NodeId, BrokerSession>

  constructor() {
    this.#sessions = new Map()
  }

  /** The session of that life of the broker; undefined where it has ended or another life has one. */
  get(brokerId: NodeId, brokerEpoch: number): BrokerSession | undefined {
    const session = this.#sessions.get(brokerId)
    return session?.brokerEpoch === brokerEpoch ? session : undefined
  }

  /**
   * A controller becomes active on node `self`: unfenced brokers are taken to be alive. The broker of
   * `self` is part of this very process: what is registered for it may be of an earlier one, which is
   * over.
   */
  begin({ brokers }: ClusterImage, self: NodeId, nowMs: number): void {
    this.clear()
    for (const { id, epoch, isFenced } of brokers.values()) {
      if (isFenced) continue
      this.#sessions.set(id, {
        brokerId: id,
        brokerEpoch: epoch,
        heardMs: nowMs,
        metadataOffset: -1,
        shutdownOffset: undefined,
        isReplaceable: id === self,
        isHeard: false,
        leaderlessLogs: new Map(),
      })
    }
  }

  /**
   * `endOffset` is the last one of the metadata log when the heartbeat had been decided on, `writtenOffset` the
   * same where that has written something.
   */
  heard(
    heartbeat: Heartbeat,
    { endOffset, writtenOffset }: { endOffset: number; writtenOffset: number | undefined },
    nowMs: number,
  ): void {
    const { brokerId, brokerEpoch, metadataOffset, isShuttingDown, isLast } = heartbeat
    if (isLast) {
      this.#sessions.delete(brokerId)
      return
    }
    // Leaders move in several decisions: others have to know the last of them.
    const before = this.get(brokerId, brokerEpoch)
    const shutdownOffset = writtenOffset ?? before?.shutdownOffset ?? endOffset
    this.#sessions.set(brokerId, {
      brokerId,
      brokerEpoch,
      heardMs: nowMs,
      metadataOffset,
      shutdownOffset: isShuttingDown ? shutdownOffset : undefined,
      isReplaceable: false,
      isHeard: true,
      leaderlessLogs: before?.leaderlessLogs ?? new Map(),
    })
  }

  /** Replaces the logs that the broker reported before. */
  recordLeaderlessLogs({ brokerId, brokerEpoch, leaderlessLogs }: Heartbeat, nowMs: number): void {
    const session = this.get(brokerId, brokerEpoch)
    if (session === undefined) return
    const byTopic = new Map<Uuid, Map<number, ReportedLog>>()
    for (const log of leaderlessLogs) {
      const earlier = session.leaderlessLogs.get(log.topicId)?.get(log.partition)
      const sinceMs = earlier?.leaderEpoch === log.leaderEpoch ? earlier.sinceMs : nowMs
      const partitions = byTopic.get(log.topicId) ?? new Map<number, ReportedLog>()
      byTopic.set(log.topicId, partitions.set(log.partition, { ...log, sinceMs }))
    }
    this.#sessions.set(brokerId, { ...session, leaderlessLogs: byTopic })
  }

  /** Of the broker that has kept silent for longest, where that is longer than `timeoutMs`. */
  silent(timeoutMs: number, nowMs: number): BrokerSession | undefined {
    let longest: BrokerSession | undefined
    for (const session of this.#sessions.values()) {
      if (session.heardMs < (longest?.heardMs ?? nowMs - timeoutMs)) longest = session
    }
    return longest
  }

  /** This process did not run for so long, so it could not hear anybody. */
  stoodStill(stallMs: number, nowMs: number): void {
    for (const [id, session] of this.#sessions) {
      this.#sessions.set(id, { ...session, heardMs: Math.min(session.heardMs + stallMs, nowMs) })
    }
  }

  end({ brokerId }: BrokerSession): void {
    this.#sessions.delete(brokerId)
  }

  clear(): void {
    this.#sessions.clear()
  }
}
