/** How the requests of an API are ordered on a connection; see `Handler`. */
export interface OrderRule {
  readonly keepsOwnOrder: boolean
  readonly isOneAtATime: boolean
}

/**
 * Orders the requests on a connection: a request starts once all earlier ones have taken local effect.
 *
 * | pending on the connection           | next request | starts                   |
 * | ----------------------------------- | ------------ | ------------------------ |
 * | no effect                           | any          | immediately              |
 * | effects of one API that keeps order | same API     | immediately              |
 * | any other effect                    | any          | when the effects settle  |
 * | in-flight one-at-a-time API         | same API     | when that has a response |
 */
export class EffectGate {
  #pendingEffects: number
  /**
   * If the connection's pending requests all belong to an API that keeps its own requests in order (as Produce
   * does), that API's key; otherwise −1. A request is pending until it has taken effect.
   */
  #pendingApiKey: number
  /**
   * Keys of the APIs that allow only one request at a time and have one in flight. There is almost never more than
   * one.
   */
  #inFlight: readonly number[]

  constructor() {
    this.#pendingEffects = 0
    this.#pendingApiKey = -1
    this.#inFlight = NOTHING
  }

  mayStart(apiKey: number, rule: OrderRule): boolean {
    if (rule.isOneAtATime && this.#inFlight.includes(apiKey)) return false
    if (this.#pendingEffects === 0) return true
    return rule.keepsOwnOrder && this.#pendingApiKey === apiKey
  }

  effectBegins(apiKey: number, rule: OrderRule): void {
    this.#pendingEffects++
    this.#pendingApiKey = rule.keepsOwnOrder ? apiKey : -1
  }

  effectSettled(): void {
    this.#pendingEffects--
  }

  requestStarted(apiKey: number, rule: OrderRule): void {
    if (!rule.isOneAtATime) return
    this.#inFlight = this.#inFlight.length === 0 ? [apiKey] : [...this.#inFlight, apiKey]
  }

  responded(apiKey: number, rule: OrderRule): void {
    if (!rule.isOneAtATime) return
    const isOnlyOne = this.#inFlight.length === 1
    this.#inFlight = isOnlyOne ? NOTHING : this.#inFlight.filter((other) => other !== apiKey)
  }
}

const NOTHING: readonly number[] = Object.freeze([])
