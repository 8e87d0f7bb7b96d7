import type { LeaderEpoch, Offset, Uuid } from '@samsa/base'
import {
  ErrorCode,
  errorName,
  fetchRequestForgottenTopic,
  type FetchRequestForgottenTopic,
  fetchRequestTopic,
  type FetchRequestTopic,
  fetchRequestTopicPartition,
  type FetchRequestTopicPartition,
  type FetchResponse,
} from '@samsa/protocol'

/** From where on a partition is fetched, as its leader has to know it. */
export interface FetchPosition {
  readonly leaderEpoch: LeaderEpoch
  readonly fetchOffset: Offset
  /** −1 where the log is empty. */
  readonly lastFetchedEpoch: LeaderEpoch
  readonly logStartOffset: Offset
  /** In place of the session's limit for a partition. */
  readonly bytesMax?: number | undefined
}

/** A partition as the session sees it. */
export interface SessionMember {
  readonly topicId: Uuid
  readonly index: number
  /**
   * Another one whenever something that the leader has told was not taken in: it does not tell the same twice,
   * unless it is made to forget the partition in between.
   */
  readonly heard: object
  /** Undefined while it is not to be fetched. */
  readonly position: FetchPosition | undefined
}

/** The parts of a Fetch request that depend on its session. */
export interface SessionRequest {
  readonly sessionId: number
  readonly sessionEpoch: number
  readonly topics: FetchRequestTopic[]
  readonly forgottenTopicsData: FetchRequestForgottenTopic[]
}

export interface SessionStep<Member> {
  readonly request: SessionRequest
  /** They are forgotten with this request, or find no room in it, and come again with the next one. */
  readonly postponed: readonly Member[]
}

/** A partition, and where the leader was told to go on. */
export interface Asked<Member> {
  readonly member: Member
  readonly heard: object
  readonly position: FetchPosition
}

const FIRST_EPOCH = 0
const EPOCH_MAX = 0x7fffffff
/** Partitions that one request adds to a session: both ends go through a request in one turn. */
export const NEWCOMERS_MAX = 1000

/**
 * A follower's half of its fetch session with a leader (KIP-227): the first request names every partition,
 * later ones only those that have changed since, so that a poll costs no more than that. Thousands enter
 * over several requests, unless the leader keeps no session: then those left out would never be asked for.
 *
 * | state | request | then |
 * | --- | --- | --- |
 * | new | everything, the id of the former session or 0, epoch 0 | `open` when the answer brings an id |
 * | open | changes, id, next epoch | `open`; `new` after an error, or an answer that makes no sense |
 */
export class FollowerSession<Member extends SessionMember> {
  readonly #partitionBytesMax: number
  readonly #topics: Map<Uuid, Map<number, Asked<Member>>>
  #id: number
  #epoch: number
  /** Partitions that the answer to the present request has to name. */
  #awaitedCount: number
  #newcomersMax: number

  constructor(partitionBytesMax: number) {
    this.#partitionBytesMax = partitionBytesMax
    this.#topics = new Map()
    this.#id = 0
    this.#epoch = FIRST_EPOCH
    this.#awaitedCount = 0
    this.#newcomersMax = NEWCOMERS_MAX
  }

  /** Whether the next request names everything. */
  get isNew(): boolean {
    return this.#epoch === FIRST_EPOCH
  }

