import type { Clock, NodeId } from '@samsa/base'
import { isThrottled } from '@samsa/config'
import { ASK_AGAIN_MS_MAX, type Pace } from '../throttle/pace.ts'
import type { FollowedPartition } from './followers.ts'
import type { Replication } from './replication.ts'
import type { FetchSettings } from './settings.ts'

export interface ThrottledTurnsOptions {
  readonly clock: Clock
  readonly nodeId: NodeId
  readonly settings: FetchSettings
  /** `follower.replication.throttled.rate`, shared by the node's fetchers. */
  readonly pace: Pace<object>
  /** As the metadata has it. */
  isInSync(partition: FollowedPartition): boolean
}

/**
 * The throttled partitions of one fetcher (KIP-73). One that is behind is left out of the requests until it has a
 * turn, and then asks for no more than the turn is worth; the others of the fetcher go on meanwhile.
 *
 * | state | event | next |
 * | --- | --- | --- |
 * | free | it is throttled, and behind | held |
 * | held | the rate allows it, and those before it had their turn | admitted; free when it has all by now |
 * | held | the throttle is gone | free |
 * | admitted | an answer has records for any that is admitted, or none comes | held |
 * | admitted | it lacks nothing | free |
 *
 * A turn outlasts answers without records: a batch that is larger than the turn comes only once the partition has
 * moved to the front of the leader's session.
 */
export class ThrottledTurns {
  /** Until `admit` may have something to do; infinite while none is held. */
  waitMs: number
  readonly #options: ThrottledTurnsOptions
  readonly #onChange: (replication: Replication) => void
  /** In the order of their turns. */
  readonly #held: Set<Replication>
  readonly #admitted: Set<Replication>
  /** Their latest turn brought records. They wait for it even when those were the last: it is part of the copy. */
  readonly #owing: Set<Replication>
  #takenBytes: number
  #hasBrought: boolean
  #reviewAtMs: number

  /** `onChange` has to call `note`. */
  constructor(options: ThrottledTurnsOptions, onChange: (replication: Replication) => void) {
    this.waitMs = Infinity
    this.#options = options
    this.#onChange = onChange
    this.#held = new Set()
    this.#admitted = new Set()
    this.#owing = new Set()
    this.#takenBytes = 0
    this.#hasBrought = false
    this.#reviewAtMs = 0
  }

  /** Those that could be fetched, but for the throttle. */
  get heldCount(): number {
    return this.#held.size
  }

  /** Something about it has changed. */
  note(replication: Replication): void {
    if (replication.isOver || !this.#isPaced(replication)) return this.#free(replication)
    const isFetching = replication.phase === 'fetching'
    if (isFetching && this.#admitted.has(replication)) return
    this.#admitted.delete(replication)
    replication.turnBytes = 0
    if (isFetching) this.#held.add(replication)
    else this.#held.delete(replication)
  }

  /** Before a request. */
  admit(): void {
    this.waitMs = Infinity
    if (this.#held.size === 0) return
    this.#review()
    if (this.#held.size === 0) return
    const { pace, settings } = this.#options
    this.waitMs = pace.waitMs(this)
    if (this.waitMs > 0) return
    const bytesMax = Math.min(pace.turnBytes, Math.max(1, settings.bytesMax))
    for (const replication of this.#held) {
      if (this.#takenBytes >= bytesMax) break
      this.#owing.delete(replication)
      if (this.#isPaced(replication)) {
        const bytes = Math.min(bytesMax - this.#takenBytes, settings.partitionBytesMax)
        replication.turnBytes = Math.max(1, bytes)
        this.#takenBytes += replication.turnBytes
        this.#held.delete(replication)
        this.#admitted.add(replication)
      }
      this.#onChange(replication)
    }
    // Ahead of the answer, so that other fetchers do not spend the same bytes.
    pace.reserve(this.#takenBytes)
    pace.endTurn(this)
  }

  /** An answer has so many bytes of records for it. */
  count(replication: Replication, bytes: number): void {
    if (bytes === 0 || !this.#isCounted(replication)) return
    const { pace } = this.#options
    if (!this.#admitted.has(replication)) return pace.count(bytes)
    this.#giveBack()
    pace.spend(bytes)
    this.#owing.add(replication)
    this.#hasBrought = true
  }

  /** After a request, or a try to make one. */
  settle(isAnswered: boolean): void {
    this.#giveBack()
    const isOver = this.#hasBrought || !isAnswered
    this.#hasBrought = false
    if (!isOver) return
    for (const replication of this.#admitted) {
      this.#admitted.delete(replication)
      this.#onChange(replication)
    }
  }

  #giveBack(): void {
    if (this.#takenBytes > 0) this.#options.pace.reserve(-this.#takenBytes)
    this.#takenBytes = 0
  }

  /** Frees those whose throttle is gone; not before each request, as there may be thousands. */
  #review(): void {
    const { clock, pace } = this.#options
    const nowMs = clock.monotonicMs()
    if (nowMs < this.#reviewAtMs && pace.isLimited) return
    this.#reviewAtMs = nowMs + ASK_AGAIN_MS_MAX
    for (const replication of this.#held) {
      if (!this.#isPaced(replication)) this.#onChange(replication)
    }
  }

  #free(replication: Replication): void {
    if (replication.turnBytes === undefined) return
    replication.turnBytes = undefined
    this.#held.delete(replication)
    this.#admitted.delete(replication)
    this.#owing.delete(replication)
  }

  #isCounted({ partition, index }: Replication): boolean {
    const { nodeId, pace } = this.#options
    return isThrottled(partition.hosted.config.followerThrottled, index, nodeId) && pace.isLimited
  }

  #isPaced(replication: Replication): boolean {
    if (!this.#isCounted(replication)) return false
    const { lag, partition } = replication
    // One that lacks committed records is not in sync, whatever this node's metadata still says.
    if (lag > 0) return true
    return (lag < 0 || this.#owing.has(replication)) && !this.#options.isInSync(partition)
  }
}
