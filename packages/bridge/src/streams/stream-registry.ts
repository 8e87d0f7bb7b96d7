import type { Clock, Timer } from '@samsa/base'
import type { ResponseSink } from '@samsa/service/http'
import { BridgeError } from '../bridge-error.ts'
import type { KafkaClients } from '../kafka/kafka-clients.ts'
import { ChunkCache } from './chunk-cache.ts'
import { FeedFetcher } from './feed-fetcher.ts'
import { RecordStream, type StreamParts } from './record-stream.ts'
import { findStart, type StreamRequest } from './start-positions.ts'
import { WriteBudget } from './write-budget.ts'

const CACHE_BYTES_MAX = 16 * 1024 * 1024
const UNSENT_BYTES_MAX = 32 * 1024 * 1024

export interface StreamSettings {
  readonly streamsMax: number
  /** The longest time for which a stream stays silent before it sends a heartbeat event. */
  readonly heartbeatMs: number
}

/** The HTTP record streams that use the same Kafka credentials, and the fetchers that they share. */
interface LoginStreams {
  readonly fetchers: Map<string, { readonly fetcher: FeedFetcher; users: number }>
  readonly streams: Set<RecordStream>
  /** The error that ended this user's HTTP streams. Any stream that was still looking up its offsets gets it too. */
  failure?: Error
}

/** Tracks the open HTTP responses that stream records, as server-sent events or NDJSON. */
export class StreamRegistry {
  /** The number of HTTP responses that stream records, including those still looking up their start offsets. */
  count = 0
  readonly #settings: StreamSettings
  readonly #clock: Clock
  readonly #describeError: StreamParts['describeError']
  readonly #cache = new ChunkCache(CACHE_BYTES_MAX)
  readonly #budget: WriteBudget
  readonly #byLogin = new Map<KafkaClients, LoginStreams>()
  #heartbeat: Timer | undefined
  #isStopping = false

  constructor(settings: StreamSettings, clock: Clock, describeError: StreamParts['describeError']) {
    this.#settings = settings
    this.#clock = clock
    this.#describeError = describeError
    this.#budget = new WriteBudget(clock, UNSENT_BYTES_MAX)
  }

  /**
   * Looks up the start offsets for an HTTP record stream, using the user's Kafka credentials. The returned function
   * starts streaming. It must be called, or the stream counts toward `samsa.bridge.max.streams` forever. Rejects with
   * `BridgeError` or `ClientError`.
   */
  async open(clients: KafkaClients, request: StreamRequest): Promise<(sink: ResponseSink) => void> {
    if (this.#isStopping) throw stopping()
    const { streamsMax } = this.#settings
    if (this.count >= streamsMax) {
      const limit = `The bridge has reached its limit of ${streamsMax} streams.`
      throw new BridgeError('tooMany', `${limit} Retry later, or raise samsa.bridge.max.streams.`)
    }
    const { login, fetcher, release } = this.#acquire(clients, request)
    const start = await findStart(fetcher.reader, request).catch((error: unknown) => {
      fetcher.forgetIfUnused(request.topic)
      release()
      throw error
    })
    return (sink) => {
      const parts = {
        request,
        sink,
        fetcher,
        budget: this.#budget,
        clock: this.#clock,
        describeError: this.#describeError,
      }
      const stream = new RecordStream(parts, start)
      login.streams.add(stream)
      if (login.failure !== undefined) stream.onFailure(login.failure)
      sink.onClose(() => {
        login.streams.delete(stream)
        stream.close()
        release()
      })
    }
  }

  hasStreams(clients: KafkaClients): boolean {
    return this.#byLogin.has(clients)
  }

  /** Ends all HTTP record streams of one Kafka login, and sends the error as the last event of each. */
  fail(clients: KafkaClients, error: Error): void {
    const login = this.#byLogin.get(clients)
    if (login === undefined) return
    login.failure = error
    for (const stream of login.streams) stream.onFailure(error)
  }

  /** Ends all HTTP record streams at shutdown, and rejects requests for new ones. */
  stop(): void {
    this.#isStopping = true
    for (const clients of this.#byLogin.keys()) this.fail(clients, stopping())
  }

  #acquire(clients: KafkaClients, { format, ...request }: StreamRequest) {
    const login: LoginStreams = this.#byLogin.get(clients) ?? {
      fetchers: new Map(),
      streams: new Set(),
    }
    const options = clients.consumerOptions
    const isolationLevel = request.isolationLevel ?? options.isolationLevel ?? 'read_uncommitted'
    const key = `${format} ${isolationLevel}`
    const shared = login.fetchers.get(key) ?? {
      fetcher: new FeedFetcher({ ...options, isolationLevel }, format, this.#cache),
      users: 0,
    }
    this.#byLogin.set(clients, login)
    login.fetchers.set(key, shared)
    shared.users++
    if (this.count++ === 0) this.#scheduleHeartbeat()
    const release = (): void => {
      if (--this.count === 0) this.#heartbeat?.cancel()
      if (--shared.users > 0) return
      shared.fetcher.close()
      login.fetchers.delete(key)
      if (login.fetchers.size === 0) this.#byLogin.delete(clients)
    }
    return { login, fetcher: shared.fetcher, release }
  }

  #scheduleHeartbeat(): void {
    this.#heartbeat = this.#clock.setTimer(this.#settings.heartbeatMs / 2, () => {
      this.#scheduleHeartbeat()
      for (const { streams } of this.#byLogin.values()) for (const one of streams) one.keepAlive()
    })
  }
}

function stopping(): BridgeError {
  return new BridgeError('unavailable', 'The bridge is stopping. Reconnect to continue.')
}
