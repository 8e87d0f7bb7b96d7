import { BrokerError, type Clock, type Logger, SerialQueue } from '@samsa/base'
import type { ServiceAddress, SettingsSources } from '@samsa/service'
import { type ServiceThread, startServiceThread } from './service-thread.ts'
import { type LocalServiceName, services } from '../services.table.ts'

const HOST = 'localhost'

export interface LocalServicesOptions {
  /** The services to run, each with the user's settings. */
  readonly sources: ReadonlyMap<LocalServiceName, Omit<SettingsSources, 'defaults' | 'readFile'>>
  /** If false, a service gets its usual ports unless they are in use. */
  readonly usesFreePorts: boolean
  readonly clock: Clock
  readonly logger: Logger
}

/** The services of `samsa dev` or `startKafka`, on the loopback interface. They keep their ports across restarts. */
export class LocalServices {
  readonly #options: LocalServicesOptions
  readonly #threads = new Map<LocalServiceName, ServiceThread>()
  readonly #addresses = new Map<LocalServiceName, readonly ServiceAddress[]>()
  /** Runs starts and stops one at a time, so that a stop also ends a thread that is still starting. */
  readonly #changes = new SerialQueue()

  constructor(options: LocalServicesOptions) {
    this.#options = options
  }

  /** Returns the addresses that a service has or last had; none if it was never started. */
  addressesOf(name: LocalServiceName): readonly ServiceAddress[] {
    return this.#addresses.get(name) ?? []
  }

  /** Starts the services that are not running, with the given Java client properties: all of them, or none. */
  start(client: Readonly<Record<string, string>>): Promise<void> {
    return this.#changes.run(async () => {
      const names = [...this.#options.sources.keys()].filter((name) => !this.#threads.has(name))
      const results = await Promise.allSettled(names.map((name) => this.#startOne(name, client)))
      const failed = results.find((result) => result.status === 'rejected')
      if (failed === undefined) return
      await this.#stopAll()
      throw failed.reason
    })
  }

  stop(): Promise<void> {
    return this.#changes.run(() => this.#stopAll())
  }

  async #startOne(name: LocalServiceName, client: Readonly<Record<string, string>>): Promise<void> {
    const { clock, logger, sources, usesFreePorts } = this.#options
    const { local } = services[name]
    const login = (local.clientPrefixes ?? ['kafka.']).flatMap((prefix) =>
      Object.entries(client).map(([key, value]) => [prefix + key, value] as const),
    )
    const defaults: Record<string, string> = { ...local.defaults, ...Object.fromEntries(login) }
    const fallbacks: Record<string, string> = {}
    for (const { hostKey, name: listener, portKey, urlPrefix = '', usualPort } of local.listeners) {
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
