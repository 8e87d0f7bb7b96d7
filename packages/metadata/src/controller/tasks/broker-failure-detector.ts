import {
  type Address,
  addressText,
  type Clock,
  type Logger,
  type NodeId,
  type Timer,
} from '@samsa/base'
import type { BrokerRegistrationImage, ClusterImage } from '../../image/image.ts'
import type { Dial, DialResult } from './dial.ts'

/** How long a broker may take to reconnect before it counts as missing. */
const RECONNECT_MS_MAX = 100
/** Interval between probes of a missing broker, until it reconnects or is fenced. */
const DIAL_AGAIN_MS = 500
/**
 * After a controller failover, a live broker needs time to contact the new active controller. So one refused
 * connection probe does not prove that it is dead. The controller waits this many times the probe's duration, and
 * probes again.
 */
const FAILOVER_GRACE_DIALS = 3
/** Backoff for probing a broker that has never been reached. A broker may register before it listens. */
const TRY_AGAIN_MS: readonly number[] = [1000, 2000, 4000, 8000, 16_000]

export interface BrokerFailureDetectorOptions {
  readonly clock: Clock
  /** This node's id. The broker in this process is never treated as missing. */
  readonly self: NodeId
  readonly dial: Dial
  readonly logger: Logger
}

/** One incarnation of a broker, identified by its broker epoch. */
export interface BrokerIncarnation {
  readonly brokerId: NodeId
  readonly brokerEpoch: number
}

/** A connection on the controller listener that carries a broker's heartbeats. */
export interface HeartbeatConnection {
  onClose(callback: () => void): unknown
}

/**
 * A broker is proven dead if it was reachable before and all probed addresses now refuse connections. Timeouts, DNS
 * failures and unreachable hosts prove nothing.
 */
export function isProvenDead(wasReached: boolean, results: readonly DialResult[]): boolean {
  return wasReached && results.length > 0 && results.every((result) => result === 'refused')
}

/**
 * Detects a dead broker process immediately, without waiting for `broker.session.timeout.ms`. Every controller
 * probes the addresses of registered brokers to learn which are reachable. The active controller treats a broker
 * without a heartbeat connection as missing:
 *
 * | state | broker connects | heartbeat connection closes | time passes | all previously reached addresses refuse |
 * other probe result |
 * | --- | --- | --- | --- | --- | --- |
 * | present | – | expected | – | – | – |
 * | expected | present | – | missing after 100 ms, and probed | – | – |
 * | missing | present | – | probed every 500 ms | dead, if it was ever reached | missing |
 *
 * A new active controller treats every broker that has not connected to it as missing. A broker that registers
 * again starts as present. The node must call `close` when it stops.
 */
export class BrokerFailureDetector {
  readonly #options: BrokerFailureDetectorOptions
  readonly #registered = new Map<NodeId, RegisteredBroker>()
  /**
   * The connection of the latest heartbeat, by broker id and epoch. Older connections are ignored, because after a
   * network failure they can stay half open for a long time.
   */
  readonly #connections = new Map<string, HeartbeatConnection>()
  readonly #incarnations = new Map<HeartbeatConnection, BrokerIncarnation>()
  #cluster: ClusterImage | undefined = undefined
  /** Callback for dead brokers; set only while this controller is active. */
  #died: ((incarnation: BrokerIncarnation) => void) | undefined = undefined

  constructor(options: BrokerFailureDetectorOptions) {
    this.#options = options
  }

