import type { Clock, Uuid } from '@samsa/base'
import {
  ErrorCode,
  fetchApi,
  type FetchRequest,
  type FetchRequestTopicPartition,
  fetchResponse,
  type FetchResponse,
  fetchResponseTopic,
  type FetchResponseTopic,
  type FetchResponseTopicPartition,
  listOffsetsApi,
  type ListOffsetsRequest,
  listOffsetsResponse,
  listOffsetsResponseTopic,
  listOffsetsResponseTopicPartition,
} from '@samsa/protocol'
import { buildPartitionResponse, epochRefusal, type LedLog } from './led-log.ts'
import type { DecodedRequest, ServedVersions } from './plain-server.ts'

/** The partitions that the test's mock broker leads. */
export interface LedLogs {
  byId(topicId: Uuid, index: number): LedLog | undefined
  byName(topic: string, index: number): LedLog | undefined
  /** Called when a follower's fetch shows that it has all records below `offset`. */
  onFollower(led: LedLog, replicaId: number, offset: number): void
}

interface Asked {
  readonly topicId: Uuid
  line: FetchRequestTopicPartition
  sentHighWatermark: number
  sentStart: number
}

interface Session {
  epoch: number
  readonly partitions: Map<string, Asked>
}

const LATEST = -1n

export const servedByLeaders: readonly ServedVersions[] = [
  { api: fetchApi, versionMax: 18 },
  { api: listOffsetsApi, versionMax: 11 },
]

/** Serves Fetch and ListOffsets to followers, as Apache Kafka's leaders do. */
export class FetchService {
  /** All Fetch requests that this test leader has received. */
  readonly fetches: FetchRequest[]
  /** Test hook that can modify a response before it is sent. */
  onResponse: (response: FetchResponse, request: FetchRequest) => void
  /** How long this test leader delays each response. */
  delayMs: number
  readonly #clock: Clock
  readonly #logs: LedLogs
  readonly #sessions: Map<number, Session>
  readonly #waiting: Set<() => void>
  #lastId: number

  constructor(clock: Clock, logs: LedLogs) {
    this.fetches = []
    this.onResponse = () => {}
    this.delayMs = 0
    this.#clock = clock
    this.#logs = logs
    this.#sessions = new Map()
    this.#waiting = new Set()
    this.#lastId = 1000
  }

  /** Wakes parked fetches after a log has grown or changed leader. */
  notify(): void {
    const waiting = [...this.#waiting]
    this.#waiting.clear()
    for (const wake of waiting) wake()
  }

  forgetSessions(): void {
    this.#sessions.clear()
  }

  async answer({ api, message, isAwaited }: DecodedRequest): Promise<unknown> {
    if (api.key === listOffsetsApi.key) return this.#offsets(message as ListOffsetsRequest)
    const request = message as FetchRequest
    this.fetches.push(request)
    const response = await this.#fetch(request, isAwaited)
    if (this.delayMs > 0) {
      await new Promise<void>((resolve) => void this.#clock.setTimer(this.delayMs, resolve))
    }
    this.onResponse(response, request)
    return response
  }

  async #fetch(request: FetchRequest, isAwaited: () => boolean): Promise<FetchResponse> {
    const { replicaState, sessionEpoch, sessionId } = request
    const isNew = sessionEpoch === 0
    if (isNew) this.#sessions.delete(sessionId)
    const id = isNew ? ++this.#lastId : sessionId
    const session = isNew ? { epoch: 0, partitions: new Map() } : this.#sessions.get(id)
    if (session === undefined) {
      return fetchResponse({ errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND })
    }
    if (session.epoch !== sessionEpoch) {
      return fetchResponse({ errorCode: ErrorCode.INVALID_FETCH_SESSION_EPOCH })
    }
    session.epoch++
    this.#sessions.set(id, session)
    this.#update(session, request)
    for (const { topicId, line } of session.partitions.values()) {
      const led = this.#logs.byId(topicId, line.partition)
      if (led === undefined || line.currentLeaderEpoch !== led.leaderEpoch) continue
      if (line.fetchOffset <= led.log.logEndOffset) {
        this.#logs.onFollower(led, replicaState.replicaId, line.fetchOffset)
      }
    }
    const untilMs = this.#clock.monotonicMs() + request.maxWaitMs
    for (;;) {
      const responses = await this.#look(session, request.maxBytes, isNew)
      const isDue = this.#clock.monotonicMs() >= untilMs || responses.some(isUrgent)
      if (isDue || !isAwaited()) {
        this.#recordSent(session, responses)
        return fetchResponse({ sessionId: id, responses })
      }
      await this.#change(untilMs)
    }
  }

  #update({ partitions }: Session, { forgottenTopicsData, topics }: FetchRequest): void {
    for (const { topicId, partitions: lines } of topics) {
      for (const line of lines) {
        const key = `${topicId} ${line.partition}`
        const known = partitions.get(key)
        if (known === undefined) {
          partitions.set(key, { topicId, line, sentHighWatermark: -1, sentStart: -1 })
        } else known.line = line
      }
    }
    for (const { topicId, partitions: indexes } of forgottenTopicsData) {
      for (const index of indexes) partitions.delete(`${topicId} ${index}`)
    }
  }

