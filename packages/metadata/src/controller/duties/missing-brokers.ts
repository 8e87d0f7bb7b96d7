import {
  type Address,
  addressText,
  type Clock,
  type Logger,
  type NodeId,
  type Timer,
} from '@samsa/base'
import type { BrokerRegistrationImage, ClusterImage } from '../../image/image.ts'
import type { Dial, DialAnswer } from './dial.ts'

/** A broker may connect anew for so long before it is missed. */
const RETURN_MS_MAX = 100
/** One that is missed is dialled again after so long, until it is back or fenced. */
const DIAL_AGAIN_MS = 500
/** A living broker has found a new active controller, and told it so, in the time that so many dials take. */
const FINDING_DIALS = 3
/** Pauses before a broker that was never reached is tried again: it may register before it listens. */
const TRY_AGAIN_MS: readonly number[] = [1000, 2000, 4000, 8000, 16_000]

export interface MissingBrokersOptions {
  readonly clock: Clock
  /** This node: a broker in this very process is never missed. */
  readonly self: NodeId
  readonly dial: Dial
  readonly logger: Logger
}

/** One life of a broker. */
export interface BrokerLife {
  readonly brokerId: NodeId
  readonly brokerEpoch: number
}

/** On which heartbeats come: a connection of the controller's listener. */
export interface HeartbeatConnection {
  onClose(callback: () => void): unknown
}

/**
 * Where nobody listens any more who was there before, the broker is dead: its process is gone, and its host
 * says so. Silence proves nothing, nor does a host that is not found or not reached.
 */
export function isProvenDead(wasReached: boolean, answers: readonly DialAnswer[]): boolean {
  return wasReached && answers.length > 0 && answers.every((answer) => answer === 'refused')
}

/**
 * Finds out at once that a broker has died, where `broker.session.timeout.ms` takes seconds. Every
 * controller follows the registrations and tries their addresses, so that it knows whom it can reach. The
 * active one misses a broker that has no connection to it:
 *
 * | state | it connects | the connection of its last heartbeat ends | time passes | all addresses that were reached refuse | another answer |
 * | --- | --- | --- | --- | --- | --- |
 * | present | – | expected | – | – | – |
 * | expected | present | – | missed after 100 ms, and dialled | – | – |
 * | missed | present | – | dialled again every 500 ms | dead, if it was ever reached | missed |
 *
 * A new active controller misses everybody who has not come to it. Registered anew, a broker is present in
 * its next life. Whoever stops the node calls `close`.
 */
export class MissingBrokers {
  readonly #options: MissingBrokersOptions
  readonly #registered: Map<NodeId, RegisteredBroker>
  /**
   * On which the last heartbeat came, by broker and epoch. Older ones say nothing: where the network has failed
   * they may stay half open for long.
   */
  readonly #connections: Map<string, HeartbeatConnection>
  readonly #lives: Map<HeartbeatConnection, BrokerLife>
  #cluster: ClusterImage | undefined
  /** Only while this controller is active. */
  #died: ((life: BrokerLife) => void) | undefined

  constructor(options: MissingBrokersOptions) {
    this.#options = options
    this.#registered = new Map()
    this.#connections = new Map()
    this.#lives = new Map()
    this.#cluster = undefined
    this.#died = undefined
  }

  /** Each image of the node, whether its controller is active or not. */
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

