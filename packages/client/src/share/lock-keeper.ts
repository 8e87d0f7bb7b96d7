/** Sends the requests that renew, reclaim and acknowledge locks, and turns their results into the events of `lock-state.ts`. */
import type { Clock, Timer } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { isRetriable } from '../cluster/retry.ts'
import { ClientError } from '../errors.ts'
import { partitionKey, type ShareRecord } from './acquired-records.ts'
import { compareWithLog } from './compare-with-log.ts'
import type { Acknowledgement, AcknowledgeType } from './held-partition.ts'
import { KeptLock, type Lock, type LockEvent } from './lock-state.ts'
import type { Instant } from './lock-term.ts'
import type { ShareConsumerSettings } from './options.ts'
import type { ShareLeader } from './share-leader.ts'
import { isPartitionLost } from './share-session.ts'

/** Short enough to renew in time a lock of one second, which is the shortest that a development broker allows. */
const CHECK_MS = 200
/** A busy application does not fetch, so only a renewal finds a new leader while that leader still waits for it. */
const RENEWAL_MS_MAX = 2000
/** The part of a lock's duration for which the application may block the event loop. */
const BLOCKED_SHARE_MAX = 1 / 6
/** How long `recordsMax` stays lowered after the event loop was blocked. */
const LOWERED_MS = 60_000
/** Lets the ShareFetch for the next record carry the acknowledgement of the last one. */
const ACKNOWLEDGE_DELAY_MS = 1
/** How long a lost lock waits for its record's redelivery. */
const REDELIVERY_MS_MAX = 600_000
/** A new leader keeps records for their holders only for a few seconds, so retries do not slow down. */
const RETRY_MS = 250
/** The time that Apache Kafka needs for a request grows with the square of its entries for one partition. */
const RECLAIMS_PER_REQUEST_MAX = 250

/** The application whose locks are kept. */
export interface LockHolder {
  /** Whether work on the record has begun. Other locks are not reclaimed. */
  isInUse(lock: Lock): boolean
  /** Called at every check of a lost lock. It is expired once its duration has passed since its last renewal. */
  onLost(lock: Lock, isExpired: boolean): void
  /** A lock has been renewed, reclaimed or lost. */
  onChange(): void
  onUnrenewable(error: ClientError): void
  /** Reads the group's `share.renew.acknowledge.enable`. Resolves with undefined if that fails. */
  allowsRenewals(): Promise<boolean | undefined>
}

export interface Locks {
  /**
   * How many records the application should hold. Tasks that block after the same I/O do so in one turn of the event
   * loop, which can outlast their locks. The limit falls after such a turn, and rises with each acknowledgement.
   */
  readonly recordsMax: number
  readonly isAcknowledging: boolean
  /** Keeps the lock of a record that a poll has just returned, until `acknowledge`, `release` or `forget`. */
  keep(record: ShareRecord): Lock
  /** Continues a lock with a new delivery of its record. */
  redeliver(lock: Lock, record: ShareRecord): void
  /** Whether enough of the lock is left for work that blocks the event loop, or no more can be had. */
  allowsStart(lock: Lock, now: Instant): boolean
  /** Resolves when the lock is not being reclaimed, so that `isLost` is up to date. */
  awaitReclaim(lock: Lock): Promise<void>
  /**
   * Resolves when the leader has confirmed the acknowledgement. If the lock is lost, this calls `onUnconfirmed` once,
   * and waits for the record's redelivery, so that the application does not process the record again.
   */
  acknowledge(
    lock: Lock,
    type: 'accept' | 'gap' | 'reject',
    onUnconfirmed: () => void,
  ): Promise<void>
  /** A release that fails needs no report: the record is delivered again when its lock ends. */
  release(lock: Lock): void
  forget(lock: Lock): void
}

export interface LockSessions {
  lockLeftMs(record: ShareRecord, now?: Instant): number
  renew(
    records: readonly ShareRecord[],
  ): Promise<readonly { readonly error: ClientError | undefined }[]>
  acknowledge(
    record: ShareRecord,
    type: AcknowledgeType,
    delayMsMax: number,
    settle: Acknowledgement['settle'],
  ): void
  leaderOf(nodeId: number): ShareLeader
  /** Releases the record if its lock was reclaimed but not verified. */
  releaseUnverified(record: ShareRecord): void
  /** Called when `pump` may have something to send. */
  onChange(): void
}

const partitionOf = ({ topicId, partition }: ShareRecord): string =>
  partitionKey(topicId, partition)