  /** Collects the partitions for a Fetch response: all of them for a new fetch session, otherwise the changed ones. */
  async #look(session: Session, bytesMax: number, isNew: boolean): Promise<FetchResponseTopic[]> {
    const topics = new Map<Uuid, FetchResponseTopic>()
    let bytesLeft = bytesMax
    for (const asked of [...session.partitions.values()]) {
      const { line, topicId } = asked
      const led = this.#logs.byId(topicId, line.partition)
      const answer = await buildPartitionResponse(
        led,
        line,
        Math.max(1, Math.min(bytesLeft, line.partitionMaxBytes)),
      )
      bytesLeft -= answer.records?.sizeBytes ?? 0
      const isNews =
        isUrgentPartition(answer) ||
        answer.highWatermark !== asked.sentHighWatermark ||
        answer.logStartOffset !== asked.sentStart
      if (!isNew && !isNews) continue
      let topic = topics.get(topicId)
      if (topic === undefined) topics.set(topicId, (topic = fetchResponseTopic({ topicId })))
      topic.partitions.push(answer)
    }
    return [...topics.values()]
  }

  #recordSent({ partitions }: Session, responses: readonly FetchResponseTopic[]): void {
    for (const { partitions: results, topicId } of responses) {
      for (const { highWatermark, logStartOffset, partitionIndex } of results) {
        const asked = partitions.get(`${topicId} ${partitionIndex}`)!
        asked.sentHighWatermark = highWatermark
        asked.sentStart = logStartOffset
      }
    }
  }

  #change(untilMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#clock.setTimer(untilMs - this.#clock.monotonicMs(), () => {
        this.#waiting.delete(wake)
        resolve()
      })
      const wake = (): void => {
        timer.cancel()
        resolve()
      }
      this.#waiting.add(wake)
    })
  }

  #offsets({ topics }: ListOffsetsRequest): unknown {
    return listOffsetsResponse({
      topics: topics.map(({ name, partitions }) =>
        listOffsetsResponseTopic({
          name,
          partitions: partitions.map(({ currentLeaderEpoch, partitionIndex, timestamp }) => {
            const led = this.#logs.byName(name, partitionIndex)
            const errorCode = epochRefusal(led, currentLeaderEpoch)
            const found = timestamp === LATEST ? led?.log.logEndOffset : led?.log.logStartOffset
            const offset = errorCode === ErrorCode.NONE ? found! : -1
            return listOffsetsResponseTopicPartition({ partitionIndex, errorCode, offset })
          }),
        }),
      ),
    })
  }
}

const isUrgent = ({ partitions }: FetchResponseTopic): boolean => partitions.some(isUrgentPartition)

/** Whether a partition's Fetch result makes this test leader respond immediately instead of waiting for data. */
function isUrgentPartition(answer: FetchResponseTopicPartition): boolean {
  const { divergingEpoch, errorCode, records } = answer
  return errorCode !== 0 || divergingEpoch.epoch >= 0 || (records?.sizeBytes ?? 0) > 0
}