  /**
   * What the next request says. `members` are those that may have changed, or left, since the last one; all
   * where the session is new.
   */
  next(members: Iterable<Member>): SessionStep<Member> {
    if (this.isNew) this.#topics.clear()
    const topics = new Map<Uuid, FetchRequestTopic>()
    const left: Member[] = []
    const postponed: Member[] = []
    this.#awaitedCount = 0
    let room = this.#newcomersMax
    for (const member of members) {
      const { index, topicId } = member
      const known = this.find(topicId, index)
      if (known === undefined && room === 0) {
        postponed.push(member)
        continue
      }
      const { position } = member
      if (position === undefined) left.push(member)
      else if (known !== undefined && known.heard !== member.heard) {
        left.push(known.member)
        postponed.push(member)
      } else if (known === undefined || !isSamePosition(known.position, position)) {
        this.#note(member, position)
        topicOf(topics, topicId).partitions.push(this.#line(member, position))
        if (this.isNew) this.#awaitedCount++
        if (known === undefined) room--
      }
    }
    const request = {
      sessionId: this.#id,
      sessionEpoch: this.#epoch,
      topics: [...topics.values()],
      forgottenTopicsData: this.#forget(left),
    }
    return { request, postponed }
  }

  /** What was asked for under that name; undefined where nothing was. */
  find(topicId: Uuid, index: number): Asked<Member> | undefined {
    return this.#topics.get(topicId)?.get(index)
  }

  /**
   * The answer to the last request has come; returns what is wrong with it as a whole, '' where it is of use.
   * The session goes on or begins anew accordingly.
   */
  take(response: FetchResponse): string {
    const { errorCode, responses, sessionId, throttleTimeMs } = response
    const wrong =
      errorCode === ErrorCode.NONE ? this.#strangenessOf(response) : errorName(errorCode)
    const isNew = this.isNew
    if (wrong !== '' || (isNew && sessionId === 0)) this.#newcomersMax = Infinity
    else if (!isNew) this.#newcomersMax = NEWCOMERS_MAX
    if (wrong !== '') {
      this.restart()
      if (errorCode === ErrorCode.FETCH_SESSION_ID_NOT_FOUND) this.#id = 0
      // A leader that throttles says nothing else (KIP-219).
      return isNew && responses.length === 0 && throttleTimeMs > 0 ? '' : wrong
    }
    this.#id = sessionId
    if (sessionId === 0) this.#epoch = FIRST_EPOCH
    else this.#epoch = this.#epoch === EPOCH_MAX ? 1 : this.#epoch + 1
    return ''
  }

  /** The leader may still know the session: the next request ends it, and names everything. */
  restart(): void {
    this.#epoch = FIRST_EPOCH
  }

  #strangenessOf({ responses, sessionId }: FetchResponse): string {
    let count = 0
    for (const { topicId, partitions } of responses) {
      for (const { partitionIndex } of partitions) {
        if (this.find(topicId, partitionIndex) === undefined) {
          return `It names partition ${partitionIndex} of ${topicId}, which was not asked for.`
        }
        count++
      }
    }
    if (count < this.#awaitedCount) return `It names ${count} of ${this.#awaitedCount} partitions.`
    const isOther = !this.isNew && sessionId !== 0 && sessionId !== this.#id
    return isOther ? `It is of session ${sessionId}, not of ${this.#id}.` : ''
  }

  #note(member: Member, position: FetchPosition): void {
    let topic = this.#topics.get(member.topicId)
    if (topic === undefined) this.#topics.set(member.topicId, (topic = new Map()))
    topic.set(member.index, { member, heard: member.heard, position })
  }

  /** Those that left, unless another one has taken their place. */
  #forget(left: readonly Member[]): FetchRequestForgottenTopic[] {
    const forgotten = new Map<Uuid, FetchRequestForgottenTopic>()
    for (const member of left) {
      const { topicId, index } = member
      const topic = this.#topics.get(topicId)
      if (topic?.get(index)?.member !== member) continue
      topic.delete(index)
      if (topic.size === 0) this.#topics.delete(topicId)
      let entry = forgotten.get(topicId)
      if (entry === undefined) {
        forgotten.set(topicId, (entry = fetchRequestForgottenTopic({ topicId })))
      }
      entry.partitions.push(index)
    }
    return [...forgotten.values()]
  }

  #line({ index }: Member, position: FetchPosition): FetchRequestTopicPartition {
    return fetchRequestTopicPartition({
      partition: index,
      currentLeaderEpoch: position.leaderEpoch,
      fetchOffset: position.fetchOffset,
      lastFetchedEpoch: position.lastFetchedEpoch,
      logStartOffset: position.logStartOffset,
      partitionMaxBytes: position.bytesMax ?? this.#partitionBytesMax,
    })
  }
}

function topicOf(topics: Map<Uuid, FetchRequestTopic>, topicId: Uuid): FetchRequestTopic {
  let topic = topics.get(topicId)
  if (topic === undefined) topics.set(topicId, (topic = fetchRequestTopic({ topicId })))
  return topic
}

function isSamePosition(one: FetchPosition, other: FetchPosition): boolean {
  return (
    one.fetchOffset === other.fetchOffset &&
    one.bytesMax === other.bytesMax &&
    one.leaderEpoch === other.leaderEpoch &&
    one.lastFetchedEpoch === other.lastFetchedEpoch &&
    one.logStartOffset === other.logStartOffset
  )
}