const keyOf = (record: ShareRecord): string => `${partitionOf(record)} ${record.offset}`
const recordsOf = (locks: readonly Lock[]): ShareRecord[] => locks.map(({ record }) => record)

export class LockKeeper implements Locks {
  holder: LockHolder | undefined = undefined
  readonly #cluster: Cluster
  readonly #clock: Clock
  readonly #settings: ShareConsumerSettings
  readonly #sessions: LockSessions
  readonly #locks = new Set<KeptLock>()
  /** The locks that are being reclaimed, by `keyOf`. */
  readonly #reclaims = new Map<string, KeptLock>()
  #timer: Timer | undefined = undefined
  #isClosed = false
  /** The lock duration, and the most locks that were kept since the last check. */
  #peak = { lockMs: Infinity, count: 0 }
  #lowered = { recordsMax: Infinity, untilMs: -Infinity }

  constructor(cluster: Cluster, settings: ShareConsumerSettings, sessions: LockSessions) {
    this.#cluster = cluster
    this.#clock = cluster.settings.clock
    this.#settings = settings
    this.#sessions = sessions
  }

  get recordsMax(): number {
    const { recordsMax, untilMs } = this.#lowered
    return this.#clock.monotonicMs() < untilMs ? Math.floor(recordsMax) : Infinity
  }

  get isAcknowledging(): boolean {
    return this.#locks.values().some(({ state }) => state === 'acknowledging')
  }

  get isReclaiming(): boolean {
    return this.#reclaims.size > 0
  }

  keep(record: ShareRecord, leftMs: number = record.lockMs): KeptLock {
    const lock = new KeptLock(record, this.#clock.monotonicMs() + leftMs)
    this.#locks.add(lock)
    this.#peak.lockMs = record.lockMs
    this.#peak.count = Math.max(this.#peak.count, this.#locks.size)
    this.#timer ??= this.#scheduleCheck()
    return lock
  }

  redeliver(lock: KeptLock, record: ShareRecord): void {
    this.#apply(lock, 'redeliver')
    lock.record = record
    lock.endMs = this.#clock.monotonicMs() + record.lockMs
    lock.error = undefined
  }

  allowsStart({ record, state, isLost }: KeptLock, now: Instant): boolean {
    const neededMs = state === 'unrenewable' ? 0 : record.lockMs / 2
    return !isLost && this.#sessions.lockLeftMs(record, now) > neededMs
  }

  async awaitReclaim(lock: KeptLock): Promise<void> {
    while (lock.isBeingReclaimed) await lock.changed
  }

  async acknowledge(
    lock: KeptLock,
    type: AcknowledgeType,
    onUnconfirmed: (() => void) | undefined,
  ): Promise<void> {
    this.#lowered.recordsMax += 0.5
    for (;;) {
      if (this.#apply(lock, 'acknowledge')) {
        const { record, version } = lock
        const error = await new Promise<ClientError | undefined>((resolve) =>
          this.#sessions.acknowledge(record, type, ACKNOWLEDGE_DELAY_MS, resolve),
        )
        if (lock.version !== version) continue
        lock.error = error
        if (lock.error === undefined) return void this.#apply(lock, 'confirm')
        this.#interrupt(lock)
      }
      if (lock.isLost) {
        onUnconfirmed?.()
        onUnconfirmed = undefined
      }
      if (lock.state === 'ended') return
      await lock.changed
    }
  }

  release(lock: KeptLock): void {
    this.#sessions.acknowledge(lock.record, 'release', ACKNOWLEDGE_DELAY_MS, () => {})
    this.forget(lock)
  }

  forget(lock: KeptLock): void {
    this.#apply(lock, 'end')
  }

  /** Reclaims the lock of a record that is not kept. */
  async reclaim(record: ShareRecord, waitMsMax: number): Promise<boolean> {
    const lock = this.keep(record, waitMsMax)
    this.#interrupt(lock)
    await this.awaitReclaim(lock)
    const { isLost } = lock
    this.forget(lock)
    return !isLost
  }

  /** A new delivery of an offset ends the attempts to reclaim the earlier one. */
  onDelivered(records: readonly ShareRecord[]): void {
    if (!this.isReclaiming) return
    for (const record of records) {
      const lock = this.#reclaims.get(keyOf(record))
      if (lock !== undefined) this.#apply(lock, 'lose')
    }
  }

  /** Starts the reclaims that are due, with one request to each leader. */
  pump(nowMs: number): void {
    if (!this.isReclaiming) return
    const { metadata } = this.#cluster
    const due: KeptLock[] = []
    for (const lock of this.#reclaims.values()) {
      const { topic, topicId, partition } = lock.record
      const nodeId = metadata.leaderOf(topic, partition)
      if (nodeId !== lock.nodeId) this.#apply(lock, 'retry')
      lock.nodeId = nodeId
      if ((metadata.topic(topic)?.topicId ?? topicId) !== topicId) this.#apply(lock, 'lose')
      else if (lock.state === 'interrupted' && lock.retryAtMs <= nowMs) due.push(lock)
    }
    for (const [nodeId, locks] of Map.groupBy(due, (it) => it.nodeId)) {
      if (nodeId < 0) this.#retry(locks)
      else void this.#reclaimFrom(this.#sessions.leaderOf(nodeId), locks)
    }
  }

  /** The acknowledgements that are in flight still get their results. */
  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
    for (const lock of this.#locks) if (lock.state !== 'acknowledging') this.forget(lock)
  }

  #apply(lock: KeptLock, event: LockEvent): boolean {
    const wasBeingReclaimed = lock.isBeingReclaimed
    if (!lock.apply(event)) return false
    if (lock.isBeingReclaimed) this.#reclaims.set(keyOf(lock.record), lock)
    else if (wasBeingReclaimed) {
      this.#reclaims.delete(keyOf(lock.record))
      this.#sessions.releaseUnverified(lock.record)
    }
    if (lock.state === 'ended') this.#locks.delete(lock)
    else if (event !== 'acknowledge' && !lock.isBeingReclaimed) this.holder?.onChange()
    return true
  }

