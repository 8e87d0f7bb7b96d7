import { assert } from '@samsa/base'
import type { ConnectionBounds, ConnectionLimits } from './connection-limits.ts'
import { SampledRate } from '../throttling/sampled-rate.ts'

interface ListenerCount {
  readonly rate: SampledRate
  count: number
}

/** Counts a new connection and returns 0, or returns after how many milliseconds it is to be closed. */
type AdmitAddress = (address: string, nowMs: number) => number

export interface ConnectionQuotasOptions {
  readonly limits: ConnectionLimits
  readonly listenerNames: readonly string[]
  /** `inter.broker.listener.name`; it is protected where there are others. */
  readonly interBrokerListenerName: string
  /** Absent where addresses have no quotas. */
  readonly admitAddress?: AdmitAddress
}

/**
 * Counts the connections of some listeners and says who may come in. As in Apache Kafka, the listeners
 * of brokers and those of controllers are counted apart, and clients cannot lock other brokers out:
 * where there are several listeners, the one between brokers has only its own bounds, and what it adds
 * beyond `max.connections` is `excessCount`: so many of the others have to go.
 */
export class ConnectionQuotas {
  readonly admitAddress: AdmitAddress
  readonly #interBrokerListenerName: string
  readonly #rate: SampledRate
  readonly #listeners: ReadonlyMap<string, ListenerCount>
  readonly #perAddress: Map<string, number>
  #limits: ConnectionLimits
  #count: number

  constructor(options: ConnectionQuotasOptions) {
    const { limits, listenerNames, interBrokerListenerName } = options
    const { rateWindow } = limits
    this.admitAddress = options.admitAddress ?? (() => 0)
    this.#interBrokerListenerName = interBrokerListenerName
    this.#rate = new SampledRate(rateWindow)
    this.#listeners = new Map(
      listenerNames.map((name) => [name, { rate: new SampledRate(rateWindow), count: 0 }]),
    )
    this.#perAddress = new Map()
    this.#limits = limits
    this.#count = 0
  }

  get count(): number {
    return this.#count
  }

  /** Connections of unprotected listeners that have to be closed. */
  get excessCount(): number {
    return Math.max(0, this.#count - this.#limits.connectionsMax)
  }

  /** From now on; the rates are still measured as they were. */
  limit(limits: ConnectionLimits): void {
    this.#limits = limits
  }

  isProtected(listenerName: string): boolean {
    return listenerName === this.#interBrokerListenerName && this.#listeners.size > 1
  }

  /** A connection has come to the door: how long it has to wait there for the rate's sake. */
  delayMs(listenerName: string, nowMs: number): number {
    const { rate } = this.#listener(listenerName)
    rate.record(1, nowMs)
    const ownMs = rate.boundedDelayMs(this.#boundsOf(listenerName).newPerSecondMax, nowMs)
    if (this.isProtected(listenerName)) return ownMs
    this.#rate.record(1, nowMs)
    return Math.max(ownMs, this.#rate.boundedDelayMs(this.#limits.newPerSecondMax, nowMs))
  }

  hasPlace(listenerName: string): boolean {
    const { count } = this.#listener(listenerName)
    if (count >= this.#boundsOf(listenerName).connectionsMax) return false
    return this.isProtected(listenerName) || this.#count < this.#limits.connectionsMax
  }

  /** Counts it, and answers true, unless its address has as many as it may. */
  enter(listenerName: string, address: string): boolean {
    const count = this.#perAddress.get(address) ?? 0
    const { perAddressMax, perAddressOverrides } = this.#limits
    if (count >= (perAddressOverrides.get(address) ?? perAddressMax)) return false
    this.#perAddress.set(address, count + 1)
    this.#listener(listenerName).count++
    this.#count++
    return true
  }

  leave(listenerName: string, address: string): void {
    const count = this.#perAddress.get(address)
    assert(count !== undefined, `a connection from ${address} leaves once, after it came`)
    if (count === 1) this.#perAddress.delete(address)
    else this.#perAddress.set(address, count - 1)
    this.#listener(listenerName).count--
    this.#count--
  }

  #listener(name: string): ListenerCount {
    const listener = this.#listeners.get(name)
    assert(listener !== undefined, `listener ${name} is counted`)
    return listener
  }

  #boundsOf(listenerName: string): ConnectionBounds {
    return this.#limits.listeners.get(listenerName) ?? this.#limits
  }
}
