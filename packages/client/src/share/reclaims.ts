/**
 * Takes back locks that were lost with their leader or share session.
 *
 * | state | event | next state |
 * | --- | --- | --- |
 * | waiting | the partition's leader has no request in flight | renewing |
 * | renewing | the leader renews the lock, which the application cannot use yet | verifying |
 * | renewing | the leader refuses | false |
 * | verifying | the log has the same record, or has deleted it | true |
 * | verifying | the log was truncated, so that an acknowledgement would end another record | false |
 * | renewing, verifying | a retriable error, or the partition gets another leader | waiting |
 * | any | a new delivery of the offset, a recreated topic, the timeout, or the consumer closes | false |
 *
 * A deleted record counts as reclaimed: it will never be delivered again, and acknowledging its offset ends no other
 * record. After false, a lock that the leader has renewed is released.
 */
import type { Timer } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import type { Cluster } from '../cluster/cluster.ts'
import { isRetriable } from '../cluster/retry.ts'
import { ClientError } from '../errors.ts'
import { partitionKey, type ShareRecord } from './acquired-records.ts'
import { compareWithLog } from './compare-with-log.ts'
import type { ShareConsumerSettings } from './options.ts'
import type { ShareLeader } from './share-leader.ts'
import { isPartitionLost } from './share-session.ts'

/** A new leader keeps records for their holders only for a few seconds, so retries do not slow down. */
const RETRY_MS = 250
/** The time that Apache Kafka needs for a request grows with the square of its entries for one partition. */
const REQUEST_RECORDS_MAX = 250
const TIMER_MS_MAX = 0x7fffffff

export interface ReclaimsOwner {
  leaderOf(nodeId: number): ShareLeader
  /** Releases the record if its lock was renewed but not verified. */
  releaseUnverified(record: ShareRecord): void
  /** Called when `pump` may have something to send. */
  onChange(): void
}

/** One renewal and its verification. Its results no longer count for a reclaim that has gone on to another attempt. */
interface Attempt {
  readonly nodeId: number
  readonly leader: ShareLeader
}

interface Reclaim {
  readonly record: ShareRecord
  readonly result: PromiseWithResolvers<boolean>
  readonly timeout: Timer
  /** Undefined while the reclaim is waiting. */
  attempt: Attempt | undefined
  retryAtMs: number
}

const keyOf = ({ topicId, partition, offset }: ShareRecord): string =>
  `${partitionKey(topicId, partition)} ${offset}`

export class Reclaims {
  readonly #cluster: Cluster
  readonly #settings: ShareConsumerSettings
  readonly #owner: ReclaimsOwner
  /** By `keyOf`. */
  readonly #reclaims = new Map<string, Reclaim>()

  constructor(cluster: Cluster, settings: ShareConsumerSettings, owner: ReclaimsOwner) {
    this.#cluster = cluster
    this.#settings = settings
    this.#owner = owner
  }

  get isEmpty(): boolean {
    return this.#reclaims.size === 0
  }

  /** Adds a reclaim for the next `pump`. A second call for the same record gets the result of the first. */
  add(record: ShareRecord, waitMsMax: number): Promise<boolean> {
    const earlier = this.#reclaims.get(keyOf(record))
    if (earlier?.record === record) return earlier.result.promise
    if (earlier !== undefined || !(waitMsMax > 0)) return Promise.resolve(false)
    const waitMs = Math.min(Math.ceil(waitMsMax), TIMER_MS_MAX)
    const reclaim: Reclaim = {
      record,
      result: Promise.withResolvers(),
      timeout: this.#cluster.settings.timers.after(waitMs, () => this.#end(reclaim, false)),
      attempt: undefined,
      retryAtMs: 0,
    }
    this.#reclaims.set(keyOf(record), reclaim)
    return reclaim.result.promise
  }

  onDelivered(records: readonly ShareRecord[]): void {
    if (this.isEmpty) return
    for (const record of records) {
      const reclaim = this.#reclaims.get(keyOf(record))
      if (reclaim !== undefined) this.#end(reclaim, false)
    }
  }