  /** Applies the event of a request. Returns a function that lists the locks that still wait for its response. */
  #begin(locks: readonly KeptLock[], event: LockEvent): () => KeptLock[] {
    const versions = locks.map((lock) => this.#apply(lock, event) && lock.version)
    return () => locks.filter((lock, index) => lock.version === versions[index])
  }

  #interrupt(lock: KeptLock): void {
    if (this.#isClosed) return this.forget(lock)
    const mayReclaim =
      this.#clock.monotonicMs() < lock.endMs &&
      this.holder?.isInUse(lock) !== false &&
      !this.#reclaims.has(keyOf(lock.record))
    this.#apply(lock, mayReclaim ? 'interrupt' : 'lose')
    this.#sessions.onChange()
  }

  /** After the event loop was blocked, the response to a renewal may still be unread. */
  #scheduleCheck(): Timer {
    const dueMs = this.#clock.monotonicMs() + CHECK_MS
    return this.#clock.setTimer(CHECK_MS, () => this.#clock.afterIo(() => this.#check(dueMs)))
  }

  #check(dueMs: number): void {
    const [{ lockMs, count }, nowMs] = [this.#peak, this.#clock.monotonicMs()]
    const excess = (nowMs - dueMs) / (lockMs * BLOCKED_SHARE_MAX)
    if (excess > 1)
      this.#lowered = { recordsMax: Math.max(1, count / excess), untilMs: nowMs + LOWERED_MS }
    this.#peak.count = this.#locks.size
    this.#timer = this.#locks.size === 0 ? undefined : this.#scheduleCheck()
    for (const lock of this.#locks) this.#checkLock(lock, nowMs)
    const renewalMs = Math.min(lockMs / 3, RENEWAL_MS_MAX) - CHECK_MS
    const ageMsOf = ({ record, endMs }: KeptLock): number => nowMs + record.lockMs - endMs
    // Locks that are nearly due share the request of one that is due.
    const due = [...this.#locks].filter((it) => it.state === 'held' && ageMsOf(it) >= renewalMs / 2)
    if (due.some((it) => ageMsOf(it) >= renewalMs)) void this.#renew(due)
  }

  #checkLock(lock: KeptLock, nowMs: number): void {
    if (lock.isBeingReclaimed) {
      if (nowMs >= lock.endMs) this.#apply(lock, 'lose')
    } else if (!lock.isLost && lock.state !== 'acknowledging') {
      const leftMs = this.#sessions.lockLeftMs(lock.record)
      if (leftMs > 0) lock.endMs = nowMs + leftMs
      else this.#interrupt(lock)
    }
    if (lock.state !== 'lost') return
    this.holder?.onLost(lock, nowMs >= lock.endMs)
    if (nowMs > lock.endMs + REDELIVERY_MS_MAX) this.forget(lock)
  }

  async #renew(locks: readonly KeptLock[]): Promise<void> {
    const listOpen = this.#begin(locks, 'renew')
    const results = await this.#sessions.renew(recordsOf(locks))
    const errors = new Map(locks.map((lock, index) => [lock, results[index]!.error]))
    for (const lock of listOpen()) {
      lock.error = errors.get(lock)
      if (lock.error === undefined) this.#apply(lock, 'confirm')
      // The next check finds a lock that was lost with its leader.
      else if (this.#sessions.lockLeftMs(lock.record) === 0) this.#apply(lock, 'retry')
      // A leader that has reloaded the partition returns this for offsets that it has not delivered yet.
      else if (lock.error.errorCode === ErrorCode.INVALID_REQUEST) this.#apply(lock, 'lose')
    }
    if (listOpen().length === 0) return
    const allowsRenewals = await this.holder?.allowsRenewals()
    for (const lock of listOpen()) {
      const isDropped = wasDropped(lock.error!, allowsRenewals)
      this.#apply(lock, isDropped ? 'lose' : 'forbid')
      if (!isDropped) this.holder?.onUnrenewable(lock.error!)
    }
  }

  async #reclaimFrom(leader: ShareLeader, due: readonly KeptLock[]): Promise<void> {
    // The leader would renew the lock of a later delivery to this member.
    for (const lock of due)
      if (leader.session.heldIn(lock.record)?.mayReclaim(lock.record) === false)
        this.#apply(lock, 'lose')
    const locks = due.filter((it) => !it.isLost).slice(0, RECLAIMS_PER_REQUEST_MAX)
    if (leader.isInFlight || locks.length === 0) return
    locks.sort((one, other) => one.record.offset - other.record.offset)
    const [records, listOpen] = [recordsOf(locks), this.#begin(locks, 'renew')]
    const errors = await leader.reclaim(records)
    for (const record of records)
      if (this.#reclaims.get(keyOf(record))?.record !== record)
        this.#sessions.releaseUnverified(record)
    const renewed = listOpen().filter(({ record }) => !errors.has(record))
    for (const ofPartition of Map.groupBy(renewed, (it) => partitionOf(it.record)).values())
      void this.#verify(leader, ofPartition)
    for (const lock of listOpen())
      if (isRefusal(errors.get(lock.record)!)) this.#apply(lock, 'lose')
    this.#retry(listOpen())
  }

  /** A deleted record counts as verified: it is never delivered again, and its offset has no other record. */
  async #verify(leader: ShareLeader, locks: readonly KeptLock[]): Promise<void> {
    const [{ nodeId }, listOpen] = [locks[0]!, this.#begin(locks, 'confirm')]
    try {
      while (listOpen().length > 0) {
        const records = recordsOf(listOpen())
        const comparisons = await compareWithLog(this.#cluster, this.#settings, nodeId, records)
        const listCompared = () => listOpen().filter(({ record }) => comparisons.has(record.offset))
        for (const lock of listCompared()) {
          const { record } = lock
          if (comparisons.get(record.offset) === 'truncated') this.#apply(lock, 'lose')
          else if (leader.session.heldIn(record)?.markVerified(record)) this.#apply(lock, 'confirm')
        }
        this.#retry(listCompared())
      }
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      if (isRetriable(error)) this.#retry(listOpen())
      else for (const lock of listOpen()) this.#apply(lock, 'lose')
    }
  }

  #retry(locks: readonly KeptLock[]): void {
    if (locks.length === 0) return
    const onChange = (): void => this.#sessions.onChange()
    const retryAtMs = this.#cluster.settings.timers.scheduleRetry(RETRY_MS, onChange)
    for (const lock of locks) {
      this.#apply(lock, 'retry')
      lock.retryAtMs = retryAtMs
    }
    void this.#cluster.refresh().then(onChange, () => {})
  }
}

/**
 * A dropped lock and a group that forbids renewals both give INVALID_RECORD_STATE. For a client that may not read the
 * group's configs, only the text tells them apart. These are Apache Kafka's and Samsa's.
 */
function wasDropped(error: ClientError, allowsRenewals: boolean | undefined): boolean {
  if (error.errorCode !== ErrorCode.INVALID_RECORD_STATE) return false
  return allowsRenewals ?? !/locks is not enabled|does not allow renewals/.test(error.message)
}

function isRefusal(error: ClientError): boolean {
  // A leader returns this if it has delivered nothing from the partition, and keeps no records for earlier holders.
  if (error.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return true
  return !isPartitionLost(error) && !isRetriable(error)
}
