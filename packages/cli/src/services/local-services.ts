import { BrokerError, type Clock, type Logger } from '@samsa/base'
import type { ServiceAddress, SettingsSources } from '@samsa/service'
import { type ServiceThread, startServiceThread } from './service-thread.ts'
import type { ServiceName } from './service-name.ts'

interface LocalListener {
  /** The name of the listener's `ServiceAddress`. */
  readonly name: string
  readonly usualPort: number
  readonly portKey: string
  /** The key that takes the host. If absent, `portKey` takes `host:port`. */
  readonly hostKey?: string
  /** What comes before `host:port` if the key takes a URL. */
  readonly urlPrefix?: string
}

const HOST = 'localhost'

/** The keys that choose each service's addresses. They are listed here because the node's script has no service. */
export const localListeners: Readonly<Record<ServiceName, readonly LocalListener[]>> = {
  bridge: [
    { name: 'http', usualPort: 8080, portKey: 'http.port', hostKey: 'http.host' },
    { name: 'management', usualPort: 8081, portKey: 'management.port', hostKey: 'http.host' },
  ],
  exporter: [{ name: 'metrics', usualPort: 9308, portKey: 'web.listen-address' }],
  connect: [{ name: 'http', usualPort: 8083, portKey: 'listeners', urlPrefix: 'http://' }],
}

/** Connect runs as a distributed worker, so that its connectors last as long as the broker's data. */
const localDefaults: Readonly<Partial<Record<ServiceName, Readonly<Record<string, string>>>>> = {
  connect: {
    'group.id': 'connect-cluster',
    'config.storage.topic': 'connect-configs',
    'offset.storage.topic': 'connect-offsets',
    'status.storage.topic': 'connect-status',
    'config.storage.replication.factor': '-1',
    'offset.storage.replication.factor': '-1',
    'status.storage.replication.factor': '-1',
    'offset.storage.partitions': '1',
    'status.storage.partitions': '1',
    'offset.flush.interval.ms': '1000',
    'scheduled.rebalance.max.delay.ms': '0',
  },
}

export interface LocalServicesOptions {
  /** The services to run, each with the user's settings. */
  readonly sources: ReadonlyMap<ServiceName, Omit<SettingsSources, 'defaults' | 'readFile'>>
  /** If false, a service gets its usual ports unless they are in use. */
  readonly usesFreePorts: boolean
  readonly clock: Clock
  readonly logger: Logger
}

/** The services of `samsa dev` or `startKafka`, on the loopback interface. They keep their ports across restarts. */
export class LocalServices {
  readonly #options: LocalServicesOptions
  readonly #threads = new Map<ServiceName, ServiceThread>()
  readonly #addresses = new Map<ServiceName, readonly ServiceAddress[]>()
  #lastChange: Promise<unknown> = Promise.resolve()

  constructor(options: LocalServicesOptions) {
    this.#options = options
  }

  /** Returns the addresses that a service has or last had; none if it was never started. */
  addressesOf(name: ServiceName): readonly ServiceAddress[] {
    return this.#addresses.get(name) ?? []
  }

  /** Starts the services that are not running, with the given Java client properties: all of them, or none. */
  start(client: Readonly<Record<string, string>>): Promise<void> {
    return this.#change(async () => {
      const names = [...this.#options.sources.keys()].filter((name) => !this.#threads.has(name))
      const results = await Promise.allSettled(names.map((name) => this.#startOne(name, client)))
      const failed = results.find((result) => result.status === 'rejected')
      if (failed === undefined) return
      await this.#stopAll()
      throw failed.reason
    })
  }

  stop(): Promise<void> {
    return this.#change(() => this.#stopAll())
  }

  /** Runs starts and stops one at a time, so that a stop also ends a thread that is still starting. */
  #change(change: () => Promise<void>): Promise<void> {
    const result = this.#lastChange.then(change)
    this.#lastChange = result.catch(() => {})
    return result
  }

  async #startOne(name: ServiceName, client: Readonly<Record<string, string>>): Promise<void> {
    const { clock, logger, sources, usesFreePorts } = this.#options
    // Connectors' clients do not inherit the worker's login.
    const prefixes = name === 'connect' ? ['kafka.', 'producer.', 'consumer.'] : ['kafka.']
    const login = prefixes.flatMap((prefix) =>
      Object.entries(client).map(([key, value]) => [prefix + key, value] as const),
    )
    const defaults: Record<string, string> = {
      ...localDefaults[name],
      ...Object.fromEntries(login),
    }
    const fallbacks: Record<string, string> = {}
    for (const { hostKey, name: listener, portKey, urlPrefix = '', usualPort } of localListeners[
      name
    ]) {
      const textOf = (port: number): string =>
        hostKey === undefined ? `${urlPrefix}${HOST}:${port}` : `${port}`
      const last = this.addressesOf(name).find((address) => address.name === listener)
      defaults[portKey] = textOf(last?.port ?? (usesFreePorts ? 0 : usualPort))
      if (hostKey !== undefined) defaults[hostKey] = HOST
      if (last === undefined) fallbacks[portKey] = textOf(0)
    }
    try {
      const options = { name, sources: { ...sources.get(name), defaults }, fallbacks }
      const thread = await startServiceThread({ ...options, clock, logger })
      this.#threads.set(name, thread)
      this.#addresses.set(name, thread.addresses)
    } catch (error) {
      if (error instanceof BrokerError) error.message = `cannot start the ${name}: ${error.message}`
      throw error
    }
  }

  async #stopAll(): Promise<void> {
    await Promise.all(this.#threads.values().map((thread) => thread.stop()))
    this.#threads.clear()
  }
}