  /** Tracks broker registrations. Called for every metadata image, whether or not this controller is active. */
  follow(cluster: ClusterImage): void {
    if (cluster === this.#cluster) return
    this.#cluster = cluster
    for (const [id, broker] of this.#registered) {
      if (cluster.brokers.get(id)?.epoch !== broker.brokerEpoch) this.#forget(broker)
    }
    for (const registration of cluster.brokers.values()) {
      if (registration.id !== this.#options.self) this.#register(registration)
    }
  }

  /** Starts detection when this controller becomes active. Calls `died` for every broker that is proven dead. */
  lead(died: (incarnation: BrokerIncarnation) => void): void {
    this.#died = died
    for (const broker of this.#registered.values()) {
      broker.mayBeReconnecting = true
      this.#expect(broker, 0)
    }
  }

  resign(): void {
    this.#died = undefined
  }

  close(): void {
    this.resign()
    for (const broker of this.#registered.values()) this.#forget(broker)
  }

  /** Records the connection on which a broker incarnation's heartbeat arrived. */
  heartbeat(connection: HeartbeatConnection, incarnation: BrokerIncarnation): void {
    const key = keyOf(incarnation)
    if (this.#connections.get(key) === connection) return
    this.#connections.set(key, connection)
    const before = this.#incarnations.get(connection)
    this.#incarnations.set(connection, incarnation)
    if (before === undefined) {
      connection.onClose(() => {
        const last = this.#incarnations.get(connection)!
        this.#incarnations.delete(connection)
        this.#ended(connection, last)
      })
    } else if (keyOf(before) !== key) this.#ended(connection, before)
  }

  #ended(connection: HeartbeatConnection, incarnation: BrokerIncarnation): void {
    const key = keyOf(incarnation)
    if (this.#connections.get(key) !== connection) return
    this.#connections.delete(key)
    const broker = this.#registered.get(incarnation.brokerId)
    if (broker?.brokerEpoch === incarnation.brokerEpoch) this.#expect(broker, RECONNECT_MS_MAX)
  }

  #register(registration: BrokerRegistrationImage): void {
    const { id, isFenced, endpoints } = registration
    let broker = this.#registered.get(id)
    const isUnfencing = broker?.isFenced === true && !isFenced
    if (broker === undefined) {
      broker = new RegisteredBroker(registration)
      this.#registered.set(id, broker)
      this.#dialIn(broker, 0)
    }
    broker.isFenced = isFenced
    broker.addresses = endpoints
    if (!isUnfencing) return
    // Check on the newly unfenced broker, because its heartbeat connection may have closed while it was still
    // fenced.
    if (broker.wasReached) return this.#expect(broker, RECONNECT_MS_MAX)
    // No probe has reached this broker yet, but it must be listening now that it is unfenced, so probe it again.
    broker.tries = 0
    this.#dialIn(broker, 0)
  }

  #forget(broker: RegisteredBroker): void {
    broker.timer?.cancel()
    this.#registered.delete(broker.brokerId)
  }

  /**
   * Waits the given time for a broker to open a heartbeat connection. If it does not, probes its listeners to find
   * out whether it has died.
   */
  #expect(broker: RegisteredBroker, withinMs: number): void {
    if (this.#isAbsent(broker)) this.#dialIn(broker, withinMs)
  }

  #isAbsent(broker: RegisteredBroker): boolean {
    return this.#died !== undefined && !broker.isFenced && !this.#connections.has(keyOf(broker))
  }

  #dialIn(broker: RegisteredBroker, delayMs: number): void {
    broker.timer?.cancel()
    broker.timer = this.#options.clock.setTimer(delayMs, () => void this.#dial(broker))
  }

  /**
   * Probes all of a broker's addresses. If some have accepted a connection before, only their results are returned,
   * because an address meant for external clients may never be reachable from the controller.
   */
  #dialAddresses({ addresses, reached }: RegisteredBroker): Promise<readonly DialResult[]> {
    const results = addresses.map(async (address) => {
      const result = await this.#options.dial(address)
      if (result === 'reached') reached.add(addressText(address))
      return result
    })
    const known = results.filter((_, index) => reached.has(addressText(addresses[index]!)))
    return Promise.all(known.length > 0 ? known : results)
  }

  async #dial(broker: RegisteredBroker): Promise<void> {
    broker.timer = undefined
    if (broker.wasReached && !this.#isAbsent(broker)) return
    broker.dials += 1
    const { dials } = broker
    const { clock } = this.#options
    const sinceMs = clock.monotonicMs()
    const results = await this.#dialAddresses(broker)
    const isForgotten = this.#registered.get(broker.brokerId) !== broker
    // Discard the results of the connection probes if the broker was unregistered or a newer probe was scheduled
    // meanwhile, because they may be outdated.
    if (isForgotten || broker.timer !== undefined || broker.dials !== dials) return
    if (this.#isAbsent(broker)) {
      if (!isProvenDead(broker.wasReached, results)) return this.#dialIn(broker, DIAL_AGAIN_MS)
      if (broker.mayBeReconnecting) {
        broker.mayBeReconnecting = false
        return this.#dialIn(broker, FAILOVER_GRACE_DIALS * (clock.monotonicMs() - sinceMs))
      }
      const { brokerId } = broker
      this.#options.logger.log('warn', 'broker fenced: connection refused', { brokerId })
      this.#died!(broker)
    } else if (!broker.wasReached && broker.tries < TRY_AGAIN_MS.length) {
      this.#dialIn(broker, TRY_AGAIN_MS[broker.tries]!)
      broker.tries += 1
    }
  }
}

/** A broker's current incarnation: its registration and this controller's probe state. */
class RegisteredBroker implements BrokerIncarnation {
  readonly brokerId: NodeId
  readonly brokerEpoch: number
  addresses: readonly Address[]
  isFenced: boolean
  /** True just after a controller failover, when the broker may be alive but not yet connected to this controller. */
  mayBeReconnecting = false
  /** The addresses that have accepted a connection, as `host:port`. */
  readonly reached: Set<string> = new Set()
  /** How many times the controller has retried connecting to a broker that it has never reached. */
  tries = 0
  dials = 0
  timer: Timer | undefined = undefined

  constructor({ id, epoch, endpoints, isFenced }: BrokerRegistrationImage) {
    this.brokerId = id
    this.brokerEpoch = epoch
    this.addresses = endpoints
    this.isFenced = isFenced
  }

  get wasReached(): boolean {
    return this.reached.size > 0
  }
}

const keyOf = ({ brokerId, brokerEpoch }: BrokerIncarnation): string => `${brokerId} ${brokerEpoch}`
