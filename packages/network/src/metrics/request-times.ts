import type { AnyApi, FetchResponse, ProduceResponse } from '@samsa/protocol'
import type { ApiMetrics, RequestMetrics } from './request-metrics.ts'

const PRODUCE = 0
const FETCH = 1

/**
 * Where the time of one request goes. A look at the clock costs as much as what it would tell, so there are
 * as few as possible: what is begun as it comes has not waited, and what is sent at once has not either.
 */
export class RequestTimes {
  readonly #metrics: RequestMetrics
  readonly #api: ApiMetrics
  readonly #version: number
  readonly #queueMs: number
  readonly #startedMs: number
  /** −1 while it has not come to that. */
  #waitsFromMs: number
  #answeredMs: number

  /** `arrivedMs` of a request that was held back, else `wasHeld` is false. */
  constructor(
    metrics: RequestMetrics,
    api: AnyApi,
    version: number,
    arrivedMs: number,
    wasHeld: boolean,
  ) {
    this.#metrics = metrics
    this.#api = metrics.of(api)
    this.#version = version
    this.#startedMs = wasHeld ? metrics.nowMs() : arrivedMs
    this.#queueMs = wasHeld ? this.#startedMs - arrivedMs : 0
    this.#waitsFromMs = -1
    this.#answeredMs = -1
  }

  /** It has taken effect, and its answer depends on others. */
  waits(): void {
    if (this.#waitsFromMs < 0) this.#waitsFromMs = this.#metrics.nowMs()
  }

  answered(): void {
    this.#answeredMs = this.#metrics.nowMs()
  }

  /** It gets no answer: once it has taken effect it is over. */
  skipped(): void {
    this.answered()
    this.sent(-1, this.#answeredMs)
  }

  throttled(throttleMs: number): void {
    if (throttleMs > 0) this.#api.waits.throttle.record(throttleMs)
  }

  countErrors(answer: unknown): void {
    const { errors, key } = this.#api
    if (key === PRODUCE) errors.countProduce(answer as ProduceResponse)
    else if (key === FETCH) errors.countFetch(answer as FetchResponse)
    else errors.count(answer, this.#version)
  }

  /** Its answer had to wait until `sentFromMs`, −1 for not at all, and has left at `endMs`. */
  sent(sentFromMs: number, endMs: number): void {
    const api = this.#api
    const queueMs = this.#queueMs
    const answeredMs = this.#answeredMs
    const waitsFromMs = this.#waitsFromMs < 0 ? answeredMs : this.#waitsFromMs
    const sendsFromMs = sentFromMs < 0 ? answeredMs : sentFromMs
    api.count(this.#version)
    api.total.record(queueMs + endMs - this.#startedMs)
    api.local.record(waitsFromMs - this.#startedMs)
    api.send.record(endMs - sendsFromMs)
    if (queueMs > 0) api.waits.requestQueue.record(queueMs)
    if (answeredMs > waitsFromMs) api.waits.remote.record(answeredMs - waitsFromMs)
    if (sendsFromMs > answeredMs) api.waits.responseQueue.record(sendsFromMs - answeredMs)
  }
}
