import type { Cluster } from '../cluster/cluster.ts'
import type { ClientError } from '../errors.ts'
import type { ShareRecord } from './acquired-records.ts'
import type { PartitionsByLeader } from './share-assignment.ts'
import { type Acknowledgement, type AcknowledgeType, notHeldError } from './held-partition.ts'
import { LockKeeper } from './lock-keeper.ts'
import { type Instant, leftMsOf, readClocks } from './lock-term.ts'
import type { ShareConsumerSettings } from './options.ts'
import { type Demand, planFetches } from './plan-fetches.ts'
import { ShareLeader } from './share-leader.ts'
import { noRenewalsError, type SharePartitions, ShareSession } from './share-session.ts'

export interface AcknowledgeResult {
  readonly record: ShareRecord
  /**
   * Undefined if the leader has confirmed the acknowledgement. After an error the record may be delivered again. If
   * the error is a timeout, a lost connection or a new leader, the acknowledgement may also have taken effect.
   */
  readonly error: ClientError | undefined
}

/** Keeps one share session with each leader, and buffers the acquired records until a poll takes them. */
export class ShareFetcher {
  readonly locks: LockKeeper
  readonly #cluster: Cluster
  readonly #settings: ShareConsumerSettings
  readonly #memberId: string
  /** Called when `pump` may have something to send, or a poll something to return. */
  readonly #onChange: () => void
  readonly #onAcknowledge: (delayMsMax: number) => void
  readonly #leaders = new Map<number, ShareLeader>()
  #buffered: ShareRecord[] = []
  #failure: Error | undefined = undefined

  constructor(
    cluster: Cluster,
    settings: ShareConsumerSettings,
    memberId: string,
    onChange: () => void,
    onAcknowledge: (delayMsMax: number) => void,
  ) {
    this.#cluster = cluster
    this.#settings = settings
    this.#memberId = memberId
    this.#onChange = onChange
    this.#onAcknowledge = onAcknowledge
    this.locks = new LockKeeper(cluster, settings, {
      lockLeftMs: (record, now) => this.lockLeftMs(record, now),
      renew: (records) => this.acknowledge(records, 'renew', 0),
      acknowledge: (record, type, delayMsMax, settle) =>
        this.#acknowledgeOne(record, type, delayMsMax, settle),
      leaderOf: (nodeId) => this.#ensureLeader(nodeId),
      releaseUnverified: (record) => this.#releaseUnverified(record),
      onChange,
    })
  }

  get hasSessions(): boolean {
    return this.#leaders.size > 0
  }

  get isFetching(): boolean {
    return [...this.#leaders.values()].some((leader) => leader.isFetching)
  }

  /** Whether the consumer must learn of a new leader soon: it holds or reclaims locks, or a leader may hang. */
  get needsLeaderChecks(): boolean {
    if (this.locks.isReclaiming) return true
    return this.#leaders.values().some((leader) => leader.isOverdue || !leader.session.isEmpty)
  }

  /** Returns buffered records that are still locked. Throws a pending error first, once. */
  take(recordsMax: number): readonly ShareRecord[] {
    const failure = this.#failure
    this.#failure = undefined
    if (failure !== undefined) throw failure
    const records: ShareRecord[] = []
    if (this.#buffered.length === 0) return records
    const now = this.#now
    let index = 0
    while (index < this.#buffered.length && records.length < recordsMax) {
      const record = this.#buffered[index++]!
      if (this.lockLeftMs(record, now) > 0) records.push(record)
      // The leader may still have the lock, for example if only the wall clock has jumped.
      else void this.acknowledge([record], 'release', 1)
    }
    this.#buffered.splice(0, index)
    return records
  }

  lockLeftMs(record: ShareRecord, now: Instant = this.#now): number {
    for (const { session } of this.#leaders.values()) {
      const term = session.heldIn(record)?.termOf(record)
      if (term !== undefined) return leftMsOf(term, now)
    }
    return 0
  }

  /** Queues acknowledgements for the next `pump`, which checks their locks, because a renewal may be in flight. */
  acknowledge(
    records: readonly ShareRecord[],
    type: AcknowledgeType,
    delayMsMax: number,
  ): Promise<readonly AcknowledgeResult[]> {
    const { promise, resolve } = Promise.withResolvers<readonly AcknowledgeResult[]>()
    const results = new Array<AcknowledgeResult>(records.length)
    let pendingCount = records.length
    if (pendingCount === 0) resolve(results)
    for (const [index, record] of records.entries()) {
      this.#acknowledgeOne(record, type, delayMsMax, (error) => {
        results[index] = { record, error }
        if (--pendingCount === 0) resolve(results)
      })
    }
    return promise
  }