  /** This controller is active: `died` is told of every broker that is proven dead. */
  lead(died: (life: BrokerLife) => void): void {
    this.#died = died
    for (const broker of this.#registered.values()) {
      broker.isOnItsWay = true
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

  /** A heartbeat of that life of a broker has come on the connection. */
  heartbeat(connection: HeartbeatConnection, life: BrokerLife): void {
    const key = keyOf(life)
    if (this.#connections.get(key) === connection) return
    this.#connections.set(key, connection)
    const before = this.#lives.get(connection)
    this.#lives.set(connection, life)
    if (before === undefined) {
      connection.onClose(() => {
        const last = this.#lives.get(connection)!
        this.#lives.delete(connection)
        this.#ended(connection, last)
      })
    } else if (keyOf(before) !== key) this.#ended(connection, before)
  }

  #ended(connection: HeartbeatConnection, life: BrokerLife): void {
    const key = keyOf(life)
    if (this.#connections.get(key) !== connection) return
    this.#connections.delete(key)
    const broker = this.#registered.get(life.brokerId)
    if (broker?.brokerEpoch === life.brokerEpoch) this.#expect(broker, RETURN_MS_MAX)
  }

  #register(registration: BrokerRegistrationImage): void {
    const { id, isFenced, endpoints } = registration
    let broker = this.#registered.get(id)
    const opens = broker?.isFenced === true && !isFenced
    if (broker === undefined) {
      broker = new RegisteredBroker(registration)
      this.#registered.set(id, broker)
      this.#dialIn(broker, 0)
    }
    broker.isFenced = isFenced
    broker.addresses = endpoints
    if (!opens) return
    // Its connection may have ended while it was still fenced.
    if (broker.wasReached) return this.#expect(broker, RETURN_MS_MAX)
    // It listens by now.
    broker.tries = 0
    this.#dialIn(broker, 0)
  }

  #forget(broker: RegisteredBroker): void {
    broker.timer?.cancel()
    this.#registered.delete(broker.brokerId)
  }

  /** Unless it connects within that time it is missed. */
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
   * Dials all addresses, and answers for those that were reached before, if there are any. An address for
   * clients outside may never answer here.
   */
  #dialAddresses({ addresses, reached }: RegisteredBroker): Promise<readonly DialAnswer[]> {
    const answers = addresses.map(async (address) => {
      const answer = await this.#options.dial(address)
      if (answer === 'reached') reached.add(addressText(address))
      return answer
    })
    const known = answers.filter((_, index) => reached.has(addressText(addresses[index]!)))
    return Promise.all(known.length > 0 ? known : answers)
  }

  async #dial(broker: RegisteredBroker): Promise<void> {
    broker.timer = undefined
    if (broker.wasReached && !this.#isAbsent(broker)) return
    broker.dials += 1
    const { dials } = broker
    const { clock } = this.#options
    const sinceMs = clock.monotonicMs()
    const answers = await this.#dialAddresses(broker)
    const isForgotten = this.#registered.get(broker.brokerId) !== broker
    // What happened meanwhile has it dialled anew: these answers may be older than its absence.
    if (isForgotten || broker.timer !== undefined || broker.dials !== dials) return
    if (this.#isAbsent(broker)) {
      if (!isProvenDead(broker.wasReached, answers)) return this.#dialIn(broker, DIAL_AGAIN_MS)
      if (broker.isOnItsWay) {
        broker.isOnItsWay = false
        return this.#dialIn(broker, FINDING_DIALS * (clock.monotonicMs() - sinceMs))
      }
      const { brokerId } = broker
      this.#options.logger.log('warn', 'a broker has died: its host refuses', { brokerId })
      this.#died!(broker)
    } else if (!broker.wasReached && broker.tries < TRY_AGAIN_MS.length) {
      this.#dialIn(broker, TRY_AGAIN_MS[broker.tries]!)
      broker.tries += 1
    }
  }
}

/** The present life of a broker, as the metadata has it and as this controller has seen it. */
class RegisteredBroker implements BrokerLife {
  readonly brokerId: NodeId
  readonly brokerEpoch: number
  addresses: readonly Address[]
  isFenced: boolean
  /** This controller is active only since a moment ago: a living broker needs longer to find it than a dial takes. */
  isOnItsWay: boolean
  /** The addresses on which it has answered, as `host:port`. */
  readonly reached: Set<string>
  /** To reach it for the first time, after the first one. */
  tries: number
  dials: number
  timer: Timer | undefined

  constructor({ id, epoch, endpoints, isFenced }: BrokerRegistrationImage) {
    this.brokerId = id
    this.brokerEpoch = epoch
    this.addresses = endpoints
    this.isFenced = isFenced
    this.isOnItsWay = false
    this.reached = new Set()
    this.tries = 0
    this.dials = 0
    this.timer = undefined
  }

  get wasReached(): boolean {
    return this.reached.size > 0
  }
}

const keyOf = ({ brokerId, brokerEpoch }: BrokerLife): string => `${brokerId} ${brokerEpoch}`
