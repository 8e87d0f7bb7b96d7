import type { Clock, Logger, Random, Timer } from '@samsa/base'
import { Consumer } from '@samsa/client'
import { type ClientSecurity, SaslLoginError } from '@samsa/security'
import { BridgeError } from '../bridge-error.ts'
import type { Caller } from '../kafka/kafka-clients.ts'
import { ClientStats } from '../metrics/client-stats.ts'
import { ConsumerInstance, instanceNotFound } from './consumer-instance.ts'
import {
  type InstanceDefaults,
  readInstanceOptions,
  type RequestedOptions,
} from './instance-options.ts'

export interface InstanceId {
  /** The user who created the consumer instance. Names are scoped by user, so no user sees another's instances. */
  readonly owner: string
  readonly groupId: string
  readonly name: string
}

export interface InstanceSettings extends InstanceDefaults {
  /** The prefix of generated consumer instance names. */
  readonly namePrefix: string
  readonly instancesMax: number
  /** A consumer instance without requests for this long is deleted; undefined disables the timeout. */
  readonly idleMsMax: number | undefined
}

const IDLE_CHECK_MS_MAX = 60_000

/** The consumer instances of this bridge process. */
export class InstanceRegistry {
  readonly #settings: InstanceSettings
  readonly #clock: Clock
  readonly #random: Random
  readonly #logger: Logger
  readonly #instances = new Map<string, ConsumerInstance>()
  /** Deleted consumers that have not yet left their groups. They count toward `samsa.bridge.max.instances`. */
  readonly #closing = new Map<ConsumerInstance, Promise<void>>()
  #idleTimer: Timer | undefined

  constructor(settings: InstanceSettings, doors: { clock: Clock; random: Random }, logger: Logger) {
    this.#settings = settings
    this.#clock = doors.clock
    this.#random = doors.random
    this.#logger = logger
  }

  get stats(): readonly ClientStats[] {
    // Consumers of different users can share a group and name, but Prometheus allows each label set only once.
    const all = [...this.#instances.values()].map(({ stats }) => stats)
    return [...new Map(all.map((it) => [JSON.stringify([it.groupId, it.clientId]), it])).values()]
  }

  /** Creates a consumer instance that uses the caller's principal, and returns its name. Throws `BridgeError`. */
  create(groupId: string, requested: RequestedOptions, caller: Caller): string {
    const name = requested.name ?? `${this.#settings.namePrefix}-${this.#randomUuid()}`
    validateInstanceName(name)
    const options = readInstanceOptions(requested, caller.clients.consumerOptions, this.#settings)
    const key = keyOf({ owner: caller.owner, groupId, name })
    this.#ensureRoomFor(key)
    const stats = new ClientStats(name, groupId, this.#clock)
    const latest = { caller }
    const security = followLogin(latest)
    const instance = new ConsumerInstance({
      consumer: new Consumer({
        ...options.consumer,
        security,
        groupId,
        clientId: name,
        observer: stats,
      }),
      options,
      stats,
      logger: this.#logger.child({ group: groupId, instance: name }),
      latest,
    })
    this.#instances.set(key, instance)
    this.#watchIdleInstances()
    return name
  }

  has(id: InstanceId): boolean {
    return this.#instances.has(keyOf(id))
  }

  /** Returns a consumer instance, or throws `BridgeError` if it does not exist. */
  get(id: InstanceId): ConsumerInstance {
    const instance = this.#instances.get(keyOf(id))
    if (instance === undefined) throw instanceNotFound()
    return instance
  }

  /** Deletes a consumer instance. Resolves once it has left its group. Throws `BridgeError` if it does not exist. */
  delete(id: InstanceId): Promise<void> {
    return this.#remove(keyOf(id), this.get(id))
  }

  /** Makes all polls return early, so that shutdown does not wait for their timeouts. */
  interrupt(): void {
    for (const instance of this.#instances.values()) instance.interrupt()
  }

  /** Deletes all consumer instances, and aborts any that has not left its group within `graceMs`. */
  async close(graceMs: number): Promise<void> {
    this.#idleTimer?.cancel()
    for (const [key, instance] of this.#instances) void this.#remove(key, instance)
    const timer = this.#clock.setTimer(graceMs, () => {
      for (const instance of this.#closing.keys()) instance.abort()
    })
    await Promise.all(this.#closing.values())
    timer.cancel()
  }

  #ensureRoomFor(key: string): void {
    if (this.#instances.has(key)) throw instanceExists()
    const { instancesMax } = this.#settings
    if (this.#instances.size + this.#closing.size < instancesMax) return
    throw new BridgeError(
      'tooMany',
      `The bridge has reached its limit of ${instancesMax} consumer instances. ` +
        'Delete unused ones, set http.timeoutSeconds, or raise samsa.bridge.max.instances.',
    )
  }

  #remove(key: string, instance: ConsumerInstance): Promise<void> {
    this.#instances.delete(key)
    const closed = instance.close().finally(() => this.#closing.delete(instance))
    this.#closing.set(instance, closed)
    return closed
  }

  #watchIdleInstances(): void {
    const { idleMsMax } = this.#settings
    if (idleMsMax === undefined || this.#instances.size === 0) return
    this.#idleTimer ??= this.#clock.setTimer(Math.min(idleMsMax / 4, IDLE_CHECK_MS_MAX), () => {
      this.#idleTimer = undefined
      for (const [key, instance] of this.#instances) {
        if (instance.idleMs < idleMsMax) continue
        const { groupId: group, clientId } = instance.stats
        this.#logger.log('info', 'deleted an idle consumer instance', { group, instance: clientId })
        void this.#remove(key, instance)
      }
      this.#watchIdleInstances()
    })
  }

  #randomUuid(): string {
    const hex = Buffer.from(this.#random.bytes(16)).toString('hex')
    return hex.replace(/^(.{8})(.{4}).(.{3}).(.{3})/, '$1-$2-4$3-8$4-')
  }
}

export function keyOf({ owner, groupId, name }: InstanceId): string {
  return `${owner.length}:${groupId.length}:${owner}${groupId}${name}`
}

/** Throws `BridgeError` if a consumer instance's name cannot be used in a URL. */
export function validateInstanceName(name: string): void {
  if (!/^\.\.?$|\p{Cc}/u.test(name) && name.isWellFormed()) return
  const message = 'The name must be usable in a URL: not "." or "..", and no control characters.'
  throw new BridgeError('invalid', message, 'name')
}

export function instanceExists(): BridgeError {
  const message = 'A consumer instance with the specified name already exists in the Kafka Bridge.'
  return new BridgeError('conflict', message)
}

/**
 * Makes a consumer's new Kafka connections log in with the credentials of its latest HTTP request. If those have
 * expired or were rejected, logins fail with a retriable error until a request brings new ones.
 */
function followLogin(latest: { readonly caller: Caller }): ClientSecurity | undefined {
  const { security } = latest.caller.clients.consumerOptions
  if (security?.login === undefined) return security
  const expired = {
    respond: () => Promise.reject(new SaslLoginError('waiting for new credentials', true)),
  }
  const begin = (host: string) => {
    const { caller } = latest
    return caller.isUsable() ? caller.clients.consumerOptions.security!.login!.begin(host) : expired
  }
  return { ...security, login: { ...security.login, begin } }
}
