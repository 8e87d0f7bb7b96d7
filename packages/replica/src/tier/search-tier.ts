import { offset, type Offset } from '@samsa/base'
import { ErrorCode } from '@samsa/protocol'
import type { LocalPartition } from '../partition/local-partition.ts'
import { Watcher } from '../waiting/watch-list.ts'
import type { RemoteLookup } from './remote-tier.ts'

/** A lookup by timestamp, or of the largest timestamp if `timestamp` is undefined. */
export interface TimeQuery {
  readonly timestamp: bigint | undefined
  readonly upTo: Offset
  /** The request's timeout; `remote.list.offsets.request.timeout.ms` applies if it is not positive. */
  readonly timeoutMs: number
}

/**
 * Searches a partition that has records only in remote storage. The search ends with an error at its timeout, or as
 * soon as the leader epoch ends. Rejects with the local log's error.
 */
export function searchTier(partition: LocalPartition, query: TimeQuery): Promise<RemoteLookup> {
  if (partition.tier === undefined)
    return Promise.resolve({ errorCode: ErrorCode.REPLICA_NOT_AVAILABLE })
  return new TierSearch(partition, query).run()
}

class TierSearch extends Watcher {
  readonly #partition: LocalPartition
  readonly #query: TimeQuery
  readonly #leaderEpoch: number
  readonly #ended = Promise.withResolvers<RemoteLookup>()
  #isOver = false

  constructor(partition: LocalPartition, query: TimeQuery) {
    super()
    this.#partition = partition
    this.#query = query
    this.#leaderEpoch = partition.leaderEpoch
  }

  async run(): Promise<RemoteLookup> {
    const { tier, watchers } = this.#partition
    const { timeoutMs } = this.#query
    const waitMs = timeoutMs > 0 ? timeoutMs : tier!.settings().lookupMsMax
    const timer = this.#partition.schedule(waitMs, () =>
      this.#ended.resolve({ errorCode: ErrorCode.REQUEST_TIMED_OUT }),
    )
    watchers.add(this)
    try {
      const found = await Promise.race([this.#search(), this.#ended.promise])
      return this.#findError() ?? found
    } finally {
      this.#isOver = true
      timer?.cancel()
      this.unwatch()
    }
  }

  onChange(): void {
    void Promise.resolve().then(() => {
      if (this.#isOver) return
      const error = this.#findError()
      if (error === undefined) this.#partition.watchers.add(this)
      else this.#ended.resolve(error)
    })
  }

  #findError(): RemoteLookup | undefined {
    const { errorCode, isStopped, leaderEpoch, log } = this.#partition
    if (isStopped || log.isOffline) return { errorCode }
    if (leaderEpoch === this.#leaderEpoch) return undefined
    return { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }
  }

  /** Local retention can move records out of the local log after the tier was searched, so the search is repeated then. */
  async #search(): Promise<RemoteLookup> {
    const { log } = this.#partition
    for (;;) {
      const { localLogStartOffset } = log
      const found = await this.#searchBoth(offset(Math.min(localLogStartOffset, this.#query.upTo)))
      const isRemote = found !== null && 'offset' in found && found.offset < localLogStartOffset
      const isSettled = isRemote && this.#query.timestamp !== undefined
      if (this.#isOver || isSettled || log.localLogStartOffset === localLogStartOffset) return found
    }
  }

  async #searchBoth(remoteEnd: Offset): Promise<RemoteLookup> {
    const { log, tier } = this.#partition
    const { timestamp, upTo } = this.#query
    const isCancelled = (): boolean => this.#isOver
    if (timestamp !== undefined) {
      const remote = await tier!.findByTimestamp(log, timestamp, remoteEnd, isCancelled)
      return remote ?? (this.#isOver ? null : log.offsetForTimestamp(timestamp, upTo))
    }
    const local = await log.maxTimestampOffset()
    const remote = await tier!.findMaxTimestamp(log, local?.timestamp ?? 0, remoteEnd, isCancelled)
    return remote ?? (local !== null && local.offset < upTo ? local : null)
  }
}
