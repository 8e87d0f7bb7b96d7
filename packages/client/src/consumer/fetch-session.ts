import type { TopicPartition, Uuid } from '@samsa/base'
import {
  ErrorCode,
  fetchRequestForgottenTopic,
  type FetchRequestForgottenTopic,
  fetchRequestTopic,
  type FetchRequestTopic,
  fetchRequestTopicPartition,
} from '@samsa/protocol'

export interface FetchPosition extends TopicPartition {
  readonly fetchOffset: number
  /**
   * The partition's current leader epoch, as far as the client knows. It makes a former leader reject the fetch
   * even if that broker has not noticed the change yet.
   */
  readonly leaderEpoch: number
  readonly topicId?: Uuid | undefined
  /** The request's `lastFetchedEpoch`. */
  readonly epochToCheck?: number
  /** Replaces the session's limit for this partition, from the next change of its position on. */
  readonly bytesMax?: number | undefined
}

/** The parts of a Fetch request that depend on its session. */
export interface SessionRequest {
  readonly sessionId: number
  readonly sessionEpoch: number
  readonly topics: FetchRequestTopic[]
  readonly forgottenTopicsData: FetchRequestForgottenTopic[]
}

const FIRST_EPOCH = 0
const EPOCHS = 0x7fffffff

interface SessionPartition {
  readonly topic: string
  readonly partition: number
  fetchOffset: number
  leaderEpoch: number
  readonly topicId: Uuid | undefined
  readonly lastFetchedEpoch: number
  readonly bytesMax: number
}

/**
 * The client side of a fetch session with one broker (KIP-227). The first request lists every partition, and later
 * ones list only changes.
 *
 * | state | request | next state |
 * | --- | --- | --- |
 * | none | all partitions, ID 0, epoch 0 | `open` if the response has a session ID, otherwise `none` |
 * | open | changes, ID, next epoch | `open`; `none` after a top-level error or a lost response |
 *
 * A session that the broker may still have is closed by starting again with its ID and epoch 0.
 */
export class FetchSession {
  readonly #partitionBytesMax: number
  /** The partitions in the broker's fetch session, in the order they were added. */
  #known = new Map<string, SessionPartition>()
  #sessionId = 0
  #epoch: number = FIRST_EPOCH

  constructor(partitionBytesMax: number) {
    this.#partitionBytesMax = partitionBytesMax
  }

  /**
   * Builds the fetch session fields of the next Fetch request, so that exactly the `wanted` partitions are fetched.
   * Only one request may be in flight at a time. From version 13 on, the partitions must have topic IDs.
   */
  next(wanted: readonly FetchPosition[], version: number = 12): SessionRequest {
    const isFull = this.#epoch === FIRST_EPOCH
    if (isFull) this.#known = new Map()
    const left = new Set(this.#known.keys())
    const changed: SessionPartition[] = []
    for (const position of wanted) {
      const { topic, partition, fetchOffset, leaderEpoch } = position
      const topicId = version >= 13 ? position.topicId : undefined
      const lastFetchedEpoch = version >= 12 ? (position.epochToCheck ?? -1) : -1
      const name = `${topicId ?? topic} ${partition}`
      left.delete(name)
      const known = this.#known.get(name)
      const isSame = known?.fetchOffset === fetchOffset && known.leaderEpoch === leaderEpoch
      if (isSame && known.lastFetchedEpoch === lastFetchedEpoch) continue
      const { bytesMax = this.#partitionBytesMax } = position
      const now = {
        topic,
        topicId,
        partition,
        fetchOffset,
        leaderEpoch,
        lastFetchedEpoch,
        bytesMax,
      }
      this.#known.set(name, now)
      changed.push(now)
    }
    const forgotten: SessionPartition[] = []
    for (const name of left) {
      forgotten.push(this.#known.get(name)!)
      this.#known.delete(name)
    }
    return {
      sessionId: this.#sessionId,
      sessionEpoch: this.#epoch,
      topics: this.#topicsOf(changed),
      forgottenTopicsData: forgottenOf(forgotten),
    }
  }

  /**
   * Updates the fetch session from a response's top-level error code and session ID. Returns false after a session
   * error, in which case the fetch must be retried.
   */
  onResponse(errorCode: number, sessionId: number): boolean {
    if (errorCode !== ErrorCode.NONE) {
      // The broker does not know the fetch session, so the next request need not close it.
      if (errorCode === ErrorCode.FETCH_SESSION_ID_NOT_FOUND) this.#sessionId = 0
      this.#epoch = FIRST_EPOCH
      return false
    }
    this.#sessionId = sessionId
    if (sessionId === 0) this.#epoch = FIRST_EPOCH
    else this.#epoch = this.#epoch === EPOCHS ? 1 : this.#epoch + 1
    return true
  }

  /**
   * Starts a new fetch session after a lost response, because it is unknown whether the broker advanced the session
   * epoch.
   */
  onLost(): void {
    this.#epoch = FIRST_EPOCH
  }

  #topicsOf(changed: readonly SessionPartition[]): FetchRequestTopic[] {
    const topics = new Map<string, FetchRequestTopic>()
    for (const each of changed) {
      const { topic, partition, fetchOffset, leaderEpoch, lastFetchedEpoch } = each
      let entry = topics.get(topic)
      if (entry === undefined) topics.set(topic, (entry = fetchRequestTopic(nameOf(each))))
      entry.partitions.push(
        fetchRequestTopicPartition({
          partition,
          currentLeaderEpoch: leaderEpoch,
          fetchOffset,
          lastFetchedEpoch,
          partitionMaxBytes: each.bytesMax,
        }),
      )
    }
    return [...topics.values()]
  }
}

function nameOf({ topic, topicId }: SessionPartition): { topic: string } | { topicId: Uuid } {
  return topicId === undefined ? { topic } : { topicId }
}

function forgottenOf(forgotten: readonly SessionPartition[]): FetchRequestForgottenTopic[] {
  const topics = new Map<string, FetchRequestForgottenTopic>()
  for (const each of forgotten) {
    const { topic, partition } = each
    let entry = topics.get(topic)
    if (entry === undefined) topics.set(topic, (entry = fetchRequestForgottenTopic(nameOf(each))))
    entry.partitions.push(partition)
  }
  return [...topics.values()]
}
