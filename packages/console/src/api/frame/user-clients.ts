import type { Clock } from '@samsa/base'
import { Admin, type ClusterOptions } from '@samsa/client'
import type { KafkaClientOptions } from '@samsa/service'

/** Someone is waiting at the page, so Kafka's default of a minute is too long. */
const OPERATION_MS_DEFAULT = 10_000
const CACHED_RESULTS_MAX = 256
/** How long lists are cached: long enough for typing a search or paging, and shorter than a page's polling. */
export const CACHE_MS = 2000

interface Closable {
  close(): void | Promise<void>
}

interface CachedResult {
  readonly result: Promise<unknown>
  /** On the monotonic clock; Infinity while the result is loading. */
  expiresAtMs: number
}

/** The Kafka clients and cached results of one user. Nothing that was read from Kafka may be kept anywhere else. */
export class UserClients {
  readonly admin: Admin
  /** The options for further clients. They have the user's login, and never create a topic by naming it. */
  readonly options: KafkaClientOptions
  readonly #clock: Clock
  readonly #cache = new Map<string, CachedResult>()
  readonly #owned = new Map<unknown, Closable>()

  constructor({ admin, consumer, producer }: KafkaClientOptions) {
    const operationMsMax = admin.operationMsMax ?? OPERATION_MS_DEFAULT
    // The operation's limit is checked only between attempts, so a broker that hangs needs a limit for each request.
    const requestMsMax = Math.max(operationMsMax, OPERATION_MS_DEFAULT)
    const limit = <Options extends ClusterOptions>(options: Options): Options => ({
      ...options,
      allowsTopicCreation: false,
      operationMsMax,
      requestMsMax: options.requestMsMax ?? requestMsMax,
    })
    this.options = { admin: limit(admin), consumer: limit(consumer), producer: limit(producer) }
    this.admin = new Admin(this.options.admin)
    this.#clock = admin.clock
  }

  /** Shares one `load` among the requests that arrive while it runs or within `ageMsMax`. A failure is not kept. */
  cached<Value>(key: string, ageMsMax: number, load: () => Promise<Value>): Promise<Value> {
    const nowMs = this.#clock.monotonicMs()
    for (const [each, { expiresAtMs }] of this.#cache)
      if (expiresAtMs <= nowMs) this.#cache.delete(each)
    const known = this.#cache.get(key)
    if (known !== undefined) return known.result as Promise<Value>
    const result = load()
    if (this.#cache.size >= CACHED_RESULTS_MAX) return result
    const entry: CachedResult = { result, expiresAtMs: Infinity }
    this.#cache.set(key, entry)
    result.then(
      () => (entry.expiresAtMs = this.#clock.monotonicMs() + ageMsMax),
      () => (entry.expiresAtMs = 0),
    )
    return result
  }

  clearCache(): void {
    this.#cache.clear()
  }

  /** Returns this user's one result of `create`, such as a producer. It is closed with the user's clients. */
  own<Value extends Closable>(create: (clients: UserClients) => Value): Value {
    if (!this.#owned.has(create)) this.#owned.set(create, create(this))
    return this.#owned.get(create) as Value
  }

  async close(): Promise<void> {
    await Promise.allSettled([...this.#owned.values()].map(async (owned) => owned.close()))
    this.admin.close()
  }
}