  /** Starts the attempts that are due, with one request to each leader. */
  pump(nowMs: number): void {
    if (this.isEmpty) return
    const { metadata } = this.#cluster
    const due: Reclaim[] = []
    const leaderIdOf = ({ record }: Reclaim): number =>
      metadata.leaderOf(record.topic, record.partition)
    for (const reclaim of this.#reclaims.values()) {
      const { topic, topicId } = reclaim.record
      if (reclaim.attempt?.nodeId !== leaderIdOf(reclaim)) reclaim.attempt = undefined
      if ((metadata.topic(topic)?.topicId ?? topicId) !== topicId) this.#end(reclaim, false)
      else if (reclaim.attempt === undefined && reclaim.retryAtMs <= nowMs) due.push(reclaim)
    }
    for (const [nodeId, reclaims] of Map.groupBy(due, leaderIdOf)) {
      if (nodeId < 0) this.#retry(reclaims)
      else this.#start({ nodeId, leader: this.#owner.leaderOf(nodeId) }, reclaims)
    }
  }

  close(): void {
    for (const reclaim of this.#reclaims.values()) this.#end(reclaim, false)
  }

  #start(attempt: Attempt, due: readonly Reclaim[]): void {
    const { leader } = attempt
    const started: Reclaim[] = []
    for (const reclaim of due) {
      // The leader would renew the lock of a later delivery to this member.
      if (leader.session.heldIn(reclaim.record)?.mayReclaim(reclaim.record) === false)
        this.#end(reclaim, false)
      else if (!leader.isInFlight && started.length < REQUEST_RECORDS_MAX) started.push(reclaim)
    }
    for (const reclaim of started) reclaim.attempt = attempt
    started.sort((one, other) => one.record.offset - other.record.offset)
    if (started.length > 0) void this.#renew(attempt, started)
  }

  async #renew(attempt: Attempt, reclaims: readonly Reclaim[]): Promise<void> {
    const errors = await attempt.leader.reclaim(reclaims.map(({ record }) => record))
    const renewed: Reclaim[] = []
    const retried: Reclaim[] = []
    for (const reclaim of reclaims) {
      const { record } = reclaim
      const error = errors.get(record)
      if (reclaim.attempt !== attempt) {
        if (this.#reclaims.get(keyOf(record))?.record !== record)
          this.#owner.releaseUnverified(record)
      } else if (error === undefined) renewed.push(reclaim)
      else if (isRefusal(error)) this.#end(reclaim, false)
      else retried.push(reclaim)
    }
    this.#retry(retried)
    const byPartition = Map.groupBy(renewed, (it) =>
      partitionKey(it.record.topicId, it.record.partition),
    )
    for (const ofPartition of byPartition.values()) void this.#verify(attempt, ofPartition)
  }

  async #verify(attempt: Attempt, reclaims: readonly Reclaim[]): Promise<void> {
    const { nodeId, leader } = attempt
    const listOpen = (): Reclaim[] => reclaims.filter((it) => it.attempt === attempt)
    try {
      for (let open = listOpen(); open.length > 0; open = listOpen()) {
        const records = open.map(({ record }) => record)
        const comparisons = await compareWithLog(this.#cluster, this.#settings, nodeId, records)
        const lost: Reclaim[] = []
        for (const reclaim of listOpen()) {
          const { record } = reclaim
          const comparison = comparisons.get(record.offset)
          if (comparison === undefined) continue
          if (comparison === 'truncated') this.#end(reclaim, false)
          else if (leader.session.heldIn(record)?.markVerified(record)) this.#end(reclaim, true)
          else lost.push(reclaim)
        }
        this.#retry(lost)
      }
    } catch (error) {
      if (!(error instanceof ClientError)) throw error
      if (isRetriable(error)) this.#retry(listOpen())
      else for (const reclaim of listOpen()) this.#end(reclaim, false)
    }
  }

  #retry(reclaims: readonly Reclaim[]): void {
    if (reclaims.length === 0) return
    const onChange = (): void => this.#owner.onChange()
    const retryAtMs = this.#cluster.settings.timers.scheduleRetry(RETRY_MS, onChange)
    for (const reclaim of reclaims) {
      reclaim.attempt = undefined
      reclaim.retryAtMs = retryAtMs
    }
    void this.#cluster.refresh().then(onChange, () => {})
  }

  #end(reclaim: Reclaim, isHeld: boolean): void {
    this.#reclaims.delete(keyOf(reclaim.record))
    reclaim.timeout.cancel()
    reclaim.attempt = undefined
    if (!isHeld) this.#owner.releaseUnverified(reclaim.record)
    reclaim.result.resolve(isHeld)
  }
}

function isRefusal(error: ClientError): boolean {
  // A leader returns this if it has delivered nothing from the partition, and keeps no records for earlier holders.
  if (error.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return true
  return !isPartitionLost(error) && !isRetriable(error)
}