  #acknowledgeOne(
    record: ShareRecord,
    type: AcknowledgeType,
    delayMsMax: number,
    settle: Acknowledgement['settle'],
  ): void {
    const leader = this.#holderOf(record)
    if (leader === undefined) settle(notHeldError(record))
    else if (type === 'renew' && !leader.session.supportsRenewals) settle(noRenewalsError())
    else {
      leader.session.heldIn(record)!.acknowledge(record, type, settle)
      leader.acknowledgeWithin(delayMsMax)
      if (type !== 'renew') leader.expectRecords()
    }
    this.#onAcknowledge(delayMsMax)
  }

  /** Sends all requests that can be sent now. Fetches only for a waiting poll that the buffer cannot serve. */
  pump(assigned: PartitionsByLeader, waiting: Demand | undefined): void {
    const now = this.#now
    const nowMs = now.monotonicMs
    const demand = this.#buffered.length === 0 ? waiting : undefined
    for (const nodeId of assigned.keys()) this.#ensureLeader(nodeId)
    this.#expire(now)
    this.locks.pump(nowMs)
    const candidates: [ShareLeader, SharePartitions][] = []
    const deferred: ShareLeader[] = []
    for (const [nodeId, leader] of this.#leaders) {
      const { session } = leader
      const partitions = leader.fetchable(assigned.get(nodeId) ?? new Map(), nowMs)
      if (!assigned.has(nodeId) && session.isEmpty && !leader.isInFlight) {
        this.#retire(nodeId, leader)
      } else if (leader.canSend(nowMs)) {
        if (!session.isConnected && demand !== undefined && partitions.size > 0) leader.connect()
        else if (!session.canCarryPending(partitions)) {
          // A ShareFetch may go first, because a steady flow of renewals would otherwise leave no turn for it.
          if (leader.hasJustAcknowledged) deferred.push(leader)
          else leader.acknowledge()
        }
      }
      if (assigned.has(nodeId) || leader.isInFlight) candidates.push([leader, partitions])
    }
    if (demand !== undefined) this.#fetch(candidates, demand, nowMs)
    for (const leader of this.#leaders.values()) {
      const isDue = leader.isAcknowledgeDue(nowMs) || deferred.includes(leader)
      if (isDue && leader.canSend(nowMs) && leader.session.hasPending) leader.acknowledge()
    }
  }

  /** Like `pump` for a consumer that is closing: sends the pending acknowledgements, then closes the sessions. */
  drain(): void {
    const now = this.#now
    const nowMs = now.monotonicMs
    this.locks.close()
    this.#expire(now)
    for (const [nodeId, leader] of this.#leaders) {
      if (leader.isInFlight) continue
      if (!leader.session.hasPending) this.#retire(nodeId, leader)
      else if (leader.canSend(nowMs)) leader.acknowledge()
    }
  }

  abandon(): void {
    for (const leader of this.#leaders.values()) leader.abandon()
    this.#leaders.clear()
    this.locks.close()
    this.#buffered = []
  }

  get #now(): Instant {
    return readClocks(this.#cluster.settings.clock)
  }

  #expire(now: Instant): void {
    for (const { session, isInFlight } of this.#leaders.values()) {
      session.dropMovedPartitions()
      if (!isInFlight) session.expire(now)
    }
  }

  #fetch(
    candidates: readonly (readonly [ShareLeader, SharePartitions])[],
    demand: Demand,
    nowMs: number,
  ): void {
    const isLimited = this.#settings.acquireMode === 'record_limit'
    const loads = candidates.map(([leader, partitions]) => {
      const hasShortWaits = isLimited && (candidates.length > 1 || !leader.session.isEmpty)
      return leader.load(partitions, nowMs, hasShortWaits && leader.watchIfIdle(partitions, nowMs))
    })
    const plan = planFetches(loads, demand, nowMs, this.#settings)
    for (const [index, [leader, partitions]] of candidates.entries()) {
      if (plan[index] !== undefined) leader.fetch(partitions, plan[index])
    }
  }

  #releaseUnverified(record: ShareRecord): void {
    for (const leader of this.#leaders.values()) {
      if (leader.session.heldIn(record)?.releaseUnverified(record) !== true) continue
      leader.acknowledgeWithin(0)
      leader.expectRecords()
      this.#onChange()
    }
  }

  /** Closes a leader's share session, or forgets the leader once the session is closed. */
  #retire(nodeId: number, leader: ShareLeader): void {
    if (leader.session.isConnected) return leader.close()
    leader.abandon()
    this.#leaders.delete(nodeId)
  }

  #holderOf(record: ShareRecord): ShareLeader | undefined {
    for (const leader of this.#leaders.values())
      if (leader.session.heldIn(record)?.termOf(record) !== undefined) return leader
    return undefined
  }

  #ensureLeader(nodeId: number): ShareLeader {
    const known = this.#leaders.get(nodeId)
    if (known !== undefined) return known
    const session = new ShareSession(this.#cluster, this.#settings, this.#memberId, nodeId)
    const leader = new ShareLeader(this.#cluster, this.#settings, nodeId, session, {
      onRecords: (records) => {
        this.#buffered = this.#buffered.concat(records)
        this.locks.onDelivered(records)
      },
      onFailure: (error) => (this.#failure ??= error),
      onChange: this.#onChange,
    })
    this.#leaders.set(nodeId, leader)
    return leader
  }
}
